"""Sending extracts of the minutes to the parties that a decision concerns."""
