"""Registers the figures package with the application."""

from flask import Flask

from app.funding.figures import routes
from app.funding.figures.domain import error_messages
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.pages)
