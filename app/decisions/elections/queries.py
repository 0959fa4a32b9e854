"""Finds the elections of chair and vice chair in the board's signed minutes.

One query fetches every signed att-sats that mentions "ordförande", and rättelser are applied to its text. If the clause
was generated from a stored ``OfficeElection`` and is unchanged, that row says who was elected. Otherwise the names and
days are parsed from the text, and the staff must confirm them.

The staff answer each election by entering it among the board's seats or declining it. ``is_entered`` is then True or
False, and None until then. An answer belongs to one wording of the clause, so a rättelse asks again.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import groupby
from typing import NamedTuple

from sqlalchemy import exists, or_, select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import REGULAR_SEATS, BodyKind
from app.association.organisation.domain.charter import MAX_TERM_YEARS, compute_term
from app.association.organisation.domain.offices import Office
from app.association.organisation.models import Body
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.seats import SeatRow
from app.decisions.elections import domain
from app.decisions.elections.domain import Election
from app.decisions.elections.models import ElectionAnswer
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text.swedish import mentions_name
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.models import Meeting
from app.meetings.corrections.models import Correction, CorrectionProposal
from app.meetings.minutes.domain.decision.chair_election import digest_clause, read_elections
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import Attendance, DecisionClause, OfficeElection, Paragraph
from app.meetings.minutes.queries import is_attested_immediately

_LONGEST_TERM = timedelta(days=366 * MAX_TERM_YEARS)


class _Row(NamedTuple):
    """A row of ``_select_clauses``. The joins repeat each clause for every rättelse, stored election and answer."""

    paragraph_id: int
    meeting_id: int
    day: date  # identifies the meeting in URLs
    held_on: date
    ends_on: date | None  # set if the meeting spans several days
    position: int
    text: str
    is_being_corrected: bool
    # A rättelse, which replaces the words ``was`` with ``should_be``:
    correction_number: int | None
    was: str
    should_be: str
    # A stored ``OfficeElection``, with the digest of the clause that was generated from it:
    clause_digest: str | None
    person_id: int
    office: Office
    first_day: date | None
    last_day: date | None
    has_worded_term: bool
    # The staff's answer:
    key: str | None
    is_entered: bool


class _Elected(NamedTuple):
    person_id: int | None
    office: Office
    first_day: date | None
    last_day: date | None


@dataclass(frozen=True, slots=True)
class BoardElections:
    """The elections that are current or answered, oldest first, and all seats of the board."""

    elections: Sequence[Election] = ()
    seats: Sequence[SeatRow] = ()

    def find(self, slug: str) -> Election | None:
        return next((election for election in self.elections if election.slug == slug), None)

    def is_open(self, election: Election) -> bool:
        return election.is_entered is None and not domain.is_in_register(election, self.seats)


def load_elections(session: Session) -> BoardElections:
    today = clock.today()
    rows = db.fetch_all(session, _Row, _select_clauses(since=today - _LONGEST_TERM))
    paragraphs = [list(group) for _, group in groupby(rows, key=lambda row: row.paragraph_id)]
    clauses = (clause for group in paragraphs for clause in _list_corrected_clauses(group))
    if not any(any(read_elections(clause)) for clause in clauses):  # no election, so spare the other queries
        return BoardElections()
    seats = seat_queries.list_body_seats(session, body_id=organisation.get_board(session).id)
    charter = settings_queries.get_charter(session)
    elections = [election for group in paragraphs for election in _read_paragraph(group, seats)]
    shown = [
        election
        for election in elections
        if election.is_entered is not None
        or domain.is_current(
            election, elections, seats, today=today, term_end=compute_term(election.first_day, charter).last_day
        )
    ]
    return BoardElections(shown, seats)


def _list_corrected_clauses(rows: Sequence[_Row]) -> list[str]:
    """Return one §'s clauses, with its rättelser applied in order."""
    text_by_position = {row.position: row.text for row in rows}
    clauses = [" ".join(text.split()) for text in text_by_position.values()]
    corrections = {(row.correction_number, row.was, row.should_be) for row in rows if row.correction_number}
    for _, was, should_be in sorted(corrections):
        # Clauses are stored without their leading "att", but a rättelse may quote it.
        clauses = [f"att {clause}".replace(was, should_be).removeprefix("att ") for clause in clauses]
    return clauses


