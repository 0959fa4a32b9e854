"""Opens and closes a meeting, and sets its times."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling, MatterStage, ruling_to_json
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, secrecy
from app.kernel.text.swedish import format_time
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.domain.meeting.states import MeetingEvent
from app.meetings.minutes import queries
from app.meetings.minutes.domain import standing_item_text
from app.meetings.minutes.domain.decision.decision_draft import draft_from_proposal
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.lifecycle import adjournment_days
from app.meetings.minutes.domain.lifecycle.closing_sentence import (
    closing_sentence,
    list_closing_wordings,
    place_closing,
)
from app.meetings.minutes.models import Adjournment, DecisionClause, Minutes, Paragraph
from app.meetings.minutes.queries import draft_rows, frozen_versions
from app.meetings.minutes.queries.meeting_times import map_time_and_place
from app.meetings.minutes.services.access import record_audit, require_writable
from app.meetings.minutes.services.attendance.roster import build_initial_roster, seat_coming_substitutes
from app.meetings.minutes.services.decision.rulings import find_matter
from app.meetings.minutes.services.paragraphs import sub_items
from app.meetings.minutes.services.paragraphs.omitted_items import note_items_taken_off

if TYPE_CHECKING:
    from app.meetings.agenda.models import AgendaItem, Meeting


def open_meeting(session: Session, *, actor: Actor | None, meeting: Meeting, opened_at: time | None = None) -> Minutes:
    """Open the meeting: its roster from the seats of the day, its §§ from the agenda.

    Regulars are present until marked otherwise, substitutes the other way round, and both as they
    have answered the summons (rule SUB); the director takes the minutes and the chair leads
    (rule F11: only seats valid on the day).

    Raises:
        DomainError: ``transition.not_allowed`` unless the summons has been sent.
    """
    agenda_services.transition_meeting(
        session,
        actor=actor,
        meeting=meeting,
        event=MeetingEvent.OPEN,
        sentence=f"öppnade sammanträdet {meeting.day.text}",
    )
    return begin_minutes(session, meeting, opened_at)


def begin_minutes(session: Session, meeting: Meeting, opened_at: time | None) -> Minutes:
    """Create a meeting's Minutes row, its initial roster, and its §§ from the agenda."""
    minutes = Minutes(meeting_id=meeting.id, opened_at=opened_at or meeting.starts_at)
    session.add(minutes)
    roster = build_initial_roster(session, meeting)
    session.add_all(roster)
    paragraphs = _build_initial_paragraphs(session, meeting)
    note_items_taken_off(session, meeting, paragraphs)
    session.add_all(paragraphs)
    session.flush()
    seat_coming_substitutes(session, meeting, roster)
    return minutes


def _build_initial_paragraphs(session: Session, meeting: Meeting) -> list[Paragraph]:
    """Make a § for each item, which its sub-items share. An item that is only a heading above other §§ gets none."""
    paragraphs: list[Paragraph] = []
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    summoned_clauses = {
        sent_item["id"]: sent_item["att"] for sent_item in (summons.data.get("arenden", ()) if summons else ())
    }
    secret = secrecy.map_grounds(session, "agenda_item")
    items = draft_rows.list_agenda_items(session, meeting.id)
    groups: list[list[AgendaItem]] = []
    for item in items:
        _link_proposal(session, meeting, item)
        if item.subordinate and groups:
            groups[-1].append(item)
        else:
            groups.append([item])
    annexed_ids = {annex.agenda_item_id for annex in meeting.annexes} if len(groups) < len(items) else set()
    for parent, *under in groups:
        parts = [item for item in under if sub_items.shares_paragraph(item, parent, secret)]
        is_heading = bool(under) and not parts and sub_items.is_only_heading(parent, annexed_ids)
        for item in under if is_heading else [parent, *(other for other in under if other not in parts)]:
            paragraph = _build_paragraph(item, len(paragraphs) + 1, summoned_clauses.get(item.id))
            paragraph.is_lettered = bool(under)
            if is_heading:
                paragraph.heading = f"{parent.heading}: {item.heading}"
                paragraph.presented_by = item.presenter or parent.presenter
            for place, part in enumerate(parts if item is parent else (), start=1):
                heading = {"mellanrubrik": sub_items.format_subheading(part, place)}
                paragraph.background = paragraph.background.append(heading, *part.background.blocks)
            paragraphs.append(paragraph)
    return paragraphs


