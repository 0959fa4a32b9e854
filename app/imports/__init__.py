"""Bringing in what an office had before Klubba."""
