"""Revokes personal links that are quoted in incoming mail, and offers their owners new ones (ADR 72)."""
