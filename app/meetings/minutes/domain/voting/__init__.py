"""Motions, the chair's questions, ballots and reservations. Pure."""
