"""Telling those who hold an old version that a meeting is moved, cancelled or held after all (ADR 74).

The notice has the time and place only. The agenda and its annexes leave with a summons, which the office reviews.
"""

from collections.abc import Mapping
from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log, db
from app.meetings.agenda import domain, notifications, queries
from app.meetings.agenda.domain import MeetingState, SummonsKind
from app.meetings.agenda.domain.telling import Audience, Channel, Holder, Occasion, name_change
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import sending
from app.meetings.agenda.queries.holders import map_untold
from app.meetings.agenda.queries.told import get_present_occasion
from app.meetings.agenda.services import by_link, replying, summoning, told

others_told: Hook[[Session, Actor | None, Meeting, Channel], None] = Hook()
"""Called with a channel of ``other_holders`` that is told now. The subscriber sends the e-mail."""

_record_audit = audit_log.Recorder("meeting")


def tell_holders(session: Session, *, actor: Actor | None, meeting: Meeting, late_accepted: bool = False) -> bool:
    """E-mail everybody who holds an old version. Return whether anybody did.

    Raises:
        DomainError: on ``late_accepted``, when a new day is told later than a summons may be sent (rule SUM).
    """
    queries.lock_meeting(session, meeting.id)
    untold = {holder: known for holder, known in map_untold(session, meeting).items() if holder.is_emailed}
    if not untold:
        return False
    if is_short_notice(session, meeting, untold) and not late_accepted:
        days = organisation_queries.get_charter(session).summons_days
        raise DomainError("meeting.short_notice", field="late_accepted", days=days)
    _settle(session, actor, meeting, untold, "meddelade med e-post")
    return True


def record_told_by_hand(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Record that the office has itself told those whom Klubba cannot e-mail."""
    queries.lock_meeting(session, meeting.id)
    untold = {holder: known for holder, known in map_untold(session, meeting).items() if not holder.is_emailed}
    if untold:
        _settle(session, actor, meeting, untold, "registrerade att besked har lämnats utanför Klubba om")


def is_short_notice(session: Session, meeting: Meeting, untold: Mapping[Holder, Occasion]) -> bool:
    """Return whether the summoned get a new day with less notice than a summons needs (rule SUM)."""
    day = get_present_occasion(meeting).day
    is_new_day = any(holder.audience is Audience.SUMMONED and known.day != day for holder, known in untold.items())
    days = organisation_queries.get_charter(session).summons_days
    is_held = meeting.state is not MeetingState.CANCELLED
    return is_held and is_new_day and domain.is_summons_late(meeting.held_on, clock.today(), days)


def _settle(
    session: Session, actor: Actor | None, meeting: Meeting, untold: Mapping[Holder, Occasion], verb: str
) -> None:
    """Tell each channel, and register and log that it was done."""
    known_by_channel = {holder.channel: known for holder, known in untold.items()}
    told.mark_told(session, meeting, known_by_channel)
    for (audience, is_emailed), known in known_by_channel.items():
        if audience is not Audience.SUMMONED:
            others_told(session, actor, meeting, (audience, is_emailed))
        elif is_emailed:
            _email_summoned(session, meeting, known)
        else:
            replying.ask_again(session, meeting)
    change = name_change(next(iter(untold.values())), get_present_occasion(meeting))
    register.register_record(
        session,
        actor=actor,
        case_id=meeting.case_id,
        direction=RecordDirection.OUT,
        counterpart=f"{len(untold)} mottagare",
        content=f"Besked om att sammanträdet {meeting.day.text} {change}",
        is_public=True,
    )
    sentence = f"{verb} att sammanträdet {change}"
    if is_short_notice(session, meeting, untold):
        sentence += ", senare än arbetsordningen säger"
    _record_audit(session, actor, meeting, "told", sentence)


def _email_summoned(session: Session, meeting: Meeting, known: Occasion) -> None:
    """Queue the notice with a calendar update. Those who are not called on the new day get the meeting removed."""
    summons = db.require(queries.find_last_summons_with_document(session, meeting.id))
    by_link.send_without_packet(session, meeting, "ett nytt meddelande följde innan det var klart")
    meeting.calendar_sequence += 1
    link = absolute_url(summoning.MEETING_PATH.format(day=meeting.day.slug))
    mailing = summoning.build_summons_email(session, meeting, SummonsKind.REVISED, link, summons)
    convened = {person.person_id: person for person in sending.load_convened(session, meeting).everybody}
    own_links = by_link.map_personal_links(session, meeting)
    replying.ask_again(session, meeting)
    asked_ids = {row.person_id for row in queries.list_replies(session, meeting.id)}
    for recipient in summoning.recipients_to_convenees(summons.recipients):
        person_id = recipient.person_id
        if not recipient.email:
            continue
        if person_id not in convened:
            removal = replace(mailing, kind=SummonsKind.CANCELLATION, link="", earlier={"tid": known.as_time()})
            notifications.queue_summons(session, meeting=meeting, mailing=removal, person=recipient, summons=summons)
            continue
        reply_link = ""
        if person_id in asked_ids and meeting.state is MeetingState.SUMMONED:
            reply_link = replying.build_reply_url(replying.seal_token(session, meeting, person_id, recipient.email))
        notifications.queue_change(
            session,
            meeting=meeting,
            mailing=replace(mailing, link=own_links.get(person_id, link), own_link=person_id in own_links),
            person=convened[person_id],
            summons=summons,
            known=known,
            reply_link=reply_link,
        )
