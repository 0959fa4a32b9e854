"""Decisions per capsulam: off by default, and legally uncertain (rule PC)."""
