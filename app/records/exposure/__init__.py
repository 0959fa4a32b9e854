"""What is secret and has left without a person's reason, and the office's task about it."""
