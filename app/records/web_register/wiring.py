"""Registers the register on the web with the application."""

from flask import Flask

from app.records.web_register import routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
