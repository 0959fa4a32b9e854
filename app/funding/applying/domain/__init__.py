"""Rules for filling in and submitting an application. Pure."""
