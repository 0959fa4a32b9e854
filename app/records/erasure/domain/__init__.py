"""Rules for erasing personal data. Pure."""
