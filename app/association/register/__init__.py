"""The case register (diarium): cases and their records."""
