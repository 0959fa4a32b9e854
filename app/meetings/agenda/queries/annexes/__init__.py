"""Queries on annexes that have been shared or withdrawn."""
