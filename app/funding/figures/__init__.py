"""Recorded figures with their sources, and the groups that they are broken down by."""
