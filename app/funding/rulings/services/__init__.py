"""Save proposals, apply the board's decisions, send decision letters, set the frame."""
