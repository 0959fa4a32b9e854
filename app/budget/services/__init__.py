"""What can be done with a budget. Here: what a verksamhetsplan does with the one that it prints.

Every act waits for whoever else is at the year, and names the version that its page showed.
"""

from app.budget.services.adopting import adopt_by, hold, release

__all__ = ["adopt_by", "hold", "release"]
