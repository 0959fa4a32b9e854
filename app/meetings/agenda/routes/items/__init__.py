"""Pages for writing the agenda."""
