"""Figures: what has been counted, who said so, and how the association breaks it down."""

from flask import Flask

from app.funding.figures import domain, routes
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
