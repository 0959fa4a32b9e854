"""Rules about the association: its charter, members, bodies, seats and numbers. Pure."""
