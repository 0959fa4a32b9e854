"""Recording a summons that was sent outside Klubba (rule SUM). Nothing here queues e-mail."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda import documents, queries
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingFacts
from app.meetings.agenda.domain.summons import deadline
from app.meetings.agenda.domain.summons.kinds import SUMMONS_WORDS, SummonsKind
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideSending
from app.meetings.agenda.models import Meeting, Summons, SummonsRecipient
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.items.agenda import begin_agenda, transition_meeting
from app.meetings.agenda.services.meeting import last_notified
from app.meetings.agenda.services.summons.replies import ask_again
from app.meetings.agenda.services.summons.send_summons import freeze_document, summons_sent

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def record_outside_summons(
    session: Session, *, actor: Actor | None, meeting: Meeting, outside: OutsideSending, after_version: int
) -> Summons:
    """Record a summons sent outside Klubba, freeze it, and mark the meeting summoned.

    ``after_version`` makes a second click harmless, as in ``send_summons``.

    Raises:
        DomainError: on ``sent_on``; ``summons.nothing_changed``; what the state machine refuses.
    """
    queries.lock_meeting(session, meeting.id)
    newest = deliveries.find_last_summons(session, meeting.id)
    if newest is not None and newest.version > after_version:
        return newest
    _validate_sent_on(meeting, outside, newest)
    previous = queries.find_last_summons_with_document(session, meeting.id)
    context = documents.build_summons_context(session, meeting, previous)
    if previous and not context["andringar"]:
        raise DomainError("summons.nothing_changed")
    context["datum"] = outside.sent_on.isoformat()
    if previous:
        context["reviderad"] = f"Reviderad {outside.sent_on.isoformat()}"
    begin_agenda(session, actor=actor, meeting=meeting)
    everybody = deliveries.load_convened(session, meeting).everybody
    transition_meeting(
        session,
        actor=actor,
        meeting=meeting,
        event=MeetingEvent.SUMMON,
        facts=MeetingFacts(items=len(context["arenden"]), recipients=len(everybody)),
        sentence=f"registrerade att kallelsen skickades {outside.text}",
    )
    version = newest.version + 1 if newest else 1
    file = freeze_document(session, actor, meeting, context, version, previous)
    summons = _store_outside_summons(session, actor, meeting, outside, newest, file)
    last_notified.on_summoned(session, meeting)
    ask_again(session, meeting)
    summons_sent(session, actor, meeting)
    return summons


def record_past_summons(session: Session, *, actor: Actor | None, meeting: Meeting, outside: OutsideSending) -> None:
    """Record the summons to a past meeting; Klubba cannot know its text, so it has no file."""
    newest = deliveries.find_last_summons(session, meeting.id)
    _validate_sent_on(meeting, outside, newest)
    _store_outside_summons(session, actor, meeting, outside, newest, None)
    sentence = f"registrerade att kallelsen skickades {outside.text}"
    audit_log.Recorder("meeting")(session, actor, meeting, "summoned_outside", sentence)


def _validate_sent_on(meeting: Meeting, outside: OutsideSending, newest: Summons | None) -> None:
    previous_on = newest.sent_on if newest else None
    outside.check(held_on=meeting.held_on, today=clock.today(), previous_on=previous_on)


def _store_outside_summons(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    outside: OutsideSending,
    newest: Summons | None,
    file: FileVersion | None,
) -> Summons:
    """Store the summons with its recipients, and enter it in the register.

    A revised one also bumps the meeting's calendar sequence.
    """
    summons_days = settings_queries.get_charter(session).summons_days
    summons = Summons(
        meeting_id=meeting.id,
        version=newest.version + 1 if newest else 1,
        kind=SummonsKind.REVISED if newest else SummonsKind.FIRST,
        sent_at=clock.now(),
        sent_by=actor.name if actor else audit_log.SYSTEM_NAME,
        file_version_id=file.id if file else None,
        late=deadline.is_summons_late(meeting.held_on, outside.sent_on, summons_days),
        outside_on=outside.sent_on,
        outside_method=outside.method,
        recipients=[
            SummonsRecipient(person_id=person.person_id, name=person.name, email="")
            for person in deliveries.load_convened(session, meeting).everybody
        ],
    )
    session.add(summons)
    if newest:
        meeting.calendar_sequence += 1
    session.flush()
    content = f"{SUMMONS_WORDS[summons.kind]}, sammanträde {meeting.day.text}, skickad {outside.text}"
    file_ids: list[int] = []
    if file:
        content += ". Filerna visar dagordningen i Klubba vid registreringen"
        annexes = agenda.list_annexes(session, meeting.id)
        file_ids = [file.id, *(annex.file_version_id for annex in annexes)]
    register_records.register_record(
        session,
        actor=actor,
        case_id=meeting.case_id,
        direction=RecordDirection.OUT,
        dated=outside.sent_on,
        counterpart="De kallade",
        content=content,
        file_version_ids=tuple(dict.fromkeys(file_ids)),
    )
    return summons
