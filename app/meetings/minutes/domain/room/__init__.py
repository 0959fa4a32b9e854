"""What the chair's page and the big screen show during the meeting. Pure."""
