"""Member organisations, bodies, seats, and the settings that the charter decides."""
