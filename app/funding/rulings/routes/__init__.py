"""Pages of the proposal, the decision and the frame."""
