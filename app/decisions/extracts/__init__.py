"""Sending extracts to those whom a decision concerns."""
