"""CLI commands: create the association's own seal, and verify a file."""

from pathlib import Path

import click
from flask.cli import AppGroup

from app.documents.sealing import services
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http import ui

commands = AppGroup("sealing", help="Manage the association's PDF seal.")


@commands.command("init")
def init() -> None:
    """Create a self-signed certificate authority and seal, unless a key exists."""
    try:
        with db.new_session(read_only=True) as session:
            click.echo(services.prepare_key(session))
    except DomainError as error:
        raise click.ClickException(format_error(error)) from error


@commands.command("check")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
def check(file: Path) -> None:
    """Verify that a PDF has the association's seal and is unchanged; exit 1 if not."""
    try:
        seal = services.check_seal(file.read_bytes())
    except DomainError as error:
        raise click.ClickException(format_error(error)) from error
    if not seal.valid:
        raise click.ClickException(seal.fault)
    click.echo(f"Förseglad av {seal.signer} {ui.date_and_time(seal.at)} och oförändrad.")
