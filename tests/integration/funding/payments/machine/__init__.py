"""A seeded state machine for one grant's money."""
