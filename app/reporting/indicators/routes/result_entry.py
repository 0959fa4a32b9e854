"""Pages where the office pastes or types riket's results, and own ones from elsewhere."""

import hashlib
from collections.abc import Mapping
from typing import Any

from flask import Blueprint, request, url_for

from app.funding.figures.domain.measures import Gender
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx, flash_and_redirect
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets import table_writer
from app.kernel.text.swedish import pluralize
from app.reporting.indicators import documents, queries, routes, services
from app.reporting.indicators.domain import entries, pasted_results
from app.reporting.indicators.domain.entries import (
    GROUP_LABELS,
    LABELS,
    NATIONAL_QUESTIONS,
    REGISTER,
    FigureEntry,
    Source,
)
from app.reporting.indicators.domain.key_figures import EDIT_RESULTS
from app.reporting.indicators.forms import COLUMNS, PasteForm, build_typed_form

pages = Blueprint("indicator_figures", __name__, url_prefix="/indikatorer")
pages.url_value_preprocessor(routes.require_valid_year)
_SOURCES = {"riket": Source.NATIONAL, "egna": Source.OWN}
_SOURCE_PATH = "/<int:year>/<any(riket, egna):whose>"
_GROUPS = GROUP_LABELS | {REGISTER.group: f"Indikator {REGISTER.key}"}


def _build_page_context(year: int, source_slug: str, group: str = "") -> dict[str, Any]:
    """Build the template context shared by these pages: the source and the tabs."""
    url_args: dict[str, Any] = {"year": year, "whose": source_slug}
    tabs = [("", "Klistra in", url_for("indicator_figures.paste", **url_args))] + [
        (key, label, url_for("indicator_figures.type_in", group=key, **url_args)) for key, label in _GROUPS.items()
    ]
    return {
        "year": year,
        "scope": source_slug,
        "source": _SOURCES[source_slug],
        "columns": COLUMNS,
        "tabs": [{"label": label, "href": href, "current": key == group} for key, label, href in tabs],
    }


def _save_figures(
    form: Form, year: int, source: Source, new_entries: Mapping[str, FigureEntry | None], seen_fingerprint: str
) -> str:
    """Save figures and return a success message, or "" if they were rejected."""
    saved_count = form.run_for_result(
        services.save_figures,
        actor=require_actor(),
        year=year,
        source=source,
        new_entries=new_entries,
        seen_fingerprint=seen_fingerprint,
    )
    if saved_count is None:
        return ""
    return pluralize(saved_count, "En rad är sparad.", "rader är sparade.") if saved_count else "Inget är ändrat."


@pages.route(_SOURCE_PATH, methods=GET_POST)
@requires(EDIT_RESULTS)
def paste(year: int, whose: str) -> ViewResponse:
    """Preview a pasted table of results, and save it once the preview is confirmed."""
    session, source, form, parsed = db.session(), _SOURCES[whose], PasteForm(), None
    if form.validate_on_submit():
        try:
            parsed = form.run_unlocked(pasted_results.parse_pasted_results, form.text.data or "", source, year)
        except ParseError as error:
            form.text.errors = [str(error)]
    if parsed and parsed.entries:
        digest = hashlib.sha256(repr(parsed).encode()).hexdigest()
        is_confirmed = request.form.get("do") == "save" and form.read.data == digest
        if is_confirmed and (message := _save_figures(form, year, source, parsed.entries, form.seen.data or "")):
            return flash_and_redirect(message, "indicators.year", year=year)
        form.read.data = digest
    stored = queries.load_entries(session, year, source)
    form.seen.data = entries.fingerprint(stored, parsed.entries if parsed else ())
    return form.render(
        "reporting/indicators/paste.html",
        **_build_page_context(year, whose),
        parsed=parsed,
        stored=stored,
        labels=LABELS,
        surveyed=queries.list_surveyed_keys(session, year) if source is Source.OWN else (),
    )


@pages.route(f"{_SOURCE_PATH}/<group>", methods=GET_POST)
@requires(EDIT_RESULTS)
def type_in(year: int, whose: str, group: str) -> ViewResponse:
    """Enter, correct or remove one group's figures."""
    if group not in _GROUPS:
        raise NotFound
    session, source = db.session(), _SOURCES[whose]
    keys = [entries.RESPONSES_PREFIX + group] * (group in GROUP_LABELS)
    keys += [key for key, ask in NATIONAL_QUESTIONS.items() if ask.group == group]
    form = build_typed_form(keys, source, queries.load_entries(session, year, source))
    entered = form.entries(source) if form.validate_on_submit() else {}
    if (
        entered
        and not form.summary_errors
        and (message := _save_figures(form, year, source, entered, form.fingerprint))
    ):
        return flash_and_redirect(message, "indicator_figures.type_in", year=year, whose=whose, group=group)
    return form.render(
        "reporting/indicators/type.html",
        **_build_page_context(year, whose, group),
        word=_GROUPS[group],
        national_questions=NATIONAL_QUESTIONS,
        shown_genders=list(COLUMNS) if group in entries.GROUPS_WITH_GENDER else [Gender.ALL],
        surveyed=source is Source.OWN and queries.list_surveyed_keys(session, year).intersection(keys),
    )


@pages.get(f"{_SOURCE_PATH}/mall.xlsx")
@requires(EDIT_RESULTS)
def sheet(year: int, whose: str) -> ViewResponse:
    """Download an Excel template with every question, to fill in and paste back."""
    title = f"Indikatorer {year}, {whose}"
    head, *rows = documents.build_paste_template(_SOURCES[whose])
    content = table_writer.to_xlsx(title, head, rows, made_on=clock.today())
    return download_xlsx(content, title)
