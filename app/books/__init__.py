"""The books that somebody else keeps: read from a file and placed on the report's lines."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
