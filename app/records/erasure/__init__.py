"""Erasure (gallring) of records and files, and of uploads that were never sent (ADR 58)."""
