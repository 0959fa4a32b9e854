"""What closed surveys say, beside last year and riket."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
