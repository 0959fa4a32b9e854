"""Registers the activities package with the application."""

from flask import Flask


def init_app(_app: Flask) -> None:
    """Do nothing: importing the package already registers its tables."""
