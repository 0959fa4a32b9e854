"""Account commands for the operator of the installation."""

from collections.abc import Iterator
from contextlib import contextmanager

import click
from flask.cli import AppGroup
from sqlalchemy.orm import Session

from app.association.accounts import queries, services
from app.association.accounts.services import second_factors
from app.association.accounts.services.person_lookup import list_address_holders
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db

accounts = AppGroup("accounts", help="Manage user accounts.")


@accounts.command("invite")
@click.argument("email")
def invite(email: str) -> None:
    """Print a one-time invitation link for EMAIL, for when nobody can log in."""
    with _transaction_for_person(email) as (session, person):
        link = services.invite(session, actor=None, person_id=person.id, email=email.strip())
    click.echo(link)


@accounts.command("reset-second-factor")
@click.argument("email")
def reset_second_factor(email: str) -> None:
    """Remove the second factors of EMAIL, for when nobody in Klubba can do it.

    The reset is logged, e-mailed to the person, and noted on their signatures for a year.
    """
    with _transaction_for_person(email) as (session, person):
        second_factors.reset_second_factor(session, actor=None, person_id=person.id)
    click.echo(
        f"Tvåstegsinloggningen för {person.name} är borttagen. Logga in med lösenordet och lägg "
        "till en ny under Mitt konto."
    )


@contextmanager
def _transaction_for_person(email: str) -> Iterator[tuple[Session, queries.PersonRow]]:
    """Yield a transaction and the person with this e-mail; a DomainError ends the command."""
    with db.transaction() as session:
        person = next(iter(list_address_holders(queries.list_people(session), email)), None)
        if person is None:
            raise click.ClickException(f"Ingen i personregistret har adressen {email}.")
        try:
            yield session, person
        except DomainError as error:
            raise click.ClickException(format_error(error)) from None
