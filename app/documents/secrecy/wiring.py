"""Registers the secrecy package with the application."""

from flask import Flask

from app.documents.secrecy import models


def init_app(_app: Flask) -> None:
    """The package has no pages and no subscribers."""
