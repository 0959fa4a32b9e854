"""The documents of the year: written, frozen, adopted, signed, sent; ansvarsfrihet."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
