"""Notify recipients with outdated information that a meeting is moved, cancelled or held after all (ADR 74).

The notice has only the time and place. The agenda and its annexes are sent with a summons, which the office reviews.

An ``Occasion`` is whether, when and where the meeting is held. Recipients are notified by channel: one audience (the
summoned, the applicants or the notice boards) and one means (Klubba's e-mail, or the office by hand).
"""

from collections.abc import Mapping
from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log, db
from app.meetings.agenda import notifications, queries
from app.meetings.agenda.domain.meeting.change_notices import Audience, Channel, Occasion, Recipient, name_change
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons import deadline
from app.meetings.agenda.domain.summons.kinds import SummonsKind
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meeting.notice_recipients import map_unnotified_recipients
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.meeting import last_notified as notified_services
from app.meetings.agenda.services.summons import personal_links as link_services
from app.meetings.agenda.services.summons import replies, send_summons

others_notified: Hook[[Session, Actor | None, Meeting, Channel], None] = Hook()
"""Called for each channel outside the summons that must be notified of the change. The subscriber sends the e-mail."""

_record_audit = audit_log.Recorder("meeting")


def notify_recipients(session: Session, *, actor: Actor | None, meeting: Meeting, late_accepted: bool = False) -> bool:
    """E-mail a notice to the recipients whose information is outdated. Return whether there were any.

    Raises:
        DomainError: on ``late_accepted``, when a new day is announced later than a summons may be sent (rule SUM).
    """
    queries.lock_meeting(session, meeting.id)
    unnotified = _map_unnotified(session, meeting, is_emailed=True)
    if not unnotified:
        return False
    if is_short_notice(session, meeting, unnotified) and not late_accepted:
        days = settings_queries.get_charter(session).summons_days
        raise DomainError("meeting.short_notice", field="late_accepted", days=days)
    _notify_and_record(session, actor, meeting, unnotified, "meddelade med e-post")
    return True


def record_notified_by_hand(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Record that the office itself has notified the recipients whom Klubba cannot e-mail."""
    queries.lock_meeting(session, meeting.id)
    unnotified = _map_unnotified(session, meeting, is_emailed=False)
    if unnotified:
        _notify_and_record(session, actor, meeting, unnotified, "registrerade att besked har lämnats utanför Klubba om")


def _map_unnotified(session: Session, meeting: Meeting, *, is_emailed: bool) -> dict[Recipient, Occasion]:
    unnotified = map_unnotified_recipients(session, meeting)
    return {recipient: occasion for recipient, occasion in unnotified.items() if recipient.is_emailed == is_emailed}


def is_short_notice(session: Session, meeting: Meeting, unnotified: Mapping[Recipient, Occasion]) -> bool:
    """Return whether the summoned get a new day with less notice than a summons needs (rule SUM)."""
    day = get_present_occasion(meeting).day
    is_new_day = any(
        recipient.audience is Audience.SUMMONED and last_notified.day != day
        for recipient, last_notified in unnotified.items()
    )
    days = settings_queries.get_charter(session).summons_days
    is_held = meeting.state is not MeetingState.CANCELLED
    return is_held and is_new_day and deadline.is_summons_late(meeting.held_on, clock.today(), days)


def _notify_and_record(
    session: Session, actor: Actor | None, meeting: Meeting, unnotified: Mapping[Recipient, Occasion], audit_words: str
) -> None:
    """Notify each channel of the change, and record the notice in the register and the audit log."""
    last_notified_by_channel = {recipient.channel: last_notified for recipient, last_notified in unnotified.items()}
    notified_services.mark_notified(session, meeting, last_notified_by_channel)
    for (audience, is_emailed), last_notified in last_notified_by_channel.items():
        if audience is not Audience.SUMMONED:
            others_notified(session, actor, meeting, (audience, is_emailed))
        elif is_emailed:
            _email_summoned(session, meeting, last_notified)
        else:  # the office has notified them, so only their replies for the old time remain to be cleared
            replies.ask_again(session, meeting)
    first_outdated = next(iter(unnotified.values()))  # channels may differ, but the register gets one description
    change = name_change(first_outdated, get_present_occasion(meeting))
    register_records.register_record(
        session,
        actor=actor,
        case_id=meeting.case_id,
        direction=RecordDirection.OUT,
        counterpart=f"{len(unnotified)} mottagare",
        content=f"Besked om att sammanträdet {meeting.day.text} {change}",
        is_public=True,
    )
    sentence = f"{audit_words} att sammanträdet {change}"
    if is_short_notice(session, meeting, unnotified):
        sentence += ", senare än arbetsordningen säger"
    _record_audit(session, actor, meeting, "told", sentence)


def _email_summoned(session: Session, meeting: Meeting, last_notified: Occasion) -> None:
    """Queue the notice and a calendar update for each recipient of the last summons.

    A person who is not summoned on the new day gets a cancellation instead, which removes the calendar entry.
    """
    check_typed_text(session, meeting, place=meeting.place, details=meeting.announced_details)
    summons = db.require(queries.find_last_summons_with_document(session, meeting.id))
    # Release any summons e-mails that still wait for their PDF, so that they do not arrive after this notice.
    link_services.send_without_packet(session, meeting, "ett nytt meddelande följde innan det var klart")
    meeting.calendar_sequence += 1  # a calendar program replaces an event only with a higher sequence number
    link = absolute_url(send_summons.MEETING_PATH.format(day=meeting.day.slug))
    mailing = send_summons.build_summons_email(session, meeting, SummonsKind.REVISED, link, summons)
    convened = {person.person_id: person for person in deliveries.load_convened(session, meeting).everybody}
    personal_links = link_services.map_personal_links(session, meeting)
    replies.ask_again(session, meeting)  # clears the replies that were given for another time
    asked_ids = {row.person_id for row in queries.list_replies(session, meeting.id)}
    for recipient in send_summons.recipients_to_convenees(summons.recipients):
        person_id = recipient.person_id
        if not recipient.email:
            continue
        if person_id not in convened:  # for example, the seat ends before the new day
            removal = replace(mailing, kind=SummonsKind.CANCELLATION, link="", announced_day=last_notified.day)
            notifications.queue_summons(session, meeting=meeting, mailing=removal, person=recipient, summons=summons)
            continue
        reply_link = ""
        if person_id in asked_ids and meeting.state is MeetingState.SUMMONED:
            reply_link = replies.build_reply_url(replies.seal_token(session, meeting, person_id, recipient.email))
        notifications.queue_change(
            session,
            meeting=meeting,
            mailing=replace(mailing, link=personal_links.get(person_id, link), own_link=person_id in personal_links),
            person=convened[person_id],
            summons=summons,
            known=last_notified,
            reply_link=reply_link,
        )
