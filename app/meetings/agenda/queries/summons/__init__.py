"""Queries on the summons: its recipients, delivery, papers and replies."""
