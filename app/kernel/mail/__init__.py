"""The outbox, and delivery by SMTP or to a folder."""
