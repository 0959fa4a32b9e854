"""Account commands for the operator of the installation."""

from collections.abc import Iterator
from contextlib import contextmanager

import click
from flask.cli import AppGroup
from sqlalchemy.orm import Session

from app.association.accounts import queries, services
from app.association.accounts.services import factors
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db

accounts = AppGroup("accounts", help="Manage user accounts.")


@accounts.command("invite")
@click.argument("email")
def invite(email: str) -> None:
    """Print a one-time invitation link for EMAIL, for when nobody can log in."""
    with _for_person(email) as (session, found):
        link = services.invite(session, actor=None, person_id=found.id, email=email.strip())
    click.echo(link)


@accounts.command("reset-second-factor")
@click.argument("email")
def reset_second_factor(email: str) -> None:
    """Remove the second factors of EMAIL, for when nobody in Klubba can do it.

    The reset is logged, e-mailed to the person, and noted on their signatures for a year.
    """
    with _for_person(email) as (session, found):
        factors.reset_second_factor(session, actor=None, person_id=found.id)
    click.echo(
        f"Tvåstegsinloggningen för {found.name} är borttagen. Logga in med lösenordet och lägg "
        "till en ny under Mitt konto."
    )


@contextmanager
def _for_person(email: str) -> Iterator[tuple[Session, queries.PersonRow]]:
    """Yield a transaction and the person with this e-mail; a DomainError ends the command."""
    wanted = {email.strip().lower()} - {""}
    with db.transaction() as session:
        people = queries.people(session)
        found = next((one for one in people if wanted & {one.email.lower(), one.login_email}), None)
        if found is None:
            raise click.ClickException(f"Ingen i personregistret har adressen {email}.")
        try:
            yield session, found
        except DomainError as error:
            raise click.ClickException(format_error(error)) from None
