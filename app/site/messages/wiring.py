"""Registers the messages package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.site.messages import domain, queries, routes


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
