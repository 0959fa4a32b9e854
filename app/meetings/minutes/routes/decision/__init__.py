"""Pages for the decision and outcome of a §, and the list of decisions."""
