"""Registers the figures package with the application."""

from flask import Flask

from app.funding.figures import domain, routes
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
