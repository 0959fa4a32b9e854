"""Registers the books package with the application."""

from flask import Flask

from app.finance.books import cli, routes
from app.finance.books.domain import error_messages
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.commands)
