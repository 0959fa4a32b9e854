"""Reads the saved e-mail, and how far a visitor has come in the guide."""
