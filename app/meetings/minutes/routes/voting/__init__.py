"""Pages for motions, ballots and reservations."""
