"""Undo the opening of a meeting, as when it was opened by mistake. This deletes its draft minutes.

Text that was written in the §§ is saved, and can still be read under "Borttaget". The undo is refused once something
outside the draft depends on it: see ``find_obstacle``.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.agenda.domain.summons.kinds import SummonsKind
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.sent_papers import withdrawn_cases
from app.meetings.agenda.services.items.agenda import syncing_previous_minutes
from app.meetings.agenda.services.items.secrecy_marks import keeping_items_secret
from app.meetings.minutes import models, queries
from app.meetings.minutes.domain.attendance import recusal_text
from app.meetings.minutes.domain.decision.outcomes import list_decided
from app.meetings.minutes.domain.facts import NO_DELIBERATION, WRITING_STATES, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.domain.voting import reservations, statements
from app.meetings.minutes.domain.voting.ballot_results import compute_result
from app.meetings.minutes.domain.voting.motions import motion_sentences
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services import access
from app.meetings.minutes.services.attendance.roster import delete_roster
from app.meetings.minutes.services.lifecycle.breaks import delete_adjournment
from app.meetings.minutes.services.lifecycle.open_and_close import format_closing_sentence
from app.meetings.minutes.services.paragraphs.paragraph_edits import log_removed_paragraph
from app.meetings.review.services import drafts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

# Each table comes before those that it refers to.
_ACTS: tuple[type[Any], ...] = (
    models.Dissent,
    models.Statement,
    models.NonParticipation,
    models.Ballot,
    models.Proposition,
)


def find_state_obstacle(meeting: Meeting) -> DomainError | None:
    """Return an error if the meeting is not opened or its minutes are locked or signed; else None."""
    if meeting.state in ATTESTED:
        return DomainError("opening.attested")
    if meeting.state is MeetingState.FROZEN:
        return DomainError("opening.frozen")
    return None if meeting.state in WRITING_STATES else DomainError("opening.not_open")


def find_obstacle(session: Session, meeting: Meeting) -> DomainError | None:
    """Return why the meeting's minutes cannot be dropped, or None."""
    if obstacle := find_state_obstacle(meeting):
        return obstacle
    rows = queries.list_paragraphs(session, meeting.id)
    if any(row.number is not None for row in rows):  # rule NUM; nothing is signed or sent without a number
        return DomainError("opening.numbered")
    for adjournment in draft_rows.list_adjournments(session, meeting.id):
        if adjournment.is_expected and adjournment.resumes_on and adjournment.resumes_on >= clock.today():
            return DomainError("opening.resumption_stands", day=f"den {format_day(adjournment.resumes_on)}")
    annexes = item_queries.list_annex_entities(session, meeting.id)
    ids_with_files = {annex.paragraph_id for annex in annexes}
    for row in rows:
        if row.id in ids_with_files:
            return DomainError("opening.has_files", heading=row.heading)
    return None


def list_written(session: Session, meeting: Meeting) -> list[tuple[ParagraphFacts, list[str]]]:
    """List the §§ that have been written in, each with the texts of its deliberation and its unsaved drafts."""
    facts = queries.load_minutes(session, meeting.id)
    unsaved = queries.list_unsaved_texts(session, meeting.id)
    closing = format_closing_sentence(meeting, facts)
    written = []
    for paragraph in facts.paragraphs:
        other_texts = _list_deliberation_texts(facts, paragraph)
        other_texts += [each.text for each in unsaved if each.paragraph_id == paragraph.id]
        if other_texts or _is_edited(paragraph, closing):
            written.append((paragraph, other_texts))
    return written


def _is_edited(paragraph: ParagraphFacts, closing: str) -> bool:
    """Return whether a person has saved the §, added it at the meeting, or recorded a motion or the like in it."""
    saves = paragraph.version - 1
    if closing and closing in f"{paragraph.background}\n{paragraph.notes}":
        saves -= 1  # that save was Klubba's own, when it wrote the closing sentence
    return saves > 0 or paragraph.agenda_item_id is None or paragraph.deliberation != NO_DELIBERATION


