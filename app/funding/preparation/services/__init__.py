"""Rounds, opinions, the brief, and the way to the board's agenda."""
