"""Registers the books package with the application."""

from flask import Flask

from app.finance.books import cli, domain, routes
from app.kernel.core import errors
from app.kernel.http import menu


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.commands)
    menu.add_item(
        app,
        "Ekonomi",
        "Bokföring",
        "books.index",
        order=39,
        permission=domain.SEE_BOOKS,
        lists=("books.bring",),
        covers=("books.",),
    )
