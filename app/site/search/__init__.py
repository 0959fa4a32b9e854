"""Full-text search of everything that the user may read."""
