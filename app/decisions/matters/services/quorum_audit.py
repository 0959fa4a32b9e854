"""Audit check that every decision had a quorum (invariant I20). Read-only.

A quorum is more than half of the ordinary seats, vacant ones included. The audit of signed decisions runs this on the
stored minutes, and reports each returned sentence as a finding. It deliberately shares no rule with the lock.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.organisation.domain.board_size import BoardSize
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.decisions.matters.queries import evidence
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.minutes.domain.attendance import seat_checks
from app.meetings.minutes.domain.decision.standard_clauses import NOTED_CLAUSE
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts

# Added to a sentence when the number of seats is only estimated from the register, and the office has not confirmed it.
ONLY_PROPOSED = " Antalet platser är ett antagande utifrån uppdragen, och är inte bekräftat för den dagen."
_TABLING = re.compile(
    r"bordlägga ärendet till (nästa sammanträde|(sammanträdet )?den \d+ \w+ \d{4})"
    r"( i (den del|de delar) som gäller .+)?",
    re.DOTALL,
)


def describe_missing_quorum(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, seats: Sequence[seat_queries.SeatRow]
) -> str:
    """Return a sentence if a § was decided without a quorum; "" if it had one, needed none or has been superseded.

    ``seats`` are all of the body's seats. A person whose seat had ended by the day of the § is not counted.
    """
    place = paragraph.place
    day = facts.day_of(place)
    former_ids = seat_checks.collect_former_ids(seats, day)
    table = facts.table  # who served at each §; a substitute serves in a vacant seat only if there are seats enough
    if 2 * seat_checks.count_lawfully_serving(table, place, former_ids) <= facts.seats:
        # The registered number of seats may have changed since the meeting. Rebuild the table with room for everybody,
        # so that every substitute minuted as serving counts. The quorum is still measured against ``facts.seats``.
        table = replace(facts, seats=len(facts.attendees)).table
    serving = seat_checks.count_lawfully_serving(table, place, former_ids)
    if 2 * serving > facts.seats or _only_tables_or_notes(paragraph):
        return ""
    if evidence.is_overtaken(session, paragraph.case_id, paragraph.id):  # a later ruling has replaced this one
        return ""
    size = BoardSize(facts.seats, is_confirmed=not facts.seats_are_proposed)
    left_out = seat_checks.describe_unseated(table, place, former_ids, day)
    return f"{facts.body_name} var inte beslutsför: {_describe(serving, size)} {left_out}".rstrip()


def _only_tables_or_notes(paragraph: ParagraphFacts) -> bool:
    """Judge by the att-satser that were locked, so that a fault in the lock's computation cannot hide a decision."""
    return all(clause == NOTED_CLAUSE or _TABLING.fullmatch(clause) for clause in paragraph.clauses)


def list_per_capsulam_without_quorum(session: Session) -> Iterator[tuple[str, int | None]]:
    """Yield a sentence and the case of each decision per capsulam that too few answered."""
    for decision in evidence.list_decided_per_capsulam(session):
        day = db.require(decision.decided_on)
        size = settings_queries.count_board_seats(session, day)
        former_ids = seat_checks.collect_former_ids(
            seat_queries.list_body_seats(session, body_id=decision.body_id), day
        )
        # ``holders`` are the voters who have not been replaced by another, and ``counted`` are their answers.
        voter_ids = {voter.id for voter in decision.holders if voter.person_id not in former_ids}
        answers = sum(answer.voter_id in voter_ids for answer in decision.counted)
        if 2 * answers <= size.seats:
            lead = f"Styrelsen var inte beslutsför i {decision.label} den {format_day(day)}"
            yield f"{lead}: {_describe(answers, size)}", decision.case_id


def _describe(serving: int, size: BoardSize) -> str:
    return f"{serving} av {size.seats} ordinarie platser var besatta.{'' if size.is_confirmed else ONLY_PROPOSED}"
