"""Routes for reading and correcting imported minutes, and the links to them."""

from collections.abc import Collection
from datetime import date, time
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, url_for
from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.register.domain.matters import CasePanel, DecisionCited
from app.association.register.domain.permissions import READ_REGISTER
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.database import db, secrecy
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, flash_and_redirect
from app.meetings.agenda.domain.meeting.calendar import CalendarEntry
from app.meetings.legacy_minutes import queries, services
from app.meetings.legacy_minutes.domain import (
    OWN_CASE,
    SEE_FILE,
    EarlierAttendee,
    EarlierParagraphFacts,
    format_paragraph_range,
    skip_heading,
)
from app.meetings.legacy_minutes.forms import ParagraphForm
from app.meetings.legacy_minutes.models import EarlierMinutes
from app.meetings.legacy_minutes.policies import CORRECT_EARLIER, READ_EARLIER

if TYPE_CHECKING:
    from app.association.register.models import Case

pages = Blueprint("earlier", __name__, url_prefix="/tidigare-protokoll")


@pages.get("/<int:minutes_id>")
@requires(READ_EARLIER)
def read(minutes_id: int) -> ViewResponse:
    """Show imported minutes and their files; secret ones need access to the register."""
    minutes = _get_authorized_minutes(minutes_id)
    records = register.list_records(db.session(), minutes.case_id)
    files = _list_readable_files(records)
    may_read_all = require_actor().may(READ_REGISTER) or minutes.id not in set(
        db.session().scalars(queries.select_secret_minutes_ids())
    )
    return render_template(
        "meetings/legacy_minutes/read.html",
        minutes=minutes,
        outside=minutes.outside if may_read_all else {"withheld": True},
        paragraphs=[
            paragraph
            if may_read_all
            else EarlierParagraphFacts(paragraph.number, "", paragraph.case_number, withheld=True).kept
            for paragraph in minutes.paragraphs
        ],
        has_text=_has_text(minutes),
        span=format_paragraph_range(paragraph.number for paragraph in minutes.paragraphs),
        attendance=[EarlierAttendee(**attendee) for attendee in minutes.attendance],
        cases=queries.list_registered_case_numbers(db.session(), minutes),
        files=[file for _, file in files],
        marked=len(files) < sum(len(record.files) for record in records),
        may_correct=require_actor().may(CORRECT_EARLIER),
        see_file=SEE_FILE,
        skip_heading=skip_heading,
    )


@pages.route("/<int:minutes_id>/paragraf/<int:number>", methods=GET_POST)
@requires(CORRECT_EARLIER)
def correct(minutes_id: int, number: int) -> ViewResponse:
    """Confirm or correct the heading, case and decision of a §."""
    paragraph = queries.get_open_paragraph(db.session(), minutes_id, number)
    form = ParagraphForm(obj=paragraph, decision="\n".join(paragraph.decision_lines))
    if form.run_on_submit(
        services.correct_paragraph, minutes_id=minutes_id, number=number, decision=form.list_decision_lines()
    ):
        return flash_and_redirect(f"§ {number} är sparad.", ".read", minutes_id=minutes_id, _anchor=f"p{number}")
    return form.render("meetings/legacy_minutes/correct.html", paragraph=paragraph)


@pages.get("/<int:minutes_id>/fil/<int:file_version_id>")
@requires(READ_EARLIER)
def file(minutes_id: int, file_version_id: int) -> ViewResponse:
    """Download an original file of imported minutes."""
    session, minutes = db.session(), _get_authorized_minutes(minutes_id)
    for serial, row in _list_readable_files(register.list_records(session, minutes.case_id)):
        if row.id == file_version_id:
            file_version = register.get_record_file(
                session, case_id=minutes.case_id, serial=serial, file_version_id=row.id
            )
            return download_stored(file_version)
    raise NotFound


def _get_authorized_minutes(minutes_id: int) -> EarlierMinutes:
    minutes = queries.get_minutes(db.session(), minutes_id)
    authorize(READ_EARLIER, minutes)
    return minutes


def _has_text(minutes: EarlierMinutes) -> bool:
    """Return whether any text was extracted from the file; a scan has only what was typed."""
    return bool(minutes.outside.get("before")) or any(
        p.blocks or p.background or p.tables or (p.clauses and not p.confirmed) for p in minutes.paragraphs
    )


def _list_readable_files(records: list[register.RecordRow]) -> list[tuple[int, register.FileRow]]:
    """Return the minutes' files; secret ones only for readers of the register (rule O3)."""
    return [
        (record.serial, file)
        for record in records
        if require_actor().may(READ_REGISTER)
        or (record.moved_in and not secrecy.list_grounds_of(db.session(), "record", record.id))
        for file in record.files
    ]


def list_calendar_entries(session: Session, actor: Actor, since: date) -> list[CalendarEntry]:
    """List the imported meetings that the user may read."""
    rows = queries.list_minutes(session)
    return [_build_calendar_entry(row) for row in rows if row.held_on >= since and actor.may(READ_EARLIER, row)]


def _build_calendar_entry(row: queries.MinutesRow) -> CalendarEntry:
    numbers = format_paragraph_range({number for number in (row.first, row.last) if number})
    note = ", ".join(filter(None, (numbers, row.place)))
    href, tag = url_for("earlier.read", minutes_id=row.id), ("done", "Importerat")
    return CalendarEntry(row.held_on, time.min, row.body_name, href, note, tag, is_coming=False, is_finished=True)


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel: the imported minutes it holds, or the §§ that name it."""
    held_minutes = queries.find_minutes_by_case(session, case.id) if case.number.startswith(OWN_CASE) else None
    if held_minutes is not None and actor.may(READ_EARLIER, held_minutes):
        link = PanelLink("Läs protokollet", url_for("earlier.read", minutes_id=held_minutes.id))
        return CasePanel("Importerat protokoll", (link,))
    links = tuple(
        PanelLink(
            f"{row.body_name} {ui.long_date(row.held_on)}, § {row.number}", _build_paragraph_url(row), note=row.heading
        )
        for row in queries.list_decisions_about_case(session, case.number)
        if actor.may(READ_EARLIER, row)
    )
    return CasePanel("Behandlat i importerade protokoll", links)


def map_citation_urls(session: Session, actor: Actor, cited: Collection[DecisionCited]) -> dict[DecisionCited, str]:
    """Return the URL of each cited § from before Klubba that is imported and readable."""
    rows_by_citation = queries.map_decisions_by_citation(
        session, {citation.earlier_on for citation in cited if citation.earlier_on}
    )
    rows = {
        citation: rows_by_citation.get((citation.earlier_on, int(number)))
        for citation in cited
        if citation.earlier_on and (number := citation.paragraph_label.removeprefix("§ ")).isdecimal()
    }
    return {
        citation: _build_paragraph_url(row) for citation, row in rows.items() if row and actor.may(READ_EARLIER, row)
    }


def _build_paragraph_url(row: queries.EarlierDecisionRow) -> str:
    return url_for("earlier.read", minutes_id=row.minutes_id, _anchor=f"p{row.number}")
