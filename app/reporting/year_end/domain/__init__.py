"""The steps of a year, and its exports to the national tools. Pure."""
