"""Personal links that have come back in received post: they are stopped, and their owners get new ones (ADR 72)."""
