"""The tasks that meetings add to the list "Att göra"."""

from collections.abc import Iterator
from datetime import date, timedelta
from itertools import groupby

from flask import url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.http import ui
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries
from app.meetings.agenda.domain.meeting import progress
from app.meetings.agenda.domain.meeting.change_notices import name_change
from app.meetings.agenda.domain.meeting.states import UNSENT, MeetingState
from app.meetings.agenda.domain.summons import replies
from app.meetings.agenda.domain.summons.deadline import last_summons_day
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.meeting.meetings import list_meetings_to_summon
from app.meetings.agenda.queries.meeting.new_members import list_uninvited
from app.meetings.agenda.queries.meeting.notice_recipients import map_unnotified_recipients
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion
from app.meetings.agenda.queries.summons.replies import AheadRow, build_summoned_from_seats, list_upcoming_replies
from app.meetings.agenda.services.summons.resend_summons import list_unreached, map_bounced_emails, map_stopped_emails
from app.meetings.agenda.services.summons.revision_check import plan_revision

SUMMONS_TASK_LEAD = timedelta(days=30)  # how long before its deadline a summons becomes a task


def list_summons_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks to invite new members, to send, revise or resend summonses, or begin the minutes.

    The deadline of a summons follows rule SUM. Minutes are due when the meeting's day has passed.
    """
    if not actor.may(PLAN_MEETINGS):
        return []
    summons_days = settings_queries.get_charter(session).summons_days
    until = today + SUMMONS_TASK_LEAD + timedelta(days=summons_days)
    tasks = [
        Task(
            text=f"Bjud in {newcomer.name} att logga in",
            href=url_for("accounts.invite", person_id=newcomer.person_id),
            due=max(today, last_summons_day(newcomer.first_meeting_on, summons_days)),
            rule=f"före kallelsen till sammanträdet {ui.long_date(newcomer.first_meeting_on)}",
        )
        for newcomer in list_uninvited(session, today)
    ]
    for row in list_meetings_to_summon(session, until, today):
        day = ui.long_date(row.held_on)
        if progress.awaits_minutes(row.state, row.hours.last_day, today):
            href = url_for("minutes.record_held", day=row.held_on)
            tasks.append(Task(f"Skriv protokollet från sammanträdet {day}", href))
            continue
        if row.state is MeetingState.SUMMONED and row.held_on < today:
            continue  # it goes on for several days
        if row.calendar_sequence:
            tasks += _list_change_notice_tasks(session, queries.get_meeting(session, row.id), today)
        if row.state is MeetingState.CANCELLED or (row.state in UNSENT and row.held_on > until):
            continue
        text, due = (f"Skicka kallelsen till sammanträdet {day}", last_summons_day(row.held_on, summons_days))
        rule = f"{summons_days} dagar före sammanträdet enligt arbetsordningen"
        if row.state is MeetingState.SUMMONED:
            meeting = queries.get_meeting(session, row.id)
            tasks += _list_resending_tasks(session, meeting)
            revision = plan_revision(session, meeting, today)
            if revision is None:
                continue
            text = f"Skicka en reviderad kallelse till sammanträdet {day}"
            due, rule = revision
        href = url_for("meetings.summons", day=row.held_on)
        tasks.append(Task(text=text, href=href, due=due, rule=rule))
    return tasks


def _list_change_notice_tasks(session: Session, meeting: Meeting, today: date) -> list[Task]:
    untold = map_unnotified_recipients(session, meeting)
    if not untold:
        return []
    change = name_change(next(iter(untold.values())), get_present_occasion(meeting))
    text = f"Meddela att sammanträdet {ui.long_date(meeting.day)} {change}"
    rule = f"{pluralize(len(untold), 'En mottagare', 'mottagare')} har de tidigare uppgifterna"
    return [Task(text, url_for("meetings.tell", day=meeting.day), today, rule)]


def _list_resending_tasks(session: Session, meeting: Meeting) -> list[Task]:
    unreached = list_unreached(session, meeting)
    stopped = map_stopped_emails(session, meeting) if unreached else {}
    bounced = map_bounced_emails(session, meeting) if unreached else {}
    moved = [person for person in unreached if person.person_id not in stopped | bounced]
    returned = [person for person in unreached if person.person_id in bounced]
    texts = [f"Skicka kallelsen till {person.name}, som har ny e-postadress" for person in moved]
    texts += [f"Skicka kallelsen på nytt till {person.name}: den kom i retur" for person in returned]
    if count := sum(person.person_id in stopped for person in unreached):
        people = pluralize(count, "en person", "personer")
        texts.append(f"Skicka kallelsen på nytt till {people}: en sekretessmarkering stoppade den")
    href = url_for("meetings.summons", day=meeting.day)
    rule = f"Kallelsen till sammanträdet {ui.long_date(meeting.day)} har inte nått fram"
    return [Task(text=text, href=href, due=clock.today(), rule=rule) for text in texts]


def list_reply_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List tasks to answer a summons, open tomorrow's papers and secure a quorum."""
    rows = list_upcoming_replies(session, today)
    may_plan = actor.may(PLAN_MEETINGS)
    quorum_tasks = _iter_quorum_tasks(session, rows, today) if may_plan else ()
    return [*_iter_unanswered_tasks(rows, actor), *_iter_offline_reading_tasks(rows, actor, today), *quorum_tasks]


