"""Rules for a call's form and for signing up to apply. Pure."""
