"""Rules about people and their logins. Pure."""
