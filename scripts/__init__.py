"""Tools that serve the repository and are no part of the wheel."""
