"""Annexes: references to them, offers of them, and their withdrawal. Pure."""
