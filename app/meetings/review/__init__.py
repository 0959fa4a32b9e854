"""The signers' review of locked minutes before they sign."""
