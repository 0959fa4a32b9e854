"""The meeting itself: opened, adjourned, closed; who leads it, writes and attests (rule ATT)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, time
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.register.domain.rulings import MatterRuling, MatterStage, ruling_to_json
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.text.swedish import format_time
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import Hours, ItemKind, MeetingEvent, StandingPart, agenda
from app.meetings.minutes import queries
from app.meetings.minutes.domain import outcomes, sentences
from app.meetings.minutes.domain.drafts import draft_from_proposal
from app.meetings.minutes.domain.facts import Break, MinutesFacts
from app.meetings.minutes.domain.terms import BOARD, Capacity, ChangeKind
from app.meetings.minutes.models import Adjournment, Attendance, DecisionClause, Minutes, Paragraph
from app.meetings.minutes.queries import frozen, writing
from app.meetings.minutes.services.access import note, note_roster, open_paragraph, writable
from app.meetings.minutes.services.attendance import OUTSIDE, begin_from_replies
from app.meetings.minutes.services.decisions import list_typed, rewrite_typed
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
_LEADS = (Capacity.CHAIR, Capacity.VICE_CHAIR)


def open_meeting(
    session: Session, *, actor: Actor | None, meeting: Meeting, opened_at: time | None = None
) -> Minutes:
    """Open the meeting: its roster from the seats of the day, its §§ from the agenda.

    Regulars are present until marked otherwise, substitutes the other way round, and both as they
    have answered the summons (rule SUB); the director takes the minutes and the chair leads
    (rule F11: only seats valid on the day).

    Raises:
        DomainError: ``transition.not_allowed`` unless the summons has been sent.
    """
    agenda_services.step(
        session,
        actor=actor,
        meeting=meeting,
        event=MeetingEvent.OPEN,
        sentence=f"öppnade sammanträdet {meeting.day.text}",
    )
    return begin_minutes(session, meeting, opened_at)


def begin_minutes(session: Session, meeting: Meeting, opened_at: time | None) -> Minutes:
    minutes = Minutes(meeting_id=meeting.id, opened_at=opened_at or meeting.starts_at)
    session.add(minutes)
    session.add_all(_roster(session, meeting))
    session.add_all(_paragraphs(session, meeting))
    session.flush()
    return minutes


def _roster(session: Session, meeting: Meeting) -> list[Attendance]:
    """Return the body's seats, the office and the invited, each person once."""
    found: dict[int, Attendance] = {}
    seats = organisation_queries.list_seats_on(
        session, body_id=meeting.body_id, day=meeting.held_on
    )
    for seat in seats:
        found.setdefault(seat.person_id, _seated(seat))
    office = organisation_queries.list_office_seats(session, meeting.held_on)
    # The office's seats begin at set-up, which may be after a meeting that is recorded afterwards.
    for seat in office or organisation_queries.list_office_seats(session, clock.today()):
        found.setdefault(seat.person_id, _official(seat))
    for person in writing.invited_guests(session, meeting.id):
        guest = Attendance(person_id=person.id, capacity=Capacity.GUEST, present=False)
        guest.title, guest.organisation = person.title, person.organisation
        found.setdefault(person.id, guest)
    people = list(found.values())
    for position, row in enumerate(people, start=1):
        row.meeting_id, row.position = meeting.id, position
    begin_from_replies(people, agenda_queries.replies(session, meeting.id))
    _give_duties(people)
    return people


def _seated(seat: organisation_queries.SeatRow) -> Attendance:
    capacity = _CAPACITIES[seat.role]
    return Attendance(
        person_id=seat.person_id,
        capacity=capacity,
        member_organisation_id=seat.member_organisation_id,
        present=capacity is not Capacity.SUBSTITUTE,
    )


def seats_differ(seats: Sequence[organisation_queries.SeatRow], facts: MinutesFacts) -> bool:
    """Return whether the roster's members differ from the seats of the meeting's day."""
    given = {seat.person_id: _CAPACITIES[seat.role] for seat in reversed(seats)}
    return given != {p.person_id: p.capacity for p in facts.attendees if p.capacity not in OUTSIDE}


