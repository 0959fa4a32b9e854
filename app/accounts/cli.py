"""Commands for the one who runs the installation."""

import click
from flask.cli import AppGroup
from sqlalchemy.orm import Session

from app.accounts import queries, services
from app.accounts.services import factors
from app.kernel import db, settings, ui
from app.kernel.errors import DomainError, sentence

accounts = AppGroup("accounts", help="Inloggningar.")


@accounts.command("invite")
@click.argument("email")
def invite(email: str) -> None:
    """Print a one-time link for the person with EMAIL, when nobody can log in any longer."""
    with db.transaction() as session:
        found = _person(session, email)
        try:
            link = services.invite(
                session,
                actor=None,
                person_id=found.id,
                email=email.strip(),
                link_of=_link,
                association_name="Klubba",
            )
        except DomainError as error:
            raise click.ClickException(sentence(error)) from None
    click.echo(link)


@accounts.command("reset-second-factor")
@click.argument("email")
def reset_second_factor(email: str) -> None:
    """Remove the second factors of the person with EMAIL, who has lost them and has nobody to ask.

    It is logged, the person gets a letter, and signatures tell of it for a year.
    """
    with db.transaction() as session:
        found = _person(session, email)
        name = next((str(one.name) for one in ui.association_of_page()), "Klubba")
        try:
            factors.reset_second_factor(
                session, actor=None, person_id=found.id, association_name=name
            )
        except DomainError as error:
            raise click.ClickException(sentence(error)) from None
    click.echo(
        f"Tvåstegsinloggningen för {found.name} är borttagen. Logga in med lösenordet och lägg "
        "till en ny under Mitt konto."
    )


def _person(session: Session, email: str) -> queries.PersonRow:
    wanted = email.strip().lower()
    found = next((p for p in queries.people(session) if wanted in _addresses(p)), None)
    if found is None:
        raise click.ClickException(f"Ingen i personregistret har adressen {email}.")
    return found


def _addresses(person: queries.PersonRow) -> set[str]:
    return {address.lower() for address in (person.email, person.login_email) if address}


def _link(token: str) -> str:
    return settings.full_address(f"/inbjudan/{token}")
