"""Registers the accessibility package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.site.accessibility import domain, routes


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
