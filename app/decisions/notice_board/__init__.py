"""The public notice board and what the public may see."""
