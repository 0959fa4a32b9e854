"""Commands of the developer: the demonstration and the measuring."""

import click
from flask import Flask
from sqlalchemy.orm import Session

from app.accounts.domain import code_counter
from app.accounts.services import strong
from app.config import COMMAND
from app.devtools import seed_people
from app.devtools.demo import people
from app.kernel import clock, db
from app.kernel.settings import settings


@click.command("demo")
@click.option("--if-empty", is_flag=True, help="Do nothing when there is an association.")
@click.option("--in-production", is_flag=True, help="Load it although everybody knows its logins.")
def demo(*, if_empty: bool, in_production: bool) -> None:
    """Load the demonstration association into an empty database."""
    from app.devtools.demo import loading  # noqa: PLC0415 -- reads files that no worker needs

    with db.new_session() as session:
        if not people.is_empty(session):
            if if_empty:
                _logins_of_demonstration(session)
                return
            raise click.ClickException("Databasen är inte tom. Demonstrationen behöver en tom.")
        if settings().production and not in_production:
            raise click.ClickException(
                "Demonstrationens lösenord är kända av alla, så den läses inte in i skarp drift. "
                "Är det ett prov? Lägg till --in-production."
            )
        click.echo("Läser in demonstrationsförbundet. Det kan ta en minut.")
        with db.committing(session):
            loading.load(session)
    click.echo("Demonstrationsförbundet är inläst.")
    print_logins()


def _logins_of_demonstration(session: Session) -> None:
    """Print the logins again, unless the database belongs to a real association."""
    if people.is_demonstration(session):
        print_logins()


def print_logins() -> None:
    """Print who can log in."""
    for email, name, role in people.logins():
        click.echo(f"  {email:32} {name:20} {role}")
    click.echo(f"Lösenordet är {seed_people.PASSWORD} för alla.")
    click.echo(f"Koden vid underskrift visas av: {COMMAND} demo-code")


@click.command("demo-code")
def demo_code() -> None:
    """Print the code that the demonstration's authenticator app shows now, the same for all."""
    with db.new_session() as session:
        if not people.is_demonstration(session):
            raise click.ClickException("Databasen är inte demonstrationen.")
    click.echo(strong.code_at(seed_people.APP_SECRET, code_counter(clock.now())))


@click.command("bench")
def run_bench() -> None:
    """Measure pages and documents against their floors."""
    from app.devtools import bench  # noqa: PLC0415 -- its tools take memory that no worker needs

    bench.main()


def init_app(app: Flask) -> None:
    """Register the commands."""
    for command in (demo, demo_code, run_bench):
        app.cli.add_command(command)
