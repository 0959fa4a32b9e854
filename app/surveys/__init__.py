"""Questions to participants and others; an answer adds one to the counts and is not kept."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
