"""Many associations in one set of processes, each a whole installation (ADR 60)."""
