"""The markers of secrecy: nothing that is marked leaves Klubba."""
