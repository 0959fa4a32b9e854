"""What all outgoing e-mail shares: its author, the case that it belongs to, and a sender's own lines."""
