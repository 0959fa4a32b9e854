"""Plan, move and cancel meetings, and notify people of it."""
