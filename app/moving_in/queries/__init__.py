"""What is asked of the database when an office moves in."""
