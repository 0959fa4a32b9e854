"""Registers the books package with the application."""

from flask import Flask

from app.finance.books import cli, domain, routes
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.commands)
