"""The association itself: members, bodies, seats, settings from charter and rules of procedure."""

from flask import Flask

from app.accounts import queries as accounts
from app.association import cli, queries, routes, services
from app.association.domain import SEE_ASSOCIATION, numbers
from app.association.domain.seats import SENTENCES
from app.kernel import errors, menu, ui
from app.kernel.hooks import tasks
from app.sealing.services import sealing_name

_PEOPLE = (
    "people",
    "person",
    "new_person",
    "edit_person",
    "invite",
    "invite_all",
    "close_user",
    "remove_person",
)


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(SENTENCES | numbers.SENTENCES)
    accounts.seats_of.subscribe(queries.seats_of_person)
    accounts.assignments.subscribe(queries.assignments)
    accounts.login_factor.subscribe(queries.login_factor)
    ui.association_of_page.subscribe(routes.association_of_page)
    tasks.subscribe(routes.association_tasks)
    sealing_name.subscribe(services.name_of)
    app.before_request(routes.set_up_first)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.set_up_code)
    menu.add_place(
        app,
        menu.OWN,
        "Förbundet",
        "association.index",
        order=72,
        needed=SEE_ASSOCIATION,
        covers=("association.", *(f"accounts.{name}" for name in _PEOPLE)),
    )
