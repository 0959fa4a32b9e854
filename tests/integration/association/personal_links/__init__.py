"""Personal links in received post."""
