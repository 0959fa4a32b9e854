"""Rules for surveys: their questions, wording and counts. Pure."""