def follow_seats(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Update the roster to match seats that have changed since the opening (rule F11).

    A person who has gained a seat starts as absent; one who has lost it stays as a guest.

    Raises:
        DomainError: ``attendance.still_serves``; ``minutes.not_open``.
    """
    writable(session, meeting)
    seats = organisation_queries.list_seats_on(
        session, body_id=meeting.body_id, day=meeting.held_on
    )
    wanted = {seat.person_id: _seated(seat) for seat in reversed(seats)}
    rows = writing.attendances_of(session, meeting.id)
    served = [(row.id, row.replaces_id) for row in rows]
    served += [(c.attendance_id, c.replaces_id) for c in writing.changes_of(session, meeting.id)]
    tied = {key for substitute, regular in served if regular for key in (substitute, regular)}
    for row in rows:
        outside = row.capacity if row.capacity in OUTSIDE else Capacity.GUEST
        now = wanted.pop(row.person_id, None) or Attendance(capacity=outside)
        if now.capacity is row.capacity:
            continue
        if row.id in tied or (now.capacity in OUTSIDE and (row.chairs or row.attests)):
            raise DomainError("attendance.still_serves", name=row.person.name)
        row.capacity, row.member_organisation_id = now.capacity, now.member_organisation_id
    after = max(row.position for row in rows) + 1
    for position, row in enumerate(reversed(wanted.values()), start=after):
        row.meeting_id, row.position, row.present = meeting.id, position, False
        session.add(row)
    note_roster(session, actor, meeting, "attendance", "rättade närvarolistan efter uppdragen")


def _official(seat: organisation_queries.SeatRow) -> Attendance:
    return Attendance(
        person_id=seat.person_id,
        capacity=Capacity.OFFICIAL,
        title=seat.title or seat.role_word,
        present=seat.role is Role.DIRECTOR,
    )


def _give_duties(people: Sequence[Attendance]) -> None:
    """Make the chair, or else the vice chair, lead, and the director take the minutes.

    One who has declined leads only when the other one has declined too.
    """
    for person in sorted((p for p in people if p.capacity in _LEADS), key=_rank)[:1]:
        person.chairs = True
    for person in [p for p in people if p.capacity is Capacity.OFFICIAL and p.present][:1]:
        person.takes_minutes = True


def _rank(person: Attendance) -> tuple[bool, int]:
    return not person.present, _LEADS.index(person.capacity)


def _paragraphs(session: Session, meeting: Meeting) -> list[Paragraph]:
    """Make the §§: one for each item; information under another item becomes part of its text."""
    made: list[Paragraph] = []
    summons = agenda_queries.last_document(session, meeting.id)
    summoned = {
        sent["id"]: sent["att"] for sent in (summons.data.get("arenden", ()) if summons else ())
    }
    for item in writing.agenda(session, meeting.id):
        _link_proposal(session, meeting, item)
        if made and _belongs_above(item):
            above = made[-1]
            heading = {"mellanrubrik": item.heading}
            above.background = above.background.append(heading, *item.background.blocks)
        else:
            made.append(_paragraph(item, len(made) + 1, summoned.get(item.id)))
    return made


def _link_proposal(session: Session, meeting: Meeting, item: AgendaItem) -> None:
    """Give an item from an earlier release the proposed ruling that it holds word for word."""
    if item.ruling or item.kind is not ItemKind.DECISION or not item.clauses:
        return
    matter = find_matter(session, meeting.body_id, item.case_id)
    if matter and matter.stage is MatterStage.ON_AGENDA:
        item.ruling = ruling_to_json(matter.find_worded_ruling([c.text for c in item.clauses]))


def _belongs_above(item: AgendaItem) -> bool:
    return item.subordinate and item.kind is ItemKind.INFORMATION and not item.clauses


def _paragraph(item: AgendaItem, position: int, summoned: list[str] | None) -> Paragraph:
    proposal, ruling = [clause.text for clause in item.clauses], MatterRuling.from_json(item.ruling)
    is_changed = summoned != proposal and item.standing is StandingPart.NONE
    opening = item.standing is StandingPart.OPENING and not item.background
    return Paragraph(
        meeting_id=item.meeting_id,
        agenda_item_id=item.id,
        position=position,
        kind=item.kind,
        standing=item.standing,
        heading=item.heading,
        case_id=item.case_id,
        background=sentences.OPENING if opening else item.background,
        from_proposal=True,
        draft=draft_from_proposal(proposal, ruling).to_json() if ruling else None,
        ruling=item.ruling,
        summoned_proposal=summoned if is_changed else None,
        clauses=[
            DecisionClause(position=number, text=clause.text)
            for number, clause in enumerate(item.clauses, start=1)
        ],
    )


def close_meeting(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    closed_at: time,
    closed_on: date | None = None,
) -> None:
    """Close the meeting and write the time in the last §; editing goes on until freezing.

    ``closed_on`` is the day, of a meeting that is held for several.

    Raises:
        DomainError: ``minutes.closed_before_opened`` on ``closed_at``; ``minutes.not_open``.
    """
    minutes = writable(session, meeting)
    ended = check_closing(meeting, minutes.opened_at, closed_at, closed_on)
    agenda_services.step(
        session,
        actor=actor,
        meeting=meeting,
        event=MeetingEvent.CLOSE,
        sentence=f"avslutade sammanträdet kl. {format_time(closed_at)}",
    )
    minutes.closed_at, minutes.closed_on = closed_at, ended
    _write_closing(session, meeting, _closing(meeting, minutes))
    session.flush()


def check_closing(
    meeting: Meeting, opened_at: time | None, closed_at: time, closed_on: date | None
) -> date | None:
    """Validate the closing time, and return its date if that is not the meeting's day.

    Raises:
        DomainError: when it does not come after the opening.
    """
    if opened_at is None:
        return closed_on
    try:
        return Hours.of(meeting.held_on, opened_at, closed_at, closed_on).ends_on
    except DomainError as error:
        field = "closed_on" if error.field == "ends_on" else "closed_at"
        opened = format_time(opened_at)
        raise DomainError("minutes.closed_before_opened", field=field, opened=opened) from None


def refuse_ahead(session: Session, *, meeting: Meeting) -> None:
    """Refuse a closing time that is in the future.

    Raises:
        DomainError: ``minutes.closed_ahead`` on ``closed_at``.
    """
    minutes, now = writable(session, meeting), clock.local_now()
    hours = meeting.hours.as_it_was(minutes.opened_at, minutes.closed_at, minutes.closed_on)
    if minutes.closed_at is not None and hours.ahead(now):
        at = f"{now.date().isoformat()} kl. {format_time(now.time())}"
        raise DomainError("minutes.closed_ahead", field="closed_at", now=at)


def _closing(meeting: Meeting, minutes: Minutes) -> str:
    """Return the minutes' sentence on the closing; empty while the meeting goes on."""
    if minutes.closed_at is None:
        return ""
    hours = meeting.hours.as_it_was(minutes.opened_at, minutes.closed_at, minutes.closed_on)
    return sentences.closing_sentence(minutes.closed_at, hours.other_day)


def _write_closing(session: Session, meeting: Meeting, sentence: str) -> None:
    paragraphs = queries.paragraphs_of(session, meeting.id)
    last = next((p for p in paragraphs if p.standing is StandingPart.CLOSING), None)
    if last is not None and not last.background:
        last.background = sentence
    elif paragraphs:
        paragraphs[-1].notes = paragraphs[-1].notes.append({"stycke": sentence})


def _rewrite_closing(session: Session, meeting: Meeting, told: str, now: str) -> None:
    for row in queries.paragraphs_of(session, meeting.id):
        if told in f"{row.background}\n{row.notes}" and not frozen.has_immediate_version(
            session, row.id
        ):
            row.background = row.background.replace(told, now)
            row.notes = row.notes.replace(told, now)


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
    minutes = writable(session, meeting)
    before = (minutes.opened_at, minutes.closed_at, minutes.closed_on, minutes.place)
    ended, day = minutes.closed_at, minutes.closed_on
    if ended is not None:
        ended = closed_at or ended
        day = check_closing(meeting, opened_at or minutes.opened_at, ended, closed_on)
    after = (opened_at or minutes.opened_at, ended, day, place.strip())
    if before == after:
        return
    told = _closing(meeting, minutes)
    minutes.opened_at, minutes.closed_at, minutes.closed_on, minutes.place = after
    if told:
        _rewrite_closing(session, meeting, told, _closing(meeting, minutes))
    sentence = "ändrade sammanträdets tid eller plats i protokollet"
    note(session, actor, meeting, "set_times", sentence)


def adjourn(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    starts_at: time,
    ends_at: time,
) -> Adjournment:
    """Record at a § that the meeting was adjourned from one time to another.

    Raises:
        DomainError: ``break.backwards``, ``break.before_opening``, ``break.after_closing`` or
            ``break.overlaps`` on the field that is wrong; ``minutes.not_open``.
    """
    minutes = writable(session, meeting)
    paragraph = open_paragraph(session, meeting, paragraph_id)
    made = Adjournment(
        meeting_id=meeting.id, paragraph_id=paragraph.id, starts_at=starts_at, ends_at=ends_at
    )
    _check(session, meeting, minutes, made)
    session.add(made)
    note(session, actor, paragraph, "adjourned", f"antecknade ajourneringen {_words(made)}")
    return made


def _check(session: Session, meeting: Meeting, minutes: Minutes, made: Adjournment) -> None:
    present = writing.adjournments(session, minutes.meeting_id)
    fault = outcomes.break_fault(
        meeting.hours.as_it_was(minutes.opened_at, minutes.closed_at, minutes.closed_on),
        _break(made),
        ended=minutes.closed_at is not None,
        others=[_break(one) for one in present],
    )
    if fault:
        raise DomainError(
            fault,
            field="starts_at" if fault in {"break.before_opening", "break.overlaps"} else "ends_at",
            opened=format_time(minutes.opened_at) if minutes.opened_at else "",
            closed=format_time(minutes.closed_at) if minutes.closed_at else "",
        )


def _break(row: Adjournment) -> Break:
    return Break(0, 0, row.starts_at, row.ends_at)


def _words(row: Adjournment) -> str:
    return outcomes.break_words(_break(row))


def remove_adjournment(
    session: Session, *, actor: Actor | None, meeting: Meeting, adjournment_id: int
) -> None:
    """Take an adjournment out of the minutes.

    Raises:
        NotFound: when it is another meeting's.
        DomainError: ``minutes.not_open``.
    """
    writable(session, meeting)
    found = session.get(Adjournment, adjournment_id)
    if found is None or found.meeting_id != meeting.id:
        raise NotFound
    paragraph = open_paragraph(session, meeting, found.paragraph_id)
    session.delete(found)
    note(session, actor, paragraph, "break_removed", f"tog bort ajourneringen {_words(found)}")


(_PROPOSED,) = agenda.usual_proposal(StandingPart.ATTESTERS, "")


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
) -> None:
    """Set the chair, the secretary and the attesters, by the ids of their roster rows.

    The § where the attesters are elected names them, unless somebody has written another decision
    there.

    Raises:
        DomainError: on ``chair``, ``secretary`` or ``attesters`` (rule ATT: nobody signs twice).
    """
    minutes = writable(session, meeting)
    rows = {row.id: row for row in writing.attendances_of(session, meeting.id)}
    attesters = [rows[key] for key in dict.fromkeys(attester_ids) if key in rows]
    chair, secretary = rows.get(chair_id or 0), rows.get(secretary_id or 0)
    _check_duties(chair, secretary, attesters)
    if attestation_on is not None and attestation_on < meeting.held_on:
        raise DomainError("minutes.attested_before", field="attestation_on")
    told = _Attesting.of(minutes, [row for row in rows.values() if row.attests])
    for row in rows.values():
        row.chairs, row.takes_minutes = row is chair, row is secretary
        row.attests = row in attesters
    minutes.attestation_place = attestation_place.strip()
    minutes.attestation_on, minutes.attestation_time = attestation_on, attestation_time
    if attesters:
        _write_attesters(session, meeting, told, _Attesting.of(minutes, attesters))
    sentence = "angav ordförande, sekreterare och justerare"
    note_roster(session, actor, meeting, "duties", sentence)


