"""Command for the one who runs the installation: the code that the set-up asks for."""

import click

from app.association import queries
from app.kernel import db, starting
from app.kernel.settings import settings


@click.command("set-up-code")
def set_up_code() -> None:
    """Print the code that lets somebody set up the association in production."""
    with db.new_session(read_only=True) as session:
        if queries.find_association(session) is not None:
            raise click.ClickException("Förbundet är redan upplagt.")
    if not settings().production:
        raise click.ClickException(
            "Utan KLUBBA_ENV=production behövs ingen kod. Kör kommandot med serverns inställningar."
        )
    click.echo(starting.invitation(settings()))
