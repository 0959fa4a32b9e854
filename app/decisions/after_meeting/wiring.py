"""Registers the page after a meeting with the application."""

from flask import Flask

from app.decisions.after_meeting import routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
