"""The public meeting that adopts the budget: its announcement, and the proposal on the web."""
