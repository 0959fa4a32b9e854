"""The office's own duties and dates: once or recurring, for the office or for the board."""
