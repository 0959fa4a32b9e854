"""Parsing, cleaning and formatting of text, tables and JSON."""
