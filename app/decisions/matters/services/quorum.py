"""Invariant I20: what was decided had a quorum, vacant seats counted. Read-only."""

from collections.abc import Iterator
from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.board_size import BoardSize
from app.decisions.matters.queries import evidence
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.wall import needs_quorum

INVARIANT = "I20"
ONLY_PROPOSED = " Antalet platser är ett antagande utifrån uppdragen, och är inte bekräftat för den dagen."


def describe_missing_quorum(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> str:
    """Say that a § decided something with too few serving, unless the matter has been decided again."""
    # With a seat for everybody, a substitute who was minuted in a vacant seat counts whatever the number is today.
    table = (
        facts.table if facts.table.quorum(paragraph.place).reached else replace(facts, seats=len(facts.attendees)).table
    )
    serving = min(len(table.serving(paragraph.place, question)) for question in table.questions_at(paragraph.place))
    if 2 * serving > facts.seats or not needs_quorum(facts, paragraph):
        return ""
    if evidence.is_overtaken(session, paragraph.case_id, paragraph.id):
        return ""
    size = BoardSize(facts.seats, is_confirmed=not facts.seats_are_proposed)
    return f"{facts.body_name} var inte beslutsför: {_describe(serving, size)}"


def list_per_capsulam_without_quorum(session: Session) -> Iterator[tuple[str, int | None]]:
    """Yield a sentence and the case of each decision per capsulam that too few answered."""
    for question in evidence.list_decided_per_capsulam(session):
        day = db.require(question.decided_on)
        size = organisation.count_board_seats(session, day)
        answers = len(question.counted)
        if 2 * answers <= size.seats:
            lead = f"Styrelsen var inte beslutsför i {question.label} den {format_day(day)}"
            yield f"{lead}: {_describe(answers, size)}", question.case_id


def _describe(serving: int, size: BoardSize) -> str:
    return f"{serving} av {size.seats} ordinarie platser var besatta.{'' if size.is_confirmed else ONLY_PROPOSED}"
