"""The meeting itself: opened, adjourned, closed; who leads it, writes and attests (rule ATT)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from datetime import date, time
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.register.domain.rulings import MatterRuling, MatterStage, ruling_to_json
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db, secrecy
from app.kernel.text.swedish import format_time
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import Hours, ItemKind, MeetingEvent, StandingPart, agenda
from app.meetings.agenda.services.agenda import syncing_previous_minutes
from app.meetings.agenda.services.planning import advance_calendar_sequence
from app.meetings.minutes import queries
from app.meetings.minutes.domain import outcomes, sentences, sittings
from app.meetings.minutes.domain.closing import place_closing
from app.meetings.minutes.domain.drafts import draft_from_proposal
from app.meetings.minutes.domain.duties import changes_settled_duties
from app.meetings.minutes.domain.elections import read_elections
from app.meetings.minutes.domain.facts import NO_DELIBERATION, Break, MinutesFacts
from app.meetings.minutes.domain.terms import BOARD, Capacity, ChangeKind, Mode
from app.meetings.minutes.models import Adjournment, Attendance, DecisionClause, Minutes, Paragraph
from app.meetings.minutes.queries import frozen, writing
from app.meetings.minutes.services import sub_items
from app.meetings.minutes.services.access import (
    audit_roster_change,
    get_editable_paragraph,
    record_audit,
    require_writable,
)
from app.meetings.minutes.services.attendance import NON_MEMBER_CAPACITIES, prefill_from_replies, seat_in_own_vacancies
from app.meetings.minutes.services.decisions import list_typed_clauses, replace_typed_clauses
from app.meetings.minutes.services.leaving_out import note_items_taken_off
from app.meetings.minutes.services.rulings import find_matter

if TYPE_CHECKING:
    from app.meetings.agenda.models import AgendaItem, Meeting

_CAPACITIES = {
    Role.CHAIR: Capacity.CHAIR,
    Role.VICE_CHAIR: Capacity.VICE_CHAIR,
    Role.REGULAR: Capacity.REGULAR,
    Role.MEMBER: Capacity.REGULAR,
    Role.SUBSTITUTE: Capacity.SUBSTITUTE,
}
_CHAIRING_CAPACITIES = (Capacity.CHAIR, Capacity.VICE_CHAIR)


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
    _seat_coming_substitutes(session, meeting, roster)
    return minutes


def _seat_coming_substitutes(session: Session, meeting: Meeting, roster: Sequence[Attendance]) -> None:
    coming = {row.id for row in roster if row.capacity is Capacity.SUBSTITUTE and row.present and not row.replaces_id}
    if coming:
        seat_in_own_vacancies(session, meeting, coming)


def build_initial_roster(session: Session, meeting: Meeting) -> list[Attendance]:
    """Build the roster of members, office and guests, with replies and default duties."""
    rows_by_person: dict[int, Attendance] = {}
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    for seat in seats:
        rows_by_person.setdefault(seat.person_id, _build_member_attendance(seat))
    office_seats = seat_queries.list_office_seats(session, meeting.held_on)
    # The office's seats begin at set-up, which may be after a meeting that is recorded afterwards.
    for seat in office_seats or seat_queries.list_office_seats(session, clock.today()):
        rows_by_person.setdefault(seat.person_id, _build_official_attendance(seat))
    for person in writing.list_invited_guests(session, meeting.id):
        guest = Attendance(person_id=person.id, capacity=Capacity.GUEST, present=False)
        guest.title, guest.organisation = person.title, person.organisation
        rows_by_person.setdefault(person.id, guest)
    people = list(rows_by_person.values())
    for position, row in enumerate(people, start=1):
        row.meeting_id, row.position = meeting.id, position
    prefill_from_replies(people, agenda_queries.list_replies(session, meeting.id))
    _assign_default_duties(people)
    return people


def is_roster_untouched(session: Session, meeting: Meeting, facts: MinutesFacts) -> bool:
    """Return whether the roster is what the opening made it, and nothing refers to it."""

    def summarize(rows: Sequence[Attendance]) -> list[tuple[object, ...]]:
        names = ("person_id", "capacity", "present", "title", "organisation", "chairs", "takes_minutes", "attests")
        return [(*(getattr(row, name) or None for name in names), row.mode or Mode.IN_ROOM) for row in rows]

    if any(each.changes for each in facts.attendees) or any(
        p.deliberation != NO_DELIBERATION for p in facts.paragraphs
    ):
        return False
    rows = writing.list_attendances(session, meeting.id)
    is_plain = not any(row.replaces_id or row.mode_reason or row.signing_stand_in_id for row in rows)
    return is_plain and summarize(rows) == summarize(build_initial_roster(session, meeting))


def delete_roster(session: Session, meeting: Meeting) -> None:
    """Delete the meeting's attendance, which no act may refer to."""
    for change in writing.list_attendance_changes(session, meeting.id):
        session.delete(change)
    rows = writing.list_attendances(session, meeting.id)
    for row in rows:
        row.replaces_id = None
        row.signing_stand_in_id = None
        row.unsigned_because = None
    session.flush()
    for row in rows:
        session.expire(row)
        session.delete(row)
    session.flush()


