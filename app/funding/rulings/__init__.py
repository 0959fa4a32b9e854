"""What the board rules on an application: proposal, decision, letter, and the year's frame."""
