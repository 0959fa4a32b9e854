"""The page after a meeting: what follows from its minutes, and one press that does it."""
