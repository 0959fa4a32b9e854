"""Commands to export and import a whole meeting."""

from datetime import date
from typing import BinaryIO

import click
from flask import Flask
from flask.cli import AppGroup
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files.cli import MeetingDay
from app.kernel import cli
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db
from app.meetings.minutes import exchange

commands = AppGroup("meeting", help="Export and import meetings as JSON (docs/reference/meeting.schema.json).")


@commands.command("export")
@click.argument("day", metavar="DATE", type=MeetingDay())
@click.option("--body", "name", help="The body's name; the board when left out.")
def export(day: date, name: str | None) -> None:
    """Write the meeting of DATE to standard output."""
    with db.new_session(read_only=True) as session:
        try:
            content = exchange.export_meeting(session, day, body_id=_find_body_id(session, name))
        except NotFound:
            raise click.ClickException(f"Det finns inget sammanträde den {day}.") from None
        except DomainError as error:
            raise click.ClickException(format_error(error)) from None
    click.echo(content, nl=False)


def _find_body_id(session: Session, name: str | None) -> int | None:
    if name is None:
        return None
    for body in organisation.list_bodies(session):
        if body.name == name:
            return body.id
    raise click.ClickException(f"Organet {name} finns inte.")


@commands.command("import")
@click.argument("file", type=click.File("rb"))
def import_file(file: BinaryIO) -> None:
    """Import a meeting from FILE ("-" is standard input), in one transaction."""
    with cli.import_transaction() as session:
        meeting = exchange.import_meeting(session, actor=None, content=file)
        day = meeting.held_on.isoformat()
    click.echo(f"Sammanträdet {day} är inläst.")


def init_app(app: Flask) -> None:
    """Register the commands."""
    app.cli.add_command(commands)
