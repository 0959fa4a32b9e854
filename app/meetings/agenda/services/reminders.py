"""The one reminder to those who have not opened a summons (rule SUM)."""

from dataclasses import dataclass
from datetime import date, timedelta
from functools import partial

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_charter
from app.association.reminders.services import Awaited, ReminderEmail
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.kernel.mail.outbox import messages_about
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import notifications, queries
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.queries import sending
from app.meetings.agenda.queries.meetings import Convenee
from app.meetings.agenda.queries.sent import is_moved
from app.meetings.agenda.services import by_link
from app.meetings.agenda.services.summoning import MEETING_PATH

REMINDER_SUBJECT_TYPE = "meeting_reminder"
_record_audit = audit_log.Recorder("meeting")


@dataclass
class _MeetingReminders:
    """What the e-mails are filed under, apart from the meeting's other e-mails."""

    __tablename__ = REMINDER_SUBJECT_TYPE
    id: int


def set_reminder(session: Session, *, actor: Actor | None, meeting: Meeting, enabled: bool) -> None:
    """Turn on or off the e-mail reminder to people who have not opened the summons."""
    if meeting.remind_unopened is enabled:
        return
    meeting.remind_unopened = enabled
    verb = "slog på" if enabled else "slog av"
    sentence = f"{verb} påminnelsen till dem som inte har öppnat kallelsen"
    _record_audit(session, actor, meeting, "reminder", sentence)


def list_awaited(session: Session, today: date) -> list[Awaited]:
    """List the imminent meetings that have somebody left to remind."""
    days_before = get_charter(session).summons_reminder_days
    meetings = sending.list_meetings_to_remind(
        session, first=today + timedelta(days=1), last=today + timedelta(days=days_before)
    )
    awaited = []
    for meeting in meetings:
        summons = _find_valid_summons(session, meeting)
        if summons and (people := _list_people_to_remind(session, meeting, summons)):
            awaited.append(
                Awaited(
                    subject=meeting,
                    title=f"{meeting.body.name} {meeting.day.text}",
                    thing="att öppna kallelsen",
                    who=pluralize(len(people), "en person", "personer"),
                    since=clock.local_date(summons.sent_at),
                    due_on=meeting.held_on,
                    days=range(-days_before, 0),
                    place=MEETING_PATH.format(day=meeting.day.slug),
                    build_email=partial(_build_reminder, session, meeting, summons, people),
                    filed_under=_MeetingReminders(meeting.id),
                )
            )
    return awaited


def _find_valid_summons(session: Session, meeting: Meeting) -> Summons | None:
    """Return the last summons, unless it went outside Klubba or names the wrong day."""
    summons = queries.find_last_summons_with_document(session, meeting.id)
    return None if summons is None or summons.outside or is_moved(meeting, summons) else summons


def _list_people_to_remind(session: Session, meeting: Meeting, summons: Summons) -> list[Convenee]:
    """List the convened people who have neither opened the summons nor been reminded."""
    sent = messages_about(session, subject_type=REMINDER_SUBJECT_TYPE, subject_id=meeting.id)
    reminded_addresses = {message.recipient.lower() for message in sent}
    deliveries = sending.list_deliveries(session, summons.id)
    unopened_ids = {row.person_id for row in deliveries if row.opened_at is None}
    convened = sending.load_convened(session, meeting)
    return [
        person
        for person in (*convened.regulars, *convened.substitutes, *convened.others)
        if person.person_id in unopened_ids and person.email and person.email.lower() not in reminded_addresses
    ]


def _build_reminder(
    session: Session, meeting: Meeting, summons: Summons, people: list[Convenee], _today: date
) -> ReminderEmail:
    common_link = absolute_url(MEETING_PATH.format(day=meeting.day.slug))
    personal_links = by_link.map_personal_links(session, meeting)
    return ReminderEmail(
        [(person.name, person.email) for person in people],
        notifications.render_reminder(meeting, summons),
        personal={person.email.lower(): personal_links.get(person.person_id, common_link) for person in people},
    )
