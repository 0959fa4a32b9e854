"""The course of a meeting: its steps, adjournment to another day, and its close. Pure."""
