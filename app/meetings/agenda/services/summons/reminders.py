"""Reminders about a summons (rule SUM).

Those who have not opened it get one for each time that the meeting is summoned to. Those who have not answered it are
reminded only at the office's request.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from functools import partial
from itertools import takewhile

from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.association.reminders.domain import ReminderPlan
from app.association.reminders.services import Awaited, ReminderEmail, Switch, build_states
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.kernel.mail.outbox import messages_about
from app.kernel.text.swedish import join_words
from app.meetings.agenda import notifications, queries
from app.meetings.agenda.models import Meeting, Reply, Summons
from app.meetings.agenda.queries.meeting.meetings import Convenee
from app.meetings.agenda.queries.meeting.time_and_place import get_announced_time
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.replies import list_reply_entities, list_upcoming_replies
from app.meetings.agenda.queries.summons.sent_papers import format_time_and_place
from app.meetings.agenda.services.summons import personal_links as link_services
from app.meetings.agenda.services.summons.replies import build_reply_url, seal_token
from app.meetings.agenda.services.summons.send_summons import MEETING_PATH

REMINDER_SUBJECT_TYPE = "summons_reminder"
_REPLIES_PART = -1  # A meeting's part 0 is the unopened summons, and the higher parts are its signers.
_MAX_NAMED = 3
_record_audit = audit_log.Recorder("meeting")


@dataclass
class _SummonsReminders:
    """What the e-mails are filed under: the summons that they concern, which is frozen with its time."""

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
    """List the imminent meetings that have somebody left to remind, whether their reminder is on or off."""
    days_before = get_charter(session).summons_reminder_days
    meetings = deliveries.list_summoned_meetings(
        session, first=today + timedelta(days=1), last=today + timedelta(days=days_before)
    )
    return [awaited for meeting in meetings if (awaited := _find_awaited(session, meeting))]


def find_reminder_day(session: Session, meeting: Meeting, *, is_to_be_sent: bool) -> date | None:
    """Return the day on which the worker will remind, or None. ``is_to_be_sent``: if a new summons goes today."""
    today = clock.today()
    if not meeting.remind_unopened or meeting.held_on <= today:
        return None
    if is_to_be_sent:
        days = _list_reminder_offsets(session)
        return ReminderPlan(days, today, meeting.held_on, is_urgent=True).find_next_day(today)
    awaited = _find_awaited(session, meeting)
    return build_states(session, [awaited], is_urgent=True)[0].next if awaited else None


def _list_reminder_offsets(session: Session) -> range:
    return range(-get_charter(session).summons_reminder_days, 0)


def _find_awaited(session: Session, meeting: Meeting) -> Awaited | None:
    summonses = _list_summonses_to_present_time(session, meeting)
    if not summonses or summonses[0].outside:
        return None
    people = _list_people_to_remind(session, meeting, summonses)
    if not people:
        return None
    return Awaited(
        subject=meeting,
        title=f"{meeting.body.name} {meeting.day.text}",
        thing="att öppna kallelsen",
        who=join_words(person.name for person in people),
        since=clock.local_date(summonses[0].sent_at),
        due_on=meeting.held_on,
        days=_list_reminder_offsets(session),
        place=MEETING_PATH.format(day=meeting.day.slug),
        build_email=partial(_build_reminder, session, meeting, summonses[0], people),
        filed_under=_SummonsReminders(summonses[0].id),
        switch=Switch(
            meeting.remind_unopened, lambda actor, on: set_reminder(session, actor=actor, meeting=meeting, enabled=on)
        ),
    )


def _list_summonses_to_present_time(session: Session, meeting: Meeting) -> list[Summons]:
    """List the summonses since the meeting got its day and hours, newest first; none until a change is sent."""
    present = format_time_and_place(meeting)
    summonses = deliveries.list_summons_entities(session, meeting.id)

    def is_present(time: Mapping[str, str]) -> bool:
        return all(time.get(part) == present[part] for part in ("dag", "klockslag"))

    if stating := list(takewhile(lambda summons: is_present(summons.data.get("tid", {})), summonses)):
        return stating
    return [row for row in summonses[:1] if is_present(get_announced_time(session, meeting, row.data.get("tid", {})))]


def _list_people_to_remind(session: Session, meeting: Meeting, summonses: list[Summons]) -> list[Convenee]:
    """List the convened people who have not opened the newest summons, answered, or been reminded of this time."""
    reminded_addresses = {
        message.recipient.lower()
        for summons in summonses
        for message in messages_about(session, subject_type=REMINDER_SUBJECT_TYPE, subject_id=summons.id)
    }
    unopened_ids = {
        row.person_id for row in deliveries.list_deliveries(session, summonses[0].id) if row.opened_at is None
    }
    answered_ids = {row.person_id for row in queries.list_replies(session, meeting.id) if row.answer}
    convened = deliveries.load_convened(session, meeting)
    return [
        person
        for person in (*convened.regulars, *convened.substitutes, *convened.others)
        if person.person_id in unopened_ids - answered_ids
        and person.email
        and person.email.lower() not in reminded_addresses
    ]


def _build_reminder(
    session: Session, meeting: Meeting, summons: Summons, people: list[Convenee], _today: date
) -> ReminderEmail:
    return ReminderEmail(
        [(person.name, person.email) for person in people],
        notifications.render_reminder(meeting, summons),
        issue_personal=partial(_map_links, session, meeting, people),
    )


def _map_links(session: Session, meeting: Meeting, people: list[Convenee]) -> dict[str, str]:
    common_link = absolute_url(MEETING_PATH.format(day=meeting.day.slug) + notifications.TO_THE_PAPERS)
    personal_links = link_services.map_personal_links(session, meeting)
    return {person.email.lower(): personal_links.get(person.person_id, common_link) for person in people}


def list_awaited_replies(session: Session, today: date) -> list[Awaited]:
    """List the summoned meetings that lack answers."""
    missing = {(row.meeting_id, row.person_id) for row in list_upcoming_replies(session, today) if row.is_awaited}
    awaited = []
    for meeting_id in {meeting_id for meeting_id, _ in missing}:
        meeting = queries.get_meeting(session, meeting_id)
        replies = [row for row in list_reply_entities(session, meeting_id) if (meeting_id, row.person_id) in missing]
        names = [reply.person.name for reply in replies]
        awaited.append(
            Awaited(
                subject=meeting,
                part=_REPLIES_PART,
                title=f"{meeting.body.name} {meeting.day.text}",
                thing="svaret på kallelsen",
                who=join_words(names) if len(names) <= _MAX_NAMED else f"{len(names)} personer",
                since=today,
                due_on=meeting.held_on,
                days=(),
                place=MEETING_PATH.format(day=meeting.day.slug) + "/svar",
                build_email=partial(_build_reply_reminder, session, meeting, replies),
            )
        )
    return awaited


def _build_reply_reminder(session: Session, meeting: Meeting, replies: list[Reply], _today: date) -> ReminderEmail:
    summons = deliveries.list_summons_entities(session, meeting.id)[0]
    people = [reply.person for reply in replies]
    return ReminderEmail(
        [(person.name, person.email) for person in people],
        notifications.render_reminder(meeting, summons, asks_for_reply=True),
        issue_personal=lambda: {
            person.email.lower(): build_reply_url(seal_token(session, meeting, person.id, person.email))
            for person in people
        },
    )
