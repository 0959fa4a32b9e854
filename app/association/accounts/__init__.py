"""People, logins, invitations and sessions."""
