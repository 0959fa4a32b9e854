"""Retention: the kinds of records, their terms, and disposing of what is due."""