def _iter_unanswered_tasks(rows: list[AheadRow], actor: Actor) -> Iterator[Task]:
    for row in rows:
        if row.person_id != actor.person_id or not row.is_awaited:
            continue
        day = ui.long_date(row.held_on)
        text = f"Svara på kallelsen till sammanträdet {day}"
        if row.serves_for_id is not None:
            text = f"Svara om du kan tjänstgöra för {row.serves_for} {day}"
        elif row.serves_vacancy:
            text = f"Svara om du kan tjänstgöra på en vakant plats {day}"
        href = url_for("meetings.workspace", day=row.held_on, _anchor="svar")
        yield Task(text=text, href=href, due=row.held_on, mine=True)


def _iter_offline_reading_tasks(rows: list[AheadRow], actor: Actor, today: date) -> Iterator[Task]:
    """Yield a task to open tomorrow's papers, so that the device stores them for offline use."""
    for row in rows:
        if row.person_id == actor.person_id and row.held_on == today + timedelta(days=1):
            text = (
                f"Öppna handlingarna till sammanträdet {ui.long_date(row.held_on)} på den enhet "
                "som du tar med, så kan de läsas utan nät"
            )
            href = url_for("reading.papers", day=row.held_on)
            yield Task(text=text, href=href, due=row.held_on, mine=True)


def _iter_quorum_tasks(session: Session, rows: list[AheadRow], today: date) -> Iterator[Task]:
    """Yield a task for each meeting where refusals have made a quorum impossible (rule F13/K11), until its end."""
    now = (today, clock.local_now().time())
    ahead = (row for row in rows if now < (row.ends_on or row.held_on, row.ends_at))
    for _, group in groupby(ahead, key=lambda row: row.meeting_id):
        meeting_replies = list(group)
        held_on, body_id = meeting_replies[0].held_on, meeting_replies[0].body_id
        seats = seat_queries.list_seats_on(session, body_id=body_id, day=held_on)
        size = settings_queries.count_body_seats(session, meeting_replies[0].body_kind, held_on)
        quorum = replies.forecast_quorum(build_summoned_from_seats(seats, meeting_replies), size.seats)
        if not quorum.possible:
            body = format_mid_sentence(meeting_replies[0].body_name)
            yield Task(
                text=f"Se till att {body} blir beslutsför {ui.long_date(held_on)}",
                href=url_for("meetings.replies", day=held_on),
                due=held_on,
                rule=quorum.text,
            )
