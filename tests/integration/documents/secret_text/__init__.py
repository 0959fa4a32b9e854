"""The check of outgoing words."""
