"""Suggest linking a typed agenda item to the application that it seems to be about, and link it.

An unlinked item lacks the application's proposal and documents. The suggestions are notes, which are shown on the
agenda and beside the summons. A fully linked item has the application's case and a proposed ruling, which generates its
first att-satser. ``ItemRow.ruled`` is their number.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import Any

from flask import flash, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.association.register.domain.funding_cases import FundingCase, states_verdict
from app.association.register.services import hooks as register_hooks
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, redirect_to
from app.kernel.text.margin_notes import Answer, Note, NoteKind
from app.meetings.agenda.domain.items import case_links
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.routes import get_authorized_meeting, page_helpers, pages
from app.meetings.agenda.services.items.case_links import collect_ready_case_ids, link_matter


def list_link_notes(session: Session, meeting: Meeting, items: Sequence[ItemRow]) -> list[Note]:
    """List the notes about a board meeting's items, each placed at its item. Standing items get none."""
    ordinary_items = [item for item in items if item.standing is StandingPart.NONE]
    if not ordinary_items or meeting.body.kind is not BodyKind.BOARD:
        return []
    cases = register_hooks.undecided_funding_cases(session)
    notes = []
    for item in ordinary_items:
        item_notes = _list_application_notes(session, meeting, item, cases)
        notes += [replace(note, within=f"arende-{item.id}") for note in item_notes]
    return notes


def _list_application_notes(session: Session, meeting: Meeting, item: ItemRow, cases: list[FundingCase]) -> list[Note]:
    """List the notes on an item's link to an application: missing, incomplete, or contradicted by typed text.

    ``cases`` are the applications that wait for a decision.
    """
    if item.ruled:  # fully linked
        return _list_second_verdict_notes(meeting, item)
    linked_case = next((case for case in cases if case.case_id == item.case_id), None)
    if linked_case:  # the application waits for a decision, but the item lacks its proposal
        return [_build_unattached_note(session, meeting, item, linked_case)]
    if item.case_id:  # it is about a decided application, or another kind of case
        return []
    notes = [
        _build_link_note(meeting, item, f"ansökan {case.number}, {case.name}", case.case_id)
        for case in case_links.list_named_applications(cases, item.heading, item.clauses)
    ]
    granting_clauses = case_links.list_granting_clauses(item.clauses)
    if granting_clauses and not notes:
        url = url_for("registering.register", punkt=item.id)
        notes.append(build_unregistered_note(meeting.id, str(item.id), granting_clauses, url))
    return notes


def _build_link_note(meeting: Meeting, item: ItemRow, title: str, case_id: int) -> Note:
    """Build a note whose button posts to :func:`link_item`."""
    url = url_for("meetings.link_item", day=meeting.day, item_id=item.id, arende=case_id)
    return Note(
        f"link:{item.id}:arende:{case_id}",
        NoteKind.WARNING,
        f"Ärende {item.label} är inte kopplat till sina handlingar",
        "Kopplar du ärendet följer handlingarna med. Det behåller sin plats och din text.",
        answers=(Answer(f"Koppla till {title}", url, is_post=True, fields={"back": "summons"}),),
        confirm_label="Det gäller något annat",
        confirms_last=True,
        is_named_at_button=True,
    )


def _build_unattached_note(session: Session, meeting: Meeting, item: ItemRow, case: FundingCase) -> Note:
    """Build the note for an item that is linked to an application's case but lacks its proposal."""
    if case.case_id in collect_ready_case_ids(session):
        return _build_link_note(meeting, item, f"förslaget och handlingarna för {case.name}", case.case_id)
    return Note(
        f"unprepared:{item.id}",
        NoteKind.WARNING,
        f"Ansökan i ärende {item.label} är inte klar för det här sammanträdet",
        "Förslaget och handlingarna följer med när du lägger ansökan på dagordningen.",
        answers=(Answer(f"Bered {case.title}", db.require(register_hooks.find_matter(session, case.case_id)).path),),
        confirm_label="Skicka ändå",
        confirms_last=True,
    )


def _list_second_verdict_notes(meeting: Meeting, item: ItemRow) -> list[Note]:
    """Warn if a typed att-sats grants or rejects, although the item's ruling already does."""
    typed_clauses = item.clauses[item.ruled :]  # the ruling's own come first
    verdicts = tuple(clause for clause in typed_clauses if states_verdict(clause))
    if not verdicts or not states_verdict(item.clauses[0]):
        return []
    note = Note(
        f"second_verdict:{item.id}",
        NoteKind.WARNING,
        f"Ärende {item.label} har två förslag om samma sak",
        "Den egna att-satsen får ingen verkan. Ta bort den, och ändra ärendets förslag om det är fel.",
        passages=verdicts,
        answers=(Answer("Jämför de två förslagen", page_helpers.item_url(meeting.day, item.id)),),
        confirm_label="Låt det stå",
        confirms_last=True,
        value=str(verdicts),
        is_named_at_button=True,
    )
    return [note]


def build_unregistered_note(meeting_id: int, item_key: str, clauses: Sequence[str], url: str) -> Note:
    """Build the note on money granted without an application. One answer holds for both summons and minutes."""
    return Note(
        f"unregistered:{item_key}",
        NoteKind.WARNING,
        "Gäller beloppet en ansökan?",
        "Beslutsmeddelande, överenskommelse och utbetalningar följer bara av en registrerad ansökan.",
        passages=tuple(clauses),
        answers=(Answer("Registrera ansökan", url),),
        confirm_label="Det är ingen ansökan",
        subject=f"summons:{meeting_id}",
    )


@pages.post("/<day:day>/dagordning/<int:item_id>/koppla")
@requires(PLAN_MEETINGS)
def link_item(day: date, item_id: int) -> ViewResponse:
    """Link an item to the application of the case ``arende``."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    form = Form()
    arguments: dict[str, Any] = {"actor": require_actor(), "meeting": meeting, "item_id": item_id}
    case = db.or_404(register_hooks.find_funding_case(db.session(), request.args.get("arende", 0, type=int)))
    if item := form.run_for_result(link_matter, case_id=case.case_id, **arguments):
        outcome = (
            "är tillagda"
            if item.ruling
            else "följer med när du lägger den på dagordningen från ansökan eller gruppens möte"
        )
        flash(f"Ärendet är kopplat till {case.title}. Dess förslag och handlingar {outcome}.", "success")
    form.flash_errors()
    if request.form.get("back") == "summons":
        return redirect_to("meetings.summons", day=day)
    return redirect_to("meetings.agenda", day=day, _anchor=f"arende-{item_id}")
