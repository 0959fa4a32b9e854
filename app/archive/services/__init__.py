"""Everything that can be done with archive packages."""
