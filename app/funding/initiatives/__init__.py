"""Initiatives: what the association finances, from the signed agreement to the end."""