def rebuild_roster(session: Session, meeting: Meeting) -> None:
    """Replace an untouched roster with the one that the seats of the meeting's day give."""
    delete_roster(session, meeting)
    roster = build_initial_roster(session, meeting)
    session.add_all(roster)
    session.flush()
    _seat_coming_substitutes(session, meeting, roster)


def _build_member_attendance(seat: seat_queries.SeatRow) -> Attendance:
    capacity = _CAPACITIES[seat.role]
    return Attendance(
        person_id=seat.person_id,
        capacity=capacity,
        member_organisation_id=seat.member_organisation_id,
        present=capacity is not Capacity.SUBSTITUTE,
    )


def seats_differ(seats: Sequence[seat_queries.SeatRow], facts: MinutesFacts) -> bool:
    """Return whether the roster's members differ from the seats of the meeting's day."""
    capacities_by_person = {seat.person_id: _CAPACITIES[seat.role] for seat in reversed(seats)} | _map_kept_capacities(
        seats, facts
    )
    return capacities_by_person != {
        p.person_id: p.capacity for p in facts.attendees if p.capacity not in NON_MEMBER_CAPACITIES
    }


def _map_kept_capacities(seats: Sequence[seat_queries.SeatRow], facts: MinutesFacts) -> dict[int, Capacity]:
    """Map the ledamöter to the roles that they came with, if this meeting's own election may have changed the seats."""
    signed_clauses = [
        clause for paragraph in facts.paragraphs if paragraph.immediate_version for clause in paragraph.clauses
    ]
    if not any(any(read_elections(clause)) for clause in signed_clauses):
        return {}
    regular_ids = {seat.person_id for seat in seats if _CAPACITIES[seat.role] is not Capacity.SUBSTITUTE}
    return {
        person.person_id: person.capacity
        for person in facts.attendees
        if person.seated and person.person_id in regular_ids
    }


