"""Rounds, opinions, the brief, and putting an application on the board's agenda."""
