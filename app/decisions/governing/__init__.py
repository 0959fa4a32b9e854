"""Styrdokument: their versions, and which of them applies on a day."""
