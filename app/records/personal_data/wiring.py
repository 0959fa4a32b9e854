"""Registers the personal data package with the application."""

from flask import Flask

from app.records.personal_data import routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
