"""Record motions, ballots and reservations."""
