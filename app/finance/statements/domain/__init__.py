"""The financial statements, notes and checks of a year's documents. Pure."""
