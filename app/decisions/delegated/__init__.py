"""Decisions outside meetings: delegated ones and the chair's urgent ones."""
