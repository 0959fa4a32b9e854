"""Commands to export an application to a JSON file and import one."""

from typing import BinaryIO

import click
from flask import Flask
from flask.cli import AppGroup

from app.funding.casework import exchange
from app.kernel import cli
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db

commands = AppGroup(
    "application", help="Export and import applications as JSON (docs/reference/application.schema.json)."
)


@commands.command("export")
@click.argument("name", metavar="NAME_OR_NUMBER")
def export(name: str) -> None:
    """Write the application with a case number, or the only one with a name, to standard output."""
    with db.new_session(read_only=True) as session:
        try:
            content = exchange.export_application(session, name)
        except NotFound:
            raise click.ClickException(f"Det finns ingen ansökan {name}.") from None
        except DomainError as error:
            raise click.ClickException(format_error(error)) from None
    click.echo(content, nl=False)


@commands.command("import")
@click.argument("file", type=click.File("rb"))
def import_file(file: BinaryIO) -> None:
    """Import an application from FILE ("-" is standard input), in one transaction."""
    with cli.import_transaction() as session:
        application = exchange.import_application(session, actor=None, content=file)
        name = application.name
    click.echo(f"Ansökan {name} är inläst.")


def init_app(app: Flask) -> None:
    """Register the commands."""
    app.cli.add_command(commands)
