"""Pages for immediate attestation, and for signing in the place of another."""
