"""Putting what a § tabled or referred back in the queue for a later meeting."""

from collections.abc import Iterator, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import Origin, WaitingReason
from app.meetings.agenda.queries.items.agenda import list_item_entities, list_matters_ever_of_item
from app.meetings.agenda.queries.items.earlier_items import ParagraphSummary
from app.meetings.agenda.queries.meeting.meetings import find_present_day
from app.meetings.agenda.services.items import requeue
from app.meetings.agenda.services.items.waiting_matters import name_matter
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.domain.decision.postponed_matters import list_returning
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import ClauseSource, Outcome, Problem
from app.meetings.minutes.models import Paragraph

_REASONS = {Outcome.TABLED: WaitingReason.TABLED, Outcome.REFERRED_BACK: WaitingReason.REFERRED_BACK}


def queue_postponed(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> None:
    """Queue each postponed part once. Decisions to notify return to the queue by themselves."""
    returning = list_returning(facts, paragraph)
    if not returning or only_notifies(session, paragraph):
        return
    for number, part in enumerate(returning, start=1):
        until = part.ending.until
        if until and part.ending.at_meeting:  # that meeting may have moved since the decision
            until = find_present_day(session, facts.body_id, until) or until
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
            not_before=until,
            source_label=f"{paragraph.label}, {format_day(facts.day_of(paragraph.place))}",
            earlier_item_id=paragraph.agenda_item_id,
            origin=Origin(paragraph_id=paragraph.id, part=number),
        )


def warn_of_moved_meeting(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Ask about the wording of a § that tables a matter to a meeting which is no longer held on that day."""
    for part in list_returning(facts, paragraph) if paragraph.immediate_version is None else ():
        until = part.ending.until
        if until and part.ending.at_meeting and (day := find_present_day(session, facts.body_id, until)) != until:
            change = f"är flyttat till den {format_day(day)}" if day else "är inställt eller inte planerat"
            sentence = f"sammanträdet den {format_day(until)} {change}. Kontrollera att beslutet är rätt återgivet."
            yield paragraph.warning("tabled_to_moved", sentence)


def queue_untreated(session: Session, facts: MinutesFacts) -> None:
    """Let what was left untreated wait again, as if the meeting had been cancelled for those items."""
    untreated = [paragraph for paragraph in facts.paragraphs if paragraph.outcome is Outcome.UNTREATED]
    if not untreated:
        return
    meeting = agenda_queries.get_meeting(session, facts.meeting_id)
    outcomes = {paragraph.agenda_item_id: paragraph.outcome for paragraph in facts.paragraphs}
    outcomes |= {item_id: paragraph.outcome for paragraph in facts.paragraphs for item_id, _ in paragraph.sub_items}
    item_ids = set()
    outcome = Outcome.NONE
    for item in list_item_entities(session, meeting.id):  # an item under another may be part of that one's §
        outcome = outcomes.get(item.id, outcome if item.subordinate else Outcome.NONE)
        if outcome is Outcome.UNTREATED:
            item_ids.add(item.id)
    requeue.return_untreated(session, meeting=meeting, item_ids=item_ids)
    for paragraph in untreated:
        if paragraph.agenda_item_id is None:  # added at the meeting
            agenda_services.enqueue_matter(
                session,
                actor=None,
                body_id=facts.body_id,
                reason=WaitingReason.WISHED,
                kind=paragraph.kind,
                heading=paragraph.heading,
                background=paragraph.background,
                clauses=[clause.text for clause in paragraph.draft.clauses],
                case_id=paragraph.case_id,
                source_label=f"Behandlades inte, {paragraph.label}, {format_day(facts.day_of(paragraph.place))}",
                origin=Origin(paragraph_id=paragraph.id),
            )


def only_notifies(session: Session, paragraph: ParagraphFacts) -> bool:
    """Return whether the § only lists decisions or records that are to be notified."""
    lines = [line for line in paragraph.background.splitlines() if line.strip()]
    notified_headings = [
        heading
        for matter in list_matters_ever_of_item(session, paragraph.agenda_item_id or 0)
        if matter.reason is WaitingReason.NOTIFICATION
        for heading in (matter.heading, name_matter(session, matter))
    ]
    return bool(notified_headings) and all(any(heading in line for heading in notified_headings) for line in lines)


def describe_item_at_the_table(session: Session, item_id: int) -> ParagraphSummary | None:
    row = session.scalar(select(Paragraph).filter_by(agenda_item_id=item_id).order_by(Paragraph.position).limit(1))
    if row is None:
        return None
    is_decided = row.outcome not in {*_REASONS, Outcome.UNTREATED, Outcome.WITHDRAWN}
    return ParagraphSummary(is_decided, row.record_id is not None, row.heading, row.background, _list_free_texts(row))


def _list_free_texts(row: Paragraph) -> Sequence[str]:
    """List the proposal's own att-satser, with the changes made to a § that was then left untreated."""
    item = db.require(row.agenda_item)
    draft = Draft.from_json(row.draft) if row.draft and row.outcome is Outcome.UNTREATED else None
    if draft is None or bool(draft.ruling) != bool(item.ruling):
        return item.free_texts
    typed = {ClauseSource.FREE, ClauseSource.ASSIGNMENT}
    return [clause.text for clause in draft.clauses if clause.source in typed or clause.text in item.free_texts]
