"""Open, interrupt and close a meeting, and correct those steps."""
