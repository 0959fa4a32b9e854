"""Registers the archive package with the application."""

from flask import Flask

from app.kernel.core import errors, todo
from app.records.archive import cli, domain, routes


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.commands)
    todo.tasks.subscribe(routes.list_verification_tasks)
