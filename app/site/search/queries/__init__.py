"""Search queries: a hit contains every word and is readable by the user."""
