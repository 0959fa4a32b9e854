"""Comparing the scan of a signed paper with the locked text (ADR 80)."""
