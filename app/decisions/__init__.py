"""What follows a decision, and decisions that are made outside meetings."""