def _link_proposal(session: Session, meeting: Meeting, item: AgendaItem) -> None:
    """Give an item from an earlier release the proposed ruling that it holds word for word."""
    if item.ruling or item.kind is not ItemKind.DECISION or not item.clauses:
        return
    matter = find_matter(session, meeting.body_id, item.case_id)
    if matter and matter.stage is MatterStage.ON_AGENDA:
        item.ruling = ruling_to_json(matter.find_worded_ruling([c.text for c in item.clauses]))


def _build_paragraph(item: AgendaItem, position: int, summoned_clauses: list[str] | None) -> Paragraph:
    proposal, ruling = [clause.text for clause in item.clauses], MatterRuling.from_json(item.ruling)
    is_changed = summoned_clauses != proposal and item.standing is StandingPart.NONE
    needs_opening_text = item.standing is StandingPart.OPENING and not item.background
    return Paragraph(
        meeting_id=item.meeting_id,
        agenda_item_id=item.id,
        position=position,
        kind=ItemKind.INFORMATION if item.is_close and not proposal else item.kind,
        standing=StandingPart.CLOSING if item.is_close else item.standing,
        heading=item.heading,
        case_id=item.case_id,
        presented_by=item.presenter,
        background=standing_item_text.OPENING if needs_opening_text else item.background,
        from_proposal=True,
        draft=draft_from_proposal(proposal, ruling).to_json() if ruling else None,
        ruling=item.ruling,
        summoned_proposal=summoned_clauses if is_changed else None,
        clauses=[
            DecisionClause(position=number, text=clause.text) for number, clause in enumerate(item.clauses, start=1)
        ],
    )


def close_meeting(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    closed_at: time,
    closed_on: date | None = None,
    opened_at: time | None = None,
) -> None:
    """Close the meeting and write the time in the last §; editing goes on until freezing.

    ``closed_on`` is the day, of a meeting that is held for several. ``opened_at`` corrects the opening.

    Raises:
        DomainError: ``minutes.closed_before_opened`` on ``closed_at``; ``minutes.not_open``.
    """
    minutes = require_writable(session, meeting)
    if opened_at:
        set_times(session, actor=actor, meeting=meeting, opened_at=opened_at, closed_at=None, place=minutes.place)
    ended_on = resolve_closing_day(session, meeting, minutes.opened_at, closed_at, closed_on)
    agenda_services.transition_meeting(
        session,
        actor=actor,
        meeting=meeting,
        event=MeetingEvent.CLOSE,
        sentence=f"avslutade sammanträdet kl. {format_time(closed_at)}",
    )
    minutes.closed_at, minutes.closed_on = closed_at, ended_on
    if draft_rows.find_called_off(session, meeting.id) is None:  # else nobody declared it closed
        _write_closing(session, meeting, format_closing_sentence(meeting, minutes))
    session.flush()


def resolve_closing_day(
    session: Session, meeting: Meeting, opened_at: time | None, closed_at: time, closed_on: date | None
) -> date | None:
    """Validate the closing time, and return its date if that is not the meeting's day.

    Raises:
        DomainError: when it does not come after the opening, or after the last resumption.
    """
    for row in draft_rows.list_day_adjournments(session, [meeting.id] if meeting.ends_on else [])[-1:]:
        resumes_on = db.require(row.resumes_on)
        try:
            return Hours.of(resumes_on, row.ends_at, closed_at, closed_on).last_day
        except DomainError as error:
            field = "closed_on" if error.field == "ends_on" else "closed_at"
            resumed = adjournment_days.format_moment(resumes_on, row.ends_at)
            raise DomainError("minutes.closed_before_resumed", field=field, resumed=resumed) from None
    if opened_at is None:
        return closed_on
    try:
        return Hours.of(meeting.held_on, opened_at, closed_at, closed_on).ends_on
    except DomainError as error:
        field = "closed_on" if error.field == "ends_on" else "closed_at"
        opened = format_time(opened_at)
        raise DomainError("minutes.closed_before_opened", field=field, opened=opened) from None


