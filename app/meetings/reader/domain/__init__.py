"""Rules for reading a meeting's papers. Pure."""
