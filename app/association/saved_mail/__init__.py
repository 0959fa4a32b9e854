"""Saved e-mail (.eml, .msg) as records: dropping, registering and reading it, and using its attachments."""
