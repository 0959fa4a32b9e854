"""Minutes from before Klubba, imported as files."""
