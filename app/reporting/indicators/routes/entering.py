"""Pages where the office pastes or types riket's results, and own ones from elsewhere."""

import hashlib
from collections.abc import Mapping
from typing import Any

from flask import Blueprint, request, url_for

from app.funding.figures.domain import Gender
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx, flash_and_redirect
from app.kernel.text import table_writer
from app.kernel.text.parsing import ParseError
from app.kernel.text.swedish import pluralize
from app.reporting.indicators import documents, queries, routes, services
from app.reporting.indicators.domain import EDIT_RESULTS, entries, pasting
from app.reporting.indicators.domain.entries import (
    ASKS,
    GROUP_WORDS,
    LABELS,
    REGISTER,
    FigureEntry,
    Source,
)
from app.reporting.indicators.forms import COLUMNS, PasteForm, typed_form

pages = Blueprint("indicator_figures", __name__, url_prefix="/indikatorer")
pages.url_value_preprocessor(routes.known_year)
_SOURCES = {"riket": Source.NATIONAL, "egna": Source.OWN}
_WHOSE = "/<int:year>/<any(riket, egna):whose>"
_GROUPS = GROUP_WORDS | {REGISTER.group: f"Indikator {REGISTER.key}"}


def _frame(year: int, whose: str, group: str = "") -> dict[str, Any]:
    """Build the template context shared by these pages: the source and the tabs."""
    at: dict[str, Any] = {"year": year, "whose": whose}
    tabs = [("", "Klistra in", url_for("indicator_figures.paste", **at))] + [
        (key, word, url_for("indicator_figures.type_in", group=key, **at))
        for key, word in _GROUPS.items()
    ]
    return at | {
        "source": _SOURCES[whose],
        "columns": COLUMNS,
        "tabs": [
            {"label": word, "href": href, "current": key == group} for key, word, href in tabs
        ],
    }


def _save(
    form: Form, year: int, source: Source, given: Mapping[str, FigureEntry | None], seen: str
) -> str:
    """Save figures and return a success message, or "" if they were rejected."""
    rows = form.run_for_result(
        services.enter, actor=require_actor(), year=year, source=source, given=given, seen=seen
    )
    if rows is None:
        return ""
    return pluralize(rows, "En rad är sparad.", "rader är sparade.") if rows else "Inget är ändrat."


@pages.route(_WHOSE, methods=GET_POST)
@requires(EDIT_RESULTS)
def paste(year: int, whose: str) -> ViewResponse:
    """Preview a pasted table of results, and save it once the preview is confirmed."""
    session, source, form, found = db.session(), _SOURCES[whose], PasteForm(), None
    if form.validate_on_submit():
        try:
            found = pasting.understand(form.text.data or "", source, year)
        except ParseError as error:
            form.text.errors = [str(error)]
    if found and found.entries:
        read = hashlib.sha256(repr(found).encode()).hexdigest()
        saves = request.form.get("do") == "save" and form.read.data == read
        if saves and (done := _save(form, year, source, found.entries, form.seen.data or "")):
            return flash_and_redirect(done, "indicators.year", year=year)
        form.read.data = read
    stored = queries.entries(session, year, source)
    form.seen.data = entries.fingerprint(stored, found.entries if found else ())
    return form.render(
        "reporting/indicators/paste.html",
        **_frame(year, whose),
        found=found,
        stored=stored,
        labels=LABELS,
        surveyed=queries.surveyed(session, year) if source is Source.OWN else (),
    )


@pages.route(f"{_WHOSE}/<group>", methods=GET_POST)
@requires(EDIT_RESULTS)
def type_in(year: int, whose: str, group: str) -> ViewResponse:
    """Enter, correct or remove one group's figures."""
    if group not in _GROUPS:
        raise NotFound
    session, source = db.session(), _SOURCES[whose]
    keys = [entries.RESPONSES + group] * (group in GROUP_WORDS)
    keys += [key for key, ask in ASKS.items() if ask.group == group]
    form = typed_form(keys, source, queries.entries(session, year, source))
    given = form.entries(source) if form.validate_on_submit() else {}
    if (
        given
        and not form.summary_errors
        and (done := _save(form, year, source, given, form.fingerprint))
    ):
        return flash_and_redirect(
            done, "indicator_figures.type_in", year=year, whose=whose, group=group
        )
    return form.render(
        "reporting/indicators/type.html",
        **_frame(year, whose, group),
        word=_GROUPS[group],
        asks=ASKS,
        shown=list(COLUMNS) if group in entries.BY_GENDER else [Gender.ALL],
        surveyed=source is Source.OWN and queries.surveyed(session, year).intersection(keys),
    )


@pages.get(f"{_WHOSE}/mall.xlsx")
@requires(EDIT_RESULTS)
def sheet(year: int, whose: str) -> ViewResponse:
    """Download an Excel template with every question, to fill in and paste back."""
    title = f"Indikatorer {year}, {whose}"
    head, *rows = documents.sheet_to_fill(_SOURCES[whose])
    content = table_writer.to_xlsx(title, head, rows, made_on=clock.today())
    return download_xlsx(content, title)
