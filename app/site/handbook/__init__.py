"""The Swedish handbook at /hjalp, rendered from the Markdown files in docs/handbok."""