def refuse_future_closing(session: Session, *, meeting: Meeting) -> None:
    """Refuse a closing time that is in the future.

    Raises:
        DomainError: ``minutes.closed_ahead`` on ``closed_at``.
    """
    minutes, now = require_writable(session, meeting), clock.local_now()
    hours = meeting.hours.with_actual_times(minutes.opened_at, minutes.closed_at, minutes.closed_on)
    if minutes.closed_at is not None and hours.ends_after(now):
        now_text = f"{now.date().isoformat()} kl. {format_time(now.time())}"
        raise DomainError("minutes.closed_ahead", field="closed_at", now=now_text)


def format_closing_sentence(meeting: Meeting, minutes: Minutes | MinutesFacts) -> str:
    """Return the minutes' sentence on the closing; empty while the meeting goes on."""
    if minutes.closed_at is None:
        return ""
    hours = meeting.hours.with_actual_times(minutes.opened_at, minutes.closed_at, minutes.closed_on)
    return closing_sentence(minutes.closed_at, hours.other_day)


def _write_closing(session: Session, meeting: Meeting, sentence: str) -> None:
    if rows := queries.list_paragraphs(session, meeting.id):
        closing = place_closing(rows, sentence)
        row = rows[closing.offset]
        if row.background != closing.background:
            row.background = closing.background
        if row.notes != closing.notes:
            row.notes = closing.notes


def _rewrite_closing(session: Session, meeting: Meeting, old_sentence: str, new_sentence: str) -> None:
    """Replace the closing sentence in every § that has it and is not frozen by itself."""
    for row in queries.list_paragraphs(session, meeting.id):
        for wording in list_closing_wordings(old_sentence):
            if wording in f"{row.background}\n{row.notes}" and not frozen_versions.has_immediate_version(
                session, row.id
            ):
                row.background = row.background.replace(wording, new_sentence)
                row.notes = row.notes.replace(wording, new_sentence)


@contextmanager
def rewriting_closing(session: Session, meeting: Meeting) -> Iterator[Minutes]:
    """Wrap a change of the meeting's days or times; then update the sentence on its closing."""
    minutes = require_writable(session, meeting)
    old_sentence = format_closing_sentence(meeting, minutes)
    yield minutes
    if old_sentence:
        _rewrite_closing(session, meeting, old_sentence, format_closing_sentence(meeting, minutes))


def set_times(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    opened_at: time | None,
    closed_at: time | None,
    place: str,
    closed_on: date | None = None,
) -> None:
    """Change when the meeting really began and ended, and where it was held.

    A closing time is stored only once the meeting has been closed; the sentence about it in the §
    is updated.

    Raises:
        DomainError: ``minutes.closed_before_opened`` on ``closed_at``; ``minutes.not_open``.
    """
    minutes = require_writable(session, meeting)
    before = (minutes.opened_at, minutes.closed_at, minutes.closed_on, minutes.place)
    closing_time, closing_day = minutes.closed_at, minutes.closed_on
    if closing_time is not None:
        closing_time = closed_at or closing_time
        closing_day = resolve_closing_day(session, meeting, opened_at or minutes.opened_at, closing_time, closed_on)
    after = (opened_at or minutes.opened_at, closing_time, closing_day, place.strip())
    if before == after:
        return
    old = map_time_and_place(session, [meeting])[meeting.id]
    with rewriting_closing(session, meeting):
        minutes.opened_at, minutes.closed_at, minutes.closed_on, minutes.place = after
    new = map_time_and_place(session, [meeting])[meeting.id]
    sentence = "ändrade sammanträdets tid eller plats i protokollet"
    if new.hours != old.hours:
        sentence += f": från {old.hours.text} till {new.hours.text}"
    replaced = [("Plats", old.place)] if new.place != old.place else []
    record_audit(session, actor, meeting, "set_times", sentence, replaced=replaced)


def end_at_adjournment(session: Session, meeting: Meeting, adjournment: Adjournment) -> None:
    """Let a closed meeting have ended when it was adjourned, without anybody declaring it closed."""
    minutes = require_writable(session, meeting)
    if sentence := format_closing_sentence(meeting, minutes):
        _rewrite_closing(session, meeting, sentence, "")
        minutes.closed_at = adjournment.starts_at
        minutes.closed_on = adjournment.starts_on if adjournment.starts_on != meeting.held_on else None
