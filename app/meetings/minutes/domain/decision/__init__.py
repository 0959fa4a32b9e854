"""What a § decides: the draft, its outcome, and the checks on the result. Pure."""
