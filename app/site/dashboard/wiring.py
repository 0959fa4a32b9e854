"""Registers the dashboard package with the application."""

from flask import Flask

from app.site.dashboard import routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
