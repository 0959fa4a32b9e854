"""Who signs the minutes, and for which §§. Pure."""
