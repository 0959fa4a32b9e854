"""The computed tables of a year, and the checks that they agree."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
