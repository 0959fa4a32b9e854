"""Resending the summons to people whose e-mail address has changed, or whose e-mail was stopped or has bounced."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from functools import partial

from sqlalchemy.orm import Session

from app.association.bounces.services import Misaddressed
from app.association.outgoing import services as outgoing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda import notifications, queries
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.kinds import SummonsKind
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meeting.meetings import Convenee
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.addresses import SENT_AGAIN, Addressee, list_addressees
from app.meetings.agenda.queries.summons.personal_links import compute_withheld
from app.meetings.agenda.queries.summons.replies import find_reply
from app.meetings.agenda.queries.summons.sent_papers import is_moved
from app.meetings.agenda.services.summons import link_tokens, personal_links, replies, send_summons

_record_audit = audit_log.Recorder("meeting")


def list_unreached(session: Session, meeting: Meeting) -> list[Convenee]:
    """Return the summoned who have no summons with working links at their present address."""
    if meeting.state is not MeetingState.SUMMONED or meeting.hours.last_day < clock.today():
        return []
    person_ids = {
        person_id
        for person_id, addressee in list_addressees(session, meeting.id).items()
        if addressee.present and not _is_reached(session, meeting, person_id, addressee)
    }
    sent = queries.find_last_summons_with_document(session, meeting.id) if person_ids else None
    if sent is None or sent.outside or is_moved(meeting, sent):  # a move needs a revision
        return []
    person_ids &= {row.person_id for row in sent.recipients}
    everybody = deliveries.load_convened(session, meeting).everybody
    return [person for person in everybody if person.person_id in person_ids]


def map_stopped_emails(session: Session, meeting: Meeting) -> dict[int, int]:
    """Return the ids of the summons's e-mails that a mark has stopped, by person id."""
    return {
        person_id: addressee.last_message_id
        for person_id, addressee in list_addressees(session, meeting.id).items()
        if addressee.is_stopped and addressee.last_message_id
    }


def map_bounced_emails(session: Session, meeting: Meeting) -> dict[int, int]:
    return {
        person_id: addressee.last_message_id
        for person_id, addressee in list_addressees(session, meeting.id).items()
        if addressee.is_bounced and addressee.last_message_id
    }


def _is_reached(session: Session, meeting: Meeting, person_id: int, addressee: Addressee) -> bool:
    """Return whether an e-mail with working links went to the person's current address."""
    if addressee.is_stopped or addressee.is_bounced:
        return False
    if addressee.is_unchanged:
        return True
    if addressee.last_message_id is None or addressee.sent_to[-1] != addressee.present:
        return False
    # It may have been written for another address, and redirected before it left.
    body = session.get_one(OutboxMessage, addressee.last_message_id).body
    first_keys = {
        "papers": personal_links.build_link_key(meeting, person_id),
        "reply": replies.build_reply_key(meeting.id, person_id, meeting.held_on),
    }
    keys = {*first_keys.values(), *link_tokens.map_current_keys(session, first_keys).values()}
    return all(link_tokens.seal(key, addressee.present) in body for key in keys if key in body)


def resend_summons(session: Session, *, actor: Actor | None, meeting: Meeting, link: str) -> list[Convenee]:
    """Resend the newest summons to the people it has not reached, and return them."""
    queries.lock_meeting(session, meeting.id)
    people = list_unreached(session, meeting)
    summons = queries.find_last_summons_with_document(session, meeting.id)
    if summons is None or not people:
        return []
    rows = {row.person_id: row for row in summons.recipients}
    summons_email = send_summons.build_summons_email(session, meeting, SummonsKind.FIRST, link, None)
    summons_email = send_summons.enclose(session, summons_email, summons)
    if compute_withheld(session, meeting, summons.data).items:
        summons_email = replace(summons_email, closed=True, file=None)
    own_lines = outgoing.repeat_own_lines(session, sent_with=summons, about=[rows[p.person_id] for p in people])
    summons_email = replace(summons_email, own_lines=own_lines)
    own_links = personal_links.map_personal_links(session, meeting)
    stopped = map_stopped_emails(session, meeting)
    bounced = map_bounced_emails(session, meeting)
    for person in people:
        person_id = person.person_id
        is_asked = find_reply(session, meeting_id=meeting.id, person_id=person_id) is not None
        token = replies.seal_token(session, meeting, person_id, person.email)
        message = notifications.queue_summons(
            session,
            meeting=meeting,
            mailing=replace(summons_email, link=own_links.get(person_id, link), own_link=person_id in own_links),
            person=person,
            summons=summons,
            reply_link=replies.build_reply_url(token) if is_asked else "",
        )
        message.subject_type, message.subject_id = SENT_AGAIN, rows[person_id].id
        sentence = f"skickade kallelsen till den nya adressen för {person.name}"
        if person_id in stopped:
            outbox.dismiss(session.get_one(OutboxMessage, stopped[person_id]))
            sentence = f"skickade den stoppade kallelsen på nytt till {person.name}"
        if person_id in bounced:
            outbox.dismiss(session.get_one(OutboxMessage, bounced[person_id]))
            sentence = f"skickade kallelsen på nytt till {person.name}, sedan den kommit i retur"
        _record_audit(session, actor, meeting, "summons_resent", sentence, email=person.email)
    return people


def list_misaddressed(session: Session) -> Iterator[Misaddressed]:
    """Yield the summonses that went to somebody's former address. Stopped and bounced ones are listed already."""
    for meeting in deliveries.list_summoned_meetings(session, first=clock.today(), last=date.max):
        listed = map_stopped_emails(session, meeting) | map_bounced_emails(session, meeting)
        people = list_unreached(session, meeting)
        if any(person.person_id not in listed for person in people):
            link = absolute_url(send_summons.MEETING_PATH.format(day=meeting.day.slug))
            send = partial(resend_summons, session, meeting=meeting, link=link)
            yield Misaddressed(
                f"Kallelse: {meeting.body.name} {meeting.day.text}", [each.email for each in people], send
            )
