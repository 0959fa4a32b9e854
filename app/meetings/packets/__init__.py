"""All papers of a meeting as one PDF, made in the background."""
