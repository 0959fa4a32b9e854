"""Registers the organisation package with the application."""

import click
from flask import Flask

from app.association.organisation import queries, routes
from app.association.organisation.domain.departures import SENTENCES as LEAVING_SENTENCES
from app.association.organisation.domain.error_messages import SENTENCES
from app.association.organisation.domain.features import SENTENCES as FEATURE_SENTENCES
from app.association.organisation.routes import (
    association,
    board_size,
    court,
    departures,
    features,
    numbers,
    papers,
    parts,
    set_up_wizard,
    terms,
)
from app.association.organisation.routes.tasks import list_association_tasks
from app.association.organisation.services import rescue
from app.association.organisation.services.association import get_association_name
from app.association.organisation.services.departures import carry_out_departures
from app.documents.sealing.services import certificate_name
from app.kernel.core import errors
from app.kernel.core.settings import settings
from app.kernel.core.todo import tasks
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.jobs import worker
from app.kernel.ops import startup


def init_app(app: Flask) -> None:
    errors.register_messages(SENTENCES)
    errors.register_messages(FEATURE_SENTENCES)
    ui.association_of_page.provide(set_up_wizard.find_association_for_header)
    tasks.subscribe(list_association_tasks)
    errors.register_messages(LEAVING_SENTENCES)
    tasks.subscribe(departures.list_handover_tasks)
    worker.periodic_tasks.subscribe(carry_out_departures)
    certificate_name.provide(get_association_name)
    app.before_request(set_up_wizard.redirect_to_set_up)
    app.register_blueprint(routes.pages)
    app.cli.add_command(set_up_code)
    app.cli.add_command(add_administrator)


@click.command("set-up-code")
def set_up_code() -> None:
    """Print the code that first-time setup asks for in production."""
    with db.new_session(read_only=True) as session:
        if queries.find_association(session) is not None:
            raise click.ClickException("Förbundet är redan skapat.")
    if not settings().production:
        raise click.ClickException(
            "Utan KLUBBA_ENV=production behövs ingen kod. Kör kommandot med serverns inställningar."
        )
    click.echo(startup.format_set_up_message(settings()))


@click.command("add-administrator")
@click.argument("email")
@click.option("--name", default="", help="The full name, if nobody in the register has the address.")
def add_administrator(email: str, name: str) -> None:
    """Make EMAIL an administrator, for when nobody is left in the office."""
    try:
        with db.transaction() as session:
            link = rescue.add_administrator(session, email=email.strip(), name=name)
    except errors.DomainError as error:
        raise click.ClickException(errors.format_error(error)) from None
    click.echo(link)
