"""Registers the confirmations package with the application."""

from flask import Flask

from app.documents.confirmations import routes
from app.kernel.core import errors

SENTENCES = {"confirmation.refused": "Svaret kan inte sparas. Ladda om sidan och försök igen."}


def init_app(app: Flask) -> None:
    errors.register_messages(SENTENCES)
    app.register_blueprint(routes.pages)
