"""Registers the reader package with the application."""

from flask import Flask

from app.meetings.reader import routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
