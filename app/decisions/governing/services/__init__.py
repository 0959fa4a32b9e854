"""What the office does with a styrdokument, and what the board's decision does."""
