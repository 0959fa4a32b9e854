"""What the user docs name, and what every release stored, keeps working."""
