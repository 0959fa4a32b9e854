"""Queries on meetings, and on who knows their time and place."""
