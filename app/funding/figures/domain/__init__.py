"""Figures, and the tables and documents that show them. Pure."""
