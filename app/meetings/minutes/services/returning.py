"""Putting what a § tabled or referred back in the queue for a later meeting."""

from sqlalchemy.orm import Session

from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import WaitingReason
from app.meetings.agenda.domain.agenda import Origin
from app.meetings.agenda.services.waiting import name_matter
from app.meetings.minutes.domain.decision import list_returning
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Outcome

_REASONS = {Outcome.TABLED: WaitingReason.TABLED, Outcome.REFERRED_BACK: WaitingReason.REFERRED_BACK}


def queue_postponed(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> None:
    """Queue each postponed part once. Decisions to notify return to the queue by themselves."""
    returning = list_returning(facts, paragraph)
    if not returning or only_notifies(session, paragraph):
        return
    for number, part in enumerate(returning, start=1):
        agenda_services.enqueue_matter(
            session,
            actor=None,
            body_id=facts.body_id,
            reason=_REASONS[part.ending.outcome],
            kind=paragraph.kind,
            heading=paragraph.heading,
            background=paragraph.background,
            clauses=part.clauses,
            case_id=paragraph.case_id,
            presenter=paragraph.presenter,
            not_before=part.ending.until,
            source_label=f"{paragraph.label}, {format_day(facts.held_on)}",
            earlier_item_id=paragraph.agenda_item_id,
            origin=Origin(paragraph_id=paragraph.id, part=number),
        )


def only_notifies(session: Session, paragraph: ParagraphFacts) -> bool:
    """Return whether the § only lists delegated decisions that are to be notified."""
    lines = [line for line in paragraph.background.splitlines() if line.strip()]
    notified_headings = [
        heading
        for matter in agenda_queries.list_matters_of_item(session, paragraph.agenda_item_id or 0)
        if matter.reason is WaitingReason.NOTIFICATION
        for heading in (matter.heading, name_matter(session, matter))
    ]
    return bool(notified_headings) and all(any(heading in line for heading in notified_headings) for line in lines)
