"""Sending mail: through an SMTP server with verified TLS, or as files while one develops."""
