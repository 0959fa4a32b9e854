"""A command: take in at once what the worker otherwise takes in little by little."""

import click
from flask import Flask
from flask.cli import AppGroup

from app.search import services

commands = AppGroup("search", help="The index of the search.")


@commands.command("fill")
def fill() -> None:
    """Take in everything that was there before the index."""
    click.echo(f"Sökningen har gått igenom {services.fill()} poster som inte var med.")


def init_app(app: Flask) -> None:
    """Add the commands."""
    app.cli.add_command(commands)
