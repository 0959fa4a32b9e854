"""How the association treats personal data, and the copy of one's own (rule GDPR)."""

from collections.abc import Iterable, Iterator
from datetime import date, datetime
from itertools import groupby
from typing import Any

from flask import Blueprint, Response, render_template, request

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import EmailField, Form, TextField
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx
from app.kernel.text.table_writer import Cell, to_xlsx
from app.site.personal_data import queries, services
from app.site.personal_data.domain import GIVE_OUT_DATA, READ_OWN_DATA, Told
from app.site.retention import queries as retention
from app.site.retention.domain import word_term
from app.site.retention.domain.kinds import KINDS

pages = Blueprint("personal_data", __name__, url_prefix="/personuppgifter")


class WhoForm(Form):
    """The name and e-mail address that the office searches for."""

    name = TextField("Namn", "Fyll i namnet på den som frågar.")
    email = EmailField("E-postadress")


_HEAD = ("Del", "Rad", "Uppgift", "Innehåll")
_SHOWN = 50  # rows of one part; the file has all
_FILE = "fil"


@pages.get("")
@requires(PUBLIC)
def notice() -> ViewResponse:
    """Show the privacy notice: who is responsible, why, for how long, and whom to ask."""
    session = db.session()
    terms = retention.get_terms(session)
    return render_template(
        "site/personal_data/notice.html",
        charter=organisation.get_charter(session),
        kinds=[(kind, word_term(kind, terms)) for kind in KINDS],
    )


@pages.get("/mina")
@requires(READ_OWN_DATA)
def own() -> ViewResponse:
    """Show all data stored about the logged-in user."""
    return render_template("site/personal_data/own.html", parts=_parts(_own()))


@pages.get("/mina.xlsx")
@requires(READ_OWN_DATA)
def own_file() -> Response:
    """Download the logged-in user's personal data as an Excel file."""
    return _file(_own(), require_actor().name)


def _own() -> list[Told]:
    session = db.session()
    person = accounts.get_person_entity(session, require_actor().person_id)
    return queries.about(session, person, themselves=True)


@pages.route("/om/<int:person_id>", methods=GET_POST)
@requires(GIVE_OUT_DATA)
def about(person_id: int) -> ViewResponse:
    """Let the office export the personal data of a person who has no login."""
    person = accounts.person(db.session(), person_id)
    form = Form()
    told: list[Told] = []
    if form.validate_on_submit():
        with db.transaction() as session:
            told = services.copy_for(session, actor=require_actor(), person_id=person_id)
        if request.form.get("som") == _FILE:
            return _file(told, person.name)
    return render_template(
        "site/personal_data/about.html", person=person, form=form, parts=_parts(told)
    )


@pages.route("/om", methods=GET_POST)
@requires(GIVE_OUT_DATA)
def about_others() -> ViewResponse:
    """Let the office export data about someone who is only named, as in an application."""
    form = WhoForm()
    told: list[Told] | None = None
    who = form.service_kwargs
    if form.validate_on_submit():
        with db.transaction() as session:
            told = services.copy_for_others(session, actor=require_actor(), **who)
        if told and request.form.get("som") == _FILE:
            return _file(told, who["name"])
    return form.render(
        "site/personal_data/others.html",
        people=queries.people(db.session(), **who) if told is not None else (),
        parts=None if told is None else _parts(told),
    )


def _parts(told: Iterable[Told]) -> list[tuple[str, list[list[tuple[str, str]]], int]]:
    """Group export rows into sections, each with its first rows formatted and its count."""
    parts = []
    for heading, group in groupby(told, key=lambda row: row.heading):
        rows = list(group)
        shown = [[(label, _words(value)) for label, value in row.facts] for row in rows[:_SHOWN]]
        parts.append((heading, shown, len(rows)))
    return parts


def _words(value: Any) -> str:
    if isinstance(value, bool):
        return "Ja" if value else "Nej"
    if isinstance(value, datetime):
        return ui.date_and_time(value)
    return ui.iso_date(value) if isinstance(value, date) else str(value)


def _file(told: Iterable[Told], name: str) -> Response:
    today = clock.today()
    content = to_xlsx("Personuppgifter", _HEAD, _cells(told), made_on=today)
    return download_xlsx(content, f"Personuppgifter {name} {today}")


def _cells(told: Iterable[Told]) -> Iterator[tuple[Cell, ...]]:
    for number, one in enumerate(told, start=1):
        for label, value in one.facts:
            plain = type(value) is date
            yield one.heading, number, label, value if plain else _words(value)
