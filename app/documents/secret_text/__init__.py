"""Compares outgoing text and files with confidential fields and masked passages (rule O3; ADR 71)."""