def _read_paragraph(rows: Sequence[_Row], seats: Sequence[SeatRow]) -> list[Election]:
    answers = {row.key: row.is_entered for row in rows if row.key}
    elections = [election for clause in _list_corrected_clauses(rows) for election in _read_clause(clause, rows, seats)]
    keys = {election.key for election in elections}
    # An entered answer whose key no election has any longer belongs to a wording that a rättelse has replaced.
    is_reworded = any(is_entered and key not in keys for key, is_entered in answers.items())
    return [
        replace(election, is_entered=answers.get(election.key), follows_entered_wording=is_reworded)
        for election in elections
    ]


def _read_clause(clause: str, rows: Sequence[_Row], seats: Sequence[SeatRow]) -> Iterator[Election]:
    source = rows[0]
    digest = digest_clause(clause)
    stored = next((row for row in rows if row.clause_digest == digest), None)
    names = {seat.person_id: seat.name for seat in seats}
    if stored:
        elected = [_Elected(stored.person_id, stored.office, stored.first_day, stored.last_day)]
    else:
        elected = list(_parse_elected(clause, seats))
    for number, (person_id, office, first_day, last_day) in enumerate(elected):
        yield Election(
            paragraph_id=source.paragraph_id,
            key=f"{digest}-{number}",
            meeting_id=source.meeting_id,
            day=source.day,
            held_on=source.held_on,
            clause=clause,
            office=office,
            person_id=person_id,
            name=names.get(person_id or 0, ""),
            first_day=first_day or source.held_on,
            last_day=last_day,
            is_certain=stored is not None and _is_first_day_known(stored),
            is_being_corrected=source.is_being_corrected,
            is_entered=None,
            follows_entered_wording=False,
        )


def _parse_elected(clause: str, seats: Sequence[SeatRow]) -> Iterator[_Elected]:
    for reading in read_elections(clause):
        named = (seat for seat in seats if seat.role in REGULAR_SEATS and mentions_name(reading.names, seat.name))
        person_ids: Sequence[int | None] = sorted({seat.person_id for seat in named})
        for person_id in person_ids or [None]:  # None: the clause names no known ledamot
            yield _Elected(person_id, reading.office, reading.first_day, reading.last_day)


def _is_first_day_known(stored: _Row) -> bool:
    """Without a stored day, the meeting's day applies, unless the period is only in words or the meeting spans days."""
    return stored.first_day is not None or not (stored.has_worded_term or stored.ends_on)


@prepared
def _select_clauses(*, since: date) -> Statement:
    """Select everything in one statement, since Översikt runs it on every visit."""
    # A rättelse with ``first_page`` corrects attendance, place or time, and so changes no clause.
    is_open = CorrectionProposal.closed_at.is_(None) & CorrectionProposal.first_page.is_(None)
    has_open_proposal = exists().where(CorrectionProposal.paragraph_id == Paragraph.id, is_open)
    return (
        select(
            Paragraph.id.label("paragraph_id"),
            Paragraph.meeting_id,
            Meeting.day,
            Meeting.held_on,
            Meeting.ends_on,
            DecisionClause.position,
            DecisionClause.text,
            has_open_proposal.label("is_being_corrected"),
            Correction.number.label("correction_number"),
            Correction.was,
            Correction.should_be,
            OfficeElection.clause_digest,
            Attendance.person_id,
            OfficeElection.office,
            OfficeElection.first_day,
            OfficeElection.last_day,
            OfficeElection.has_worded_term,
            ElectionAnswer.key,
            ElectionAnswer.is_entered,
        )
        .select_from(Meeting)
        .join(Body, Body.id == Meeting.body_id)
        .join(Paragraph, Paragraph.meeting_id == Meeting.id)
        .outerjoin(Correction, (Correction.paragraph_id == Paragraph.id) & Correction.first_page.is_(None))
        .join(DecisionClause, DecisionClause.paragraph_id == Paragraph.id)
        .outerjoin(OfficeElection, OfficeElection.paragraph_id == Paragraph.id)
        .outerjoin(Attendance, Attendance.id == OfficeElection.attendance_id)
        .outerjoin(ElectionAnswer, ElectionAnswer.paragraph_id == Paragraph.id)
        .where(Body.kind == BodyKind.BOARD, Meeting.held_on >= since, Paragraph.standing == StandingPart.NONE)
        .where(or_(Meeting.state.in_(sorted(ATTESTED)), is_attested_immediately()))
        # Without its first letter, the word matches in either case.
        .where(or_(DecisionClause.text.contains("rdförande"), Correction.should_be.contains("rdförande")))
        .order_by(Meeting.held_on, Meeting.id, Paragraph.position, DecisionClause.position)
    )
