"""Invariant I20: what was decided had a quorum, vacant seats counted. Read-only."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.organisation.domain.board_size import BoardSize
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.decisions.matters.queries import evidence
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.minutes.domain import unseated
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.wall import needs_quorum

INVARIANT = "I20"
ONLY_PROPOSED = " Antalet platser är ett antagande utifrån uppdragen, och är inte bekräftat för den dagen."


def describe_missing_quorum(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, seats: Sequence[seat_queries.SeatRow]
) -> str:
    """Say that a § decided something with too few serving, unless the matter has been decided again.

    ``seats`` are all the body's. Somebody whose seat had ended is not counted.
    """
    place = paragraph.place
    day = facts.day_of(place)
    former_ids = unseated.collect_former_ids(seats, day)
    table = facts.table
    if 2 * unseated.count_lawfully_serving(table, place, former_ids) <= facts.seats:
        # With a seat for everybody, a substitute who was minuted in a vacant seat counts whatever the number is today.
        table = replace(facts, seats=len(facts.attendees)).table
    serving = unseated.count_lawfully_serving(table, place, former_ids)
    if 2 * serving > facts.seats or not needs_quorum(facts, paragraph):
        return ""
    if evidence.is_overtaken(session, paragraph.case_id, paragraph.id):
        return ""
    size = BoardSize(facts.seats, is_confirmed=not facts.seats_are_proposed)
    left_out = unseated.describe_unseated(table, place, former_ids, day)
    return f"{facts.body_name} var inte beslutsför: {_describe(serving, size)} {left_out}".rstrip()


def list_per_capsulam_without_quorum(session: Session) -> Iterator[tuple[str, int | None]]:
    """Yield a sentence and the case of each decision per capsulam that too few answered."""
    for question in evidence.list_decided_per_capsulam(session):
        day = db.require(question.decided_on)
        size = settings_queries.count_board_seats(session, day)
        former_ids = unseated.collect_former_ids(seat_queries.list_body_seats(session, body_id=question.body_id), day)
        voter_ids = {voter.id for voter in question.holders if voter.person_id not in former_ids}
        answers = sum(answer.voter_id in voter_ids for answer in question.counted)
        if 2 * answers <= size.seats:
            lead = f"Styrelsen var inte beslutsför i {question.label} den {format_day(day)}"
            yield f"{lead}: {_describe(answers, size)}", question.case_id


def _describe(serving: int, size: BoardSize) -> str:
    return f"{serving} av {size.seats} ordinarie platser var besatta.{'' if size.is_confirmed else ONLY_PROPOSED}"