def _list_deliberation_texts(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[str]:
    """List the texts of a §'s recusals, motions, propositions, ballots, reservations and statements."""
    place = paragraph.place
    deliberation = paragraph.deliberation
    texts = [*recusal_text.recusal_sentences(facts, place), *motion_sentences(facts, place)]
    texts += [motion.text for motion in deliberation.motions if motion.withdrawn]
    for proposition in deliberation.propositions:
        texts += [proposition.asked, proposition.found]
    for ballot in deliberation.ballots:
        texts += [ballot.yes_means, ballot.no_means]
    texts += [compute_result(facts, place, ballot).sentence for ballot in deliberation.ballots]
    texts += reservations.reservation_sentences(facts, place)
    texts += statements.statement_sentences(facts, place)
    return [str(text) for text in texts if text]


def drop_minutes(session: Session, actor: Actor | None, meeting: Meeting, *, nothing_decided: bool) -> None:
    """Delete a meeting's draft minutes. The caller has locked the meeting's row, and changes its state afterwards.

    ``nothing_decided`` is the office's confirmation that the decisions in the draft were never made.

    Raises:
        DomainError: from :func:`find_obstacle`, on ``nothing_decided``, or from a ``paragraph_leaving`` subscriber.
    """
    if obstacle := find_obstacle(session, meeting):
        raise obstacle
    if not nothing_decided and list_decided(queries.load_minutes(session, meeting.id)):
        raise DomainError("opening.has_decisions", field="nothing_decided")
    minutes = access.require_writable(session, meeting)
    rows = queries.list_paragraphs(session, meeting.id)
    for paragraph, other_texts in list_written(session, meeting):
        log_removed_paragraph(session, actor, meeting, session.get_one(models.Paragraph, paragraph.id), other_texts)
    for row in rows:
        access.paragraph_leaving(session, row.id)  # a hook: a package that still needs the § raises an error
    drafts.delete_draft_requests(session, meeting.id)
    for annex in item_queries.list_annex_entities(session, meeting.id):
        if annex.ruling_digest and annex.agenda_item_id:  # generated from a ruling in these minutes, so remove it
            item_id = annex.agenda_item_id
            agenda_services.set_ruling_annex(session, actor=actor, meeting=meeting, item_id=item_id, paper=None)
    for adjournment in draft_rows.list_adjournments(session, meeting.id):
        delete_adjournment(session, meeting, adjournment)
    _delete_acts(session, [row.id for row in rows])
    delete_roster(session, meeting)
    with keeping_items_secret(session, meeting.id):  # an item that was secret only through its § gets its own mark
        for row in rows:
            session.delete(row)
        session.delete(minutes)
        session.flush()


def _delete_acts(session: Session, paragraph_ids: Sequence[int]) -> None:
    for table in _ACTS:
        for act in session.scalars(select(table).where(table.paragraph_id.in_(paragraph_ids))).all():
            session.delete(act)
        session.flush()
    motions = session.scalars(select(models.Motion).where(models.Motion.paragraph_id.in_(paragraph_ids))).all()
    for motion in motions:
        motion.target_id = None  # motions refer to each other
    session.flush()
    for motion in motions:
        session.delete(motion)
    session.flush()


def has_standing_summons(session: Session, meeting: Meeting) -> bool:
    """Return whether a summons with an agenda has been sent, and not been cancelled since."""
    newest = deliveries.find_last_summons(session, meeting.id)
    return newest is not None and newest.kind is not SummonsKind.CANCELLATION and newest.file_version_id is not None


def _take_off_withdrawn(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Remove the items of applications that were withdrawn after the opening, when the agenda could not change."""
    items = item_queries.list_item_entities(session, meeting.id)
    # An item has a ``ruling`` if it proposes a decision on its case.
    case_ids_by_number = {item.case.number: item.case.id for item in items if item.ruling and item.case}
    if not case_ids_by_number:
        return
    for number, is_withdrawn in withdrawn_cases(session, set(case_ids_by_number)).items():
        if is_withdrawn:
            agenda_services.take_case_off_agenda(session, actor, case_ids_by_number[number])


def take_back_opening(
    session: Session, *, actor: Actor | None, meeting: Meeting, nothing_decided: bool = False
) -> None:
    """Drop the draft minutes, and return the meeting to where it was before it was opened.

    Raises:
        DomainError: as :func:`drop_minutes`.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    case_ids = {row.case_id for row in queries.list_paragraphs(session, meeting.id) if row.case_id}
    is_summoned = has_standing_summons(session, meeting)  # it then returns to SUMMONED, and otherwise to DRAFTING
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        drop_minutes(session, actor, meeting, nothing_decided=nothing_decided)
        agenda_services.transition_meeting(
            session,
            actor=actor,
            meeting=meeting,
            event=MeetingEvent.TAKE_BACK_OPENING if is_summoned else MeetingEvent.TAKE_BACK_RECORD,
            sentence="ångrade att sammanträdet öppnades",
        )
    _take_off_withdrawn(session, actor, meeting)
    for case_id in sorted(case_ids.union(item_queries.list_case_ids_on_agenda(session, meeting.id))):
        agenda_services.notify_case_of_agenda_change(session, actor=actor, case_id=case_id)
