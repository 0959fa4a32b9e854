"""Pages for a meeting that is already held or was interrupted, and the progress bar."""
