"""Registers the search package with the application."""

import click
from flask import Flask
from flask.cli import AppGroup

from app.kernel.jobs import worker
from app.site.search import routes, services


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
    app.cli.add_command(commands)
    worker.long_jobs.subscribe(services.fill_some)


commands = AppGroup("search", help="The index of the search.")


@commands.command("fill")
def fill() -> None:
    """Take in everything that was there before the index."""
    click.echo(f"Sökningen har gått igenom {services.fill()} poster som inte var med.")
