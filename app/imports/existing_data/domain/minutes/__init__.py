"""Parse old minutes. Pure."""
