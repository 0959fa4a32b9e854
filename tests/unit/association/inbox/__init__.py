"""The mailbox's settings."""
