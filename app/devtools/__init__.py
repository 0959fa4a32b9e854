"""Developer tools: demo data, benchmarks and the style guide. Nothing imports it."""

import gc
import secrets

import click
from flask import Flask

from app.association.accounts import queries as accounts
from app.config import COMMAND
from app.devtools import seed_people, style_guide
from app.devtools.demo import people
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.ops.progress import show_progress


@click.command("demo")
@click.option("--if-empty", is_flag=True, help="Do nothing when there is an association.")
@click.option("--in-production", is_flag=True, help="Load it in production, with a password of its own.")
def run_demo(*, if_empty: bool, in_production: bool) -> None:
    """Load the demonstration association into an empty database."""
    with db.new_session() as session:
        if not people.is_empty(session):
            if if_empty:
                if accounts.is_demonstration(session) and not settings().production:
                    _print_logins(seed_people.PASSWORD)
                return
            raise click.ClickException("Databasen är inte tom. Demonstrationen behöver en tom.")
        if settings().production and not in_production:
            raise click.ClickException(
                "Demonstrationen är påhittad och går inte att ta bort, så den läses inte in i skarp drift. "
                "Är det ett prov? Lägg till --in-production."
            )
        click.echo("Läser in demonstrationsförbundet. Det kan ta upp till en minut.")
        from app.devtools.demo import loading  # noqa: PLC0415 -- reads files that no worker needs

        password = secrets.token_urlsafe(15) if settings().production else seed_people.PASSWORD
        gc.set_threshold(100_000)  # at the default, collecting takes seconds and frees little
        with db.committing(session):
            with show_progress() as progress:
                loading.load(session, progress)
            if settings().production:
                people.replace_password(session, password)
    click.echo("Demonstrationsförbundet är inläst.")
    _print_logins(password)
    if settings().production:
        click.echo("Spara lösenordet. Det visas bara nu.")


def _print_logins(password: str) -> None:
    for email, name, role in people.list_logins():
        click.echo(f"  {email:32} {name:20} {role}")
    click.echo(f"Lösenordet är {password} för alla.")
    click.echo(f"Koden vid underskrift visas av: {COMMAND} demo-code")


@click.command("demo-code")
def demo_code() -> None:
    """Print the code that the demonstration's authenticator app shows now, the same for all."""
    with db.new_session() as session:
        if not accounts.is_demonstration(session):
            raise click.ClickException("Databasen är inte demonstrationen.")
    click.echo(seed_people.current_totp_code())


@click.command("bench")
@click.argument("parts", nargs=-1)
def run_bench(parts: tuple[str, ...]) -> None:
    """Benchmark pages and documents, or only PARTS, against their budgets; fails if one is missed."""
    from app.devtools.bench import report  # noqa: PLC0415 -- takes memory that no worker needs

    report.main(parts)


def init_app(app: Flask, *, developer: bool) -> None:
    """Register the developer's commands, and the style page in developer mode."""
    for command in (run_demo, demo_code, run_bench):
        app.cli.add_command(command)
    if developer:
        app.register_blueprint(style_guide.blueprint)