def _check_duties(
    chair: Attendance | None, secretary: Attendance | None, attesters: Sequence[Attendance]
) -> None:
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
    return any(c.kind in {ChangeKind.ARRIVED, ChangeKind.PRESENT} for c in row.changes)


class _Attesting(NamedTuple):
    """The wording of the § where attesters are elected: who, and when they attest."""

    clause: str
    background: str

    @classmethod
    def of(cls, minutes: Minutes, attesters: Sequence[Attendance]) -> _Attesting:
        """Return the words for these people, and for the time and place of the minutes."""
        names = [row.person.name for row in attesters]
        return cls(
            sentences.attesters_clause(names) if names else _PROPOSED,
            sentences.attestation_sentence(
                minutes.attestation_place, minutes.attestation_on, minutes.attestation_time
            ),
        )


def _write_attesters(session: Session, meeting: Meeting, told: _Attesting, now: _Attesting) -> None:
    """Update the attesters' § where it still has the proposed or earlier generated wording."""
    for row in queries.paragraphs_of(session, meeting.id):
        if row.standing is not StandingPart.ATTESTERS:
            continue
        clauses = list_typed(session, row)
        words = {_PROPOSED, told.clause}
        wanted = [now.clause if text in words else text for text in clauses]
        own = row.from_proposal or words.intersection(clauses)
        if own and not frozen.has_immediate_version(session, row.id):
            wanted = wanted if now.clause in wanted else [now.clause]
            if clauses != wanted:
                rewrite_typed(session, row, wanted)
            proposed = row.agenda_item.background if row.agenda_item and row.from_proposal else ""
            if row.background in {"", proposed}:
                row.background = now.background
            elif told.background:  # what somebody has written around it stays
                row.background = row.background.replace(told.background, now.background)
