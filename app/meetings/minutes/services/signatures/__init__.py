"""Appoint those who sign the minutes, and record their signatures."""
