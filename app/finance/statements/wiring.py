"""Registers the statements package with the application."""

from flask import Flask

from app.finance.statements import routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
