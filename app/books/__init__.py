"""The books that somebody else keeps: read from a file and placed on the report's lines."""

from flask import Flask

from app.books import cli, domain
from app.kernel import errors


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    app.cli.add_command(cli.commands)
