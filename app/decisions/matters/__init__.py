"""Matters before the board: one life cycle from proposal to a ruling in effect (ADR 52)."""
