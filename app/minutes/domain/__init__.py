"""Minutes: who was present at which §, what must be there before freezing, who signs. Pure."""
