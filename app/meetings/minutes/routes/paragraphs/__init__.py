"""The editor in which the §§ are written."""