def sync_roster_with_seats(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Update the roster to match seats that have changed since the opening (rule F11).

    A person who has gained a seat starts as absent; one who has lost it stays as a guest.

    Raises:
        DomainError: ``attendance.still_serves``; ``minutes.not_open``.
    """
    require_writable(session, meeting)
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    seated_by_person = {seat.person_id: _build_member_attendance(seat) for seat in reversed(seats)}
    for person_id, capacity in _map_kept_capacities(seats, queries.load_minutes(session, meeting.id)).items():
        seated_by_person[person_id].capacity = capacity
    rows = writing.list_attendances(session, meeting.id)
    substitutions = [(row.id, row.replaces_id) for row in rows]
    substitutions += [(c.attendance_id, c.replaces_id) for c in writing.list_attendance_changes(session, meeting.id)]
    substitution_ids = {
        attendance_id for substitute, regular in substitutions if regular for attendance_id in (substitute, regular)
    }
    for row in rows:
        fallback_capacity = row.capacity if row.capacity in NON_MEMBER_CAPACITIES else Capacity.GUEST
        expected = seated_by_person.pop(row.person_id, None) or Attendance(capacity=fallback_capacity)
        if expected.capacity is row.capacity:
            continue
        if row.id in substitution_ids or (expected.capacity in NON_MEMBER_CAPACITIES and (row.chairs or row.attests)):
            raise DomainError("attendance.still_serves", name=row.person.name)
        row.capacity, row.member_organisation_id = (expected.capacity, expected.member_organisation_id)
    next_position = max(row.position for row in rows) + 1
    for position, row in enumerate(reversed(seated_by_person.values()), start=next_position):
        row.meeting_id, row.position, row.present = meeting.id, position, False
        session.add(row)
    audit_roster_change(session, actor, meeting, "attendance", "rättade närvarolistan efter uppdragen")


def _build_official_attendance(seat: seat_queries.SeatRow) -> Attendance:
    return Attendance(
        person_id=seat.person_id,
        capacity=Capacity.OFFICIAL,
        title=seat.title or seat.role_word,
        present=seat.role is Role.DIRECTOR,
    )


def _assign_default_duties(people: Sequence[Attendance]) -> None:
    """Make the chair, or else the vice chair, lead, and the director take the minutes.

    One who has declined leads only when the other one has declined too.
    """
    for person in sorted((p for p in people if p.capacity in _CHAIRING_CAPACITIES), key=_chairing_priority)[:1]:
        person.chairs = True
    for person in [p for p in people if p.capacity is Capacity.OFFICIAL and p.present][:1]:
        person.takes_minutes = True


def _chairing_priority(person: Attendance) -> tuple[bool, int]:
    return not person.present, _CHAIRING_CAPACITIES.index(person.capacity)


def _build_initial_paragraphs(session: Session, meeting: Meeting) -> list[Paragraph]:
    """Make a § for each item, which its sub-items share. An item that is only a heading above other §§ gets none."""
    paragraphs: list[Paragraph] = []
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    summoned_clauses = {
        sent_item["id"]: sent_item["att"] for sent_item in (summons.data.get("arenden", ()) if summons else ())
    }
    secret = secrecy.map_grounds(session, "agenda_item")
    items = writing.list_agenda_items(session, meeting.id)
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
        background=sentences.OPENING if needs_opening_text else item.background,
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
    if writing.find_called_off(session, meeting.id) is None:  # else nobody declared it closed
        _write_closing(session, meeting, format_closing_sentence(meeting, minutes))
    session.flush()


def resolve_closing_day(
    session: Session, meeting: Meeting, opened_at: time | None, closed_at: time, closed_on: date | None
) -> date | None:
    """Validate the closing time, and return its date if that is not the meeting's day.

    Raises:
        DomainError: when it does not come after the opening, or after the last resumption.
    """
    for row in writing.list_day_adjournments(session, [meeting.id] if meeting.ends_on else [])[-1:]:
        resumes_on = db.require(row.resumes_on)
        try:
            return Hours.of(resumes_on, row.ends_at, closed_at, closed_on).last_day
        except DomainError as error:
            field = "closed_on" if error.field == "ends_on" else "closed_at"
            resumed = sittings.format_moment(resumes_on, row.ends_at)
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
    return sentences.closing_sentence(minutes.closed_at, hours.other_day)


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
        for wording in sentences.list_closing_wordings(old_sentence):
            if wording in f"{row.background}\n{row.notes}" and not frozen.has_immediate_version(session, row.id):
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
    with rewriting_closing(session, meeting):
        minutes.opened_at, minutes.closed_at, minutes.closed_on, minutes.place = after
    sentence = "ändrade sammanträdets tid eller plats i protokollet"
    record_audit(session, actor, meeting, "set_times", sentence)


def adjourn(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, starts_at: time, ends_at: time
) -> Adjournment:
    """Record at a § that the meeting was adjourned from one time to another.

    Raises:
        DomainError: ``break.backwards``, ``break.before_opening``, ``break.after_closing`` or
            ``break.overlaps`` on the field that is wrong; ``minutes.not_open``.
    """
    minutes = require_writable(session, meeting)
    paragraph = get_editable_paragraph(session, meeting, paragraph_id)
    adjournment = Adjournment(meeting_id=meeting.id, paragraph_id=paragraph.id, starts_at=starts_at, ends_at=ends_at)
    _validate_adjournment(session, meeting, minutes, adjournment)
    session.add(adjournment)
    record_audit(session, actor, paragraph, "adjourned", f"antecknade ajourneringen {_format_adjournment(adjournment)}")
    return adjournment


def _validate_adjournment(session: Session, meeting: Meeting, minutes: Minutes, adjournment: Adjournment) -> None:
    existing = writing.list_adjournments(session, minutes.meeting_id)
    error_code = outcomes.check_break(
        meeting.hours.with_actual_times(minutes.opened_at, minutes.closed_at, minutes.closed_on),
        _to_break(adjournment),
        ended=minutes.closed_at is not None,
        others=[_to_break(other) for other in existing],
    )
    if error_code:
        raise DomainError(
            error_code,
            field="starts_at" if error_code in {"break.before_opening", "break.overlaps"} else "ends_at",
            opened=format_time(minutes.opened_at) if minutes.opened_at else "",
            closed=format_time(minutes.closed_at) if minutes.closed_at else "",
        )


def _to_break(row: Adjournment) -> Break:
    return Break(0, 0, row.starts_at, row.ends_at)


def _format_adjournment(row: Adjournment) -> str:
    return outcomes.format_break(_to_break(row))


def remove_adjournment(session: Session, *, actor: Actor | None, meeting: Meeting, adjournment_id: int) -> None:
    """Take an adjournment out of the minutes.

    Raises:
        NotFound: when it is another meeting's.
        DomainError: ``minutes.not_open``.
    """
    require_writable(session, meeting)
    adjournment = session.get(Adjournment, adjournment_id)
    if adjournment is None or adjournment.meeting_id != meeting.id:
        raise NotFound
    paragraph = get_editable_paragraph(session, meeting, adjournment.paragraph_id)
    delete_adjournment(session, meeting, adjournment)
    if adjournment.resumes_on:
        sentence = f"tog bort ajourneringen till {sittings.format_moment(adjournment.resumes_on, adjournment.ends_at)}"
        audit_roster_change(session, actor, meeting, "day_break_removed", sentence)
    else:
        sentence = f"tog bort ajourneringen {_format_adjournment(adjournment)}"
        record_audit(session, actor, paragraph, "break_removed", sentence)


def delete_adjournment(session: Session, meeting: Meeting, adjournment: Adjournment) -> None:
    """Delete an adjournment. If it was to another day, the meeting gets back the last day that it had."""
    session.delete(adjournment)
    session.flush()
    if adjournment.resumes_on:
        follow_adjournments(session, None, meeting, adjournment.planned_ends_on)


def follow_adjournments(session: Session, actor: Actor | None, meeting: Meeting, planned_ends_on: date | None) -> None:
    """Give the meeting the day and time of its last resumption, or without one the last day that it had."""
    rows = writing.list_day_adjournments(session, [meeting.id])
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        meeting.ends_on = rows[-1].resumes_on if rows else planned_ends_on
        meeting.resumes_at = rows[-1].ends_at if rows else None
        advance_calendar_sequence(session, meeting)


def end_at_adjournment(session: Session, meeting: Meeting, adjournment: Adjournment) -> None:
    """Let a closed meeting have ended when it was adjourned, without anybody declaring it closed."""
    minutes = require_writable(session, meeting)
    if sentence := format_closing_sentence(meeting, minutes):
        _rewrite_closing(session, meeting, sentence, "")
        minutes.closed_at = adjournment.starts_at
        minutes.closed_on = adjournment.starts_on if adjournment.starts_on != meeting.held_on else None


(_PROPOSED,) = agenda.default_proposal(StandingPart.ATTESTERS, "")


def set_duties(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    chair_id: int | None,
    secretary_id: int | None,
    attester_ids: Iterable[int] = (),
    attestation_place: str = "",
    attestation_on: date | None = None,
    attestation_time: time | None = None,
    is_slip: bool = False,
) -> None:
    """Set the chair, the secretary and the attesters, by the ids of their roster rows.

    The § where the attesters are elected names them, unless somebody has written another decision
    there. Once they are settled, the lock warns of a change unless ``is_slip`` says that the record was wrong.

    Raises:
        DomainError: on ``chair``, ``secretary`` or ``attesters`` (rule ATT: nobody signs twice).
    """
    minutes = require_writable(session, meeting)
    rows = {row.id: row for row in writing.list_attendances(session, meeting.id)}
    attesters = [rows[attendance_id] for attendance_id in dict.fromkeys(attester_ids) if attendance_id in rows]
    chair, secretary = rows.get(chair_id or 0), rows.get(secretary_id or 0)
    _check_duties(chair, secretary, attesters)
    if attestation_on is not None and attestation_on < meeting.held_on:
        raise DomainError("minutes.attested_before", field="attestation_on")
    is_rewritten = changes_settled_duties(
        queries.load_minutes(session, meeting.id),
        chair_id=chair_id,
        secretary_id=secretary_id,
        attester_ids=[row.id for row in attesters],
    )
    minutes.has_unexplained_duties = not is_slip and (is_rewritten or minutes.has_unexplained_duties)
    old_wording = _AttesterWording.of(minutes, [row for row in rows.values() if row.attests])
    for row in rows.values():
        row.chairs, row.takes_minutes = row is chair, row is secretary
        row.attests = row in attesters
    minutes.attestation_place = attestation_place.strip()
    minutes.attestation_on, minutes.attestation_time = attestation_on, attestation_time
    if attesters:
        _write_attesters(session, meeting, old_wording, _AttesterWording.of(minutes, attesters))
    sentence = "angav ordförande, sekreterare och justerare"
    if is_slip:
        sentence += ", som rättelse av en felskrivning"
    audit_roster_change(session, actor, meeting, "duties", sentence)


def _check_duties(chair: Attendance | None, secretary: Attendance | None, attesters: Sequence[Attendance]) -> None:
    """Refuse a non-member chair or attester, and an attester absent or with another duty."""
    if chair is not None and chair.capacity not in BOARD:
        raise DomainError("minutes.only_board_attests", field="chair")
    for row in attesters:
        if row.capacity not in BOARD:
            raise DomainError("minutes.only_board_attests", field="attesters")
        if row is chair:
            raise DomainError("minutes.chair_attests", field="attesters", name=row.person.name)
        if row is secretary:
            raise DomainError("minutes.secretary_attests", field="attesters", name=row.person.name)
        if not row.present and not _comes_later(row):
            raise DomainError("minutes.attester_absent", field="attesters", name=row.person.name)


def _comes_later(row: Attendance) -> bool:
    """Return whether a person has an exception that makes them present at some §."""
    return any(c.kind in {ChangeKind.ARRIVED, ChangeKind.PRESENT} for c in row.changes)


class _AttesterWording(NamedTuple):
    """The wording of the § where attesters are elected: who, and when they attest."""

    clause: str
    background: str

    @classmethod
    def of(cls, minutes: Minutes, attesters: Sequence[Attendance]) -> _AttesterWording:
        """Return the words for these people, and for the time and place of the minutes."""
        names = [row.person.name for row in attesters]
        return cls(
            sentences.attesters_clause(names) if names else _PROPOSED,
            sentences.attestation_sentence(minutes.attestation_place, minutes.attestation_on, minutes.attestation_time),
        )


def _write_attesters(
    session: Session, meeting: Meeting, old_wording: _AttesterWording, new_wording: _AttesterWording
) -> None:
    """Update the attesters' § where it still has the proposed or earlier generated wording."""
    for row in queries.list_paragraphs(session, meeting.id):
        if row.standing is not StandingPart.ATTESTERS:
            continue
        clauses = list_typed_clauses(session, row)
        generated_clauses = {_PROPOSED, old_wording.clause}
        new_clauses = [new_wording.clause if text in generated_clauses else text for text in clauses]
        is_generated = row.from_proposal or generated_clauses.intersection(clauses)
        if is_generated and not frozen.has_immediate_version(session, row.id):
            new_clauses = new_clauses if new_wording.clause in new_clauses else [new_wording.clause]
            if clauses != new_clauses:
                replace_typed_clauses(session, row, new_clauses)
            proposed_background = row.agenda_item.background if row.agenda_item and row.from_proposal else ""
            if row.background in {"", proposed_background}:
                row.background = new_wording.background
            elif old_wording.background:  # what somebody has written around it stays
                row.background = row.background.replace(old_wording.background, new_wording.background)
