"""The checks and questions before the minutes are locked. Pure."""
