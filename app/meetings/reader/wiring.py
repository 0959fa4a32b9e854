"""Registers the reader package with the application."""

from flask import Flask

from app.meetings.reader.routes import offline


def init_app(app: Flask) -> None:
    app.register_blueprint(offline.pages)  # the blueprint of routes, with the views of both
