"""Registers the ledger package with the application."""

from flask import Flask

from app.finance.ledger import cli, queries
from app.funding.ledger.queries import project_ledgers, whole_ledger


def init_app(app: Flask) -> None:
    app.cli.add_command(cli.command)
    whole_ledger.provide(queries.read_ledger)
    project_ledgers.provide(queries.map_project_ledgers)
