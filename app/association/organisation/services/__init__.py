"""Services for the association, its members, bodies, seats and settings."""
