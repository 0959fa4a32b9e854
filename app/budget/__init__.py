"""Money in and planned: members' contributions, the budget, samråd, and the table of the year."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
