"""Registers the activities package with the application."""

from flask import Flask


def init_app(_app: Flask) -> None:
    """Nothing to register but its table, which comes with the package."""
