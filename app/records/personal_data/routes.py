"""How the association treats personal data, and the copy of one's own (rule GDPR)."""

from collections.abc import Iterable, Iterator
from datetime import date, datetime
from itertools import groupby
from typing import Any

from flask import Blueprint, Response, render_template, request

from app.association.accounts import queries as accounts
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import EmailField, Form, TextField
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx
from app.kernel.text.spreadsheets.table_writer import Cell, to_xlsx
from app.records.personal_data import queries, services
from app.records.personal_data.domain import GIVE_OUT_DATA, READ_OWN_DATA, ExportRow
from app.records.retention import queries as retention
from app.records.retention.domain.kinds import KINDS
from app.records.retention.domain.terms import describe_term

pages = Blueprint("personal_data", __name__, url_prefix="/personuppgifter")


class PersonSearchForm(Form):
    """The name and e-mail address that the office searches for."""

    name = TextField("Namn", "Fyll i namnet på den som frågar.")
    email = EmailField("E-postadress")


_HEAD = ("Del", "Rad", "Uppgift", "Innehåll")
_MAX_ROWS_SHOWN = 50  # rows of one part; the file has all
_FILE = "fil"


@pages.get("")
@requires(PUBLIC)
def notice() -> ViewResponse:
    """Show the privacy notice: who is responsible, why, for how long, and whom to ask."""
    session = db.session()
    terms = retention.get_terms(session)
    return render_template(
        "records/personal_data/notice.html",
        charter=settings_queries.get_charter(session),
        kinds=[(kind, describe_term(kind, terms)) for kind in KINDS],
    )


@pages.get("/mina")
@requires(READ_OWN_DATA)
def own() -> ViewResponse:
    """Show all data stored about the logged-in user."""
    return render_template("records/personal_data/own.html", parts=_build_sections(_load_own_data()))


@pages.get("/mina.xlsx")
@requires(READ_OWN_DATA)
def own_file() -> Response:
    """Download the logged-in user's personal data as an Excel file."""
    return _download_export(_load_own_data(), require_actor().name)


def _load_own_data() -> list[ExportRow]:
    session = db.session()
    person = accounts.get_person_entity(session, require_actor().person_id)
    return queries.list_person_data(session, person, is_own_request=True)


@pages.route("/om/<int:person_id>", methods=GET_POST)
@requires(GIVE_OUT_DATA)
def about(person_id: int) -> ViewResponse:
    """Let the office view or download a person's data; each export is logged."""
    person = accounts.get_person(db.session(), person_id)
    form = Form()
    export_rows: list[ExportRow] = []
    if form.validate_on_submit():
        with db.transaction() as session:
            export_rows = services.export_person_data(session, actor=require_actor(), person_id=person_id)
        if request.form.get("som") == _FILE:
            return _download_export(export_rows, person.name)
    return render_template(
        "records/personal_data/about.html", person=person, form=form, parts=_build_sections(export_rows)
    )


@pages.route("/om", methods=GET_POST)
@requires(GIVE_OUT_DATA)
def about_others() -> ViewResponse:
    """Let the office export data about someone who is only named, as in an application."""
    form = PersonSearchForm()
    export_rows: list[ExportRow] | None = None
    search_terms = form.service_kwargs
    if form.validate_on_submit():
        with db.transaction() as session:
            export_rows = services.export_unregistered_person_data(session, actor=require_actor(), **search_terms)
        if export_rows and request.form.get("som") == _FILE:
            return _download_export(export_rows, search_terms["name"])
    return form.render(
        "records/personal_data/others.html",
        people=queries.search_people(db.session(), **search_terms) if export_rows is not None else (),
        parts=None if export_rows is None else _build_sections(export_rows),
    )


def _build_sections(export_rows: Iterable[ExportRow]) -> list[tuple[str, list[list[tuple[str, str]]], int]]:
    """Group export rows into sections, each with its first rows formatted and its count."""
    sections = []
    for heading, group in groupby(export_rows, key=lambda row: row.heading):
        rows = list(group)
        formatted_rows = [
            [(label, _format_value(value)) for label, value in row.facts] for row in rows[:_MAX_ROWS_SHOWN]
        ]
        sections.append((heading, formatted_rows, len(rows)))
    return sections


def _format_value(value: Any) -> str:
    if isinstance(value, bool):
        return "Ja" if value else "Nej"
    if isinstance(value, datetime):
        return ui.date_and_time(value)
    return ui.iso_date(value) if isinstance(value, date) else str(value)


def _download_export(export_rows: Iterable[ExportRow], name: str) -> Response:
    today = clock.today()
    content = to_xlsx("Personuppgifter", _HEAD, _list_sheet_rows(export_rows), made_on=today)
    return download_xlsx(content, f"Personuppgifter {name} {today}")


def _list_sheet_rows(export_rows: Iterable[ExportRow]) -> Iterator[tuple[Cell, ...]]:
    for number, export_row in enumerate(export_rows, start=1):
        for label, value in export_row.facts:
            is_date = type(value) is date
            yield export_row.heading, number, label, value if is_date else _format_value(value)
