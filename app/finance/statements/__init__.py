"""The computed tables of a year, and the checks that they agree."""

from flask import Flask

from app.finance.statements import routes


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    app.register_blueprint(routes.pages)
