"""Reminding those who are awaited: by itself when it is time, or when the office says so.

A package tells what it waits for, and does nothing more::

    def reports_awaited(session: Session, today: date) -> list[Awaited]:
        return [
            Awaited(
                subject=report,                      # the row that waits, whose log tells of it
                title=report.initiative.name,
                thing="lägesrapporten",              # "påminde Norsjö kommun om lägesrapporten"
                who=report.initiative.owner,
                since=report.asked_on,               # nobody is reminded on the day of the question
                due_on=report.due_on,
                days=(-14, 0, 7),                    # from the last day
                place=f"/insatser/{report.initiative_id}",
                letter=partial(_letter, session, report),
            )
            for report in queries.missing_reports(session)
        ]

    awaited.subscribe(reports_awaited)               # in init_app

It names only what is still missing: what has come is asked about no more. ``letter`` is called with
today's date, and only when a reminder is sent. The worker does the rest on working
days, never at night and never twice, and the office follows it at ``/paminnelser``.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts.queries import sender_name
from app.association.accounts.services.entry_links import issue_link_by_address
from app.association.organisation.queries import hidden_features
from app.association.reminders import queries
from app.association.reminders.domain import USUAL_DAYS, is_time, next_day
from app.association.reminders.models import Reminder, StoppedReminder
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.days import is_office_hours
from app.kernel.core.errors import DomainError
from app.kernel.core.features import filter_shown
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.kernel.database.audit_log import HasIdentity
from app.kernel.mail.outbox import queue_mail
from app.kernel.mail.templating import Email, format_body, queue_rendered, render_email, render_text


@dataclass(frozen=True, slots=True)
class ReminderLetter:
    """An e-mail and its recipients; ``people`` are names with addresses."""

    people: Sequence[tuple[str, str]]
    email: Email
    # A last paragraph by lower-case address. It may hold a secret link, so it is only mailed.
    personal: Mapping[str, str] = field(default_factory=dict)
    # The path of a page that needs a login. Each recipient's way to it ends the letter.
    page: str = ""


@dataclass(frozen=True, slots=True)
class Awaited:
    """Something that somebody is to do by a day; see the top of this module."""

    subject: HasIdentity
    title: str
    thing: str
    who: str
    since: date
    due_on: date
    letter: Callable[[date], ReminderLetter]
    place: str = ""  # where the office follows it, if it may
    days: Sequence[int] = USUAL_DAYS
    filed: HasIdentity | None = None  # what the mail belongs to, when that is not the subject
    noted: Callable[[datetime], None] | None = None  # keeps the moment where one's own page has it

    @property
    def key(self) -> queries.Key:
        """Return what tells it apart."""
        return self.subject.__tablename__, self.subject.id


awaited: Hook[[Session, date], Sequence[Awaited]] = Hook()
"""Answers with everything that somebody is awaited with today."""


@dataclass(frozen=True, slots=True)
class AwaitedState:
    """An awaited item with its last and next reminder days, and whether they are stopped."""

    awaited: Awaited
    last: date | None
    next: date | None
    stopped: bool


def standings(session: Session) -> list[AwaitedState]:
    """List every awaited item with its reminder state, earliest due date first."""
    today = clock.today()
    last, stopped = queries.last_days(session), queries.stopped(session)
    subscribers = filter_shown(awaited, hidden_features(session))
    found = [one for list_awaited in subscribers for one in list_awaited(session, today)]
    return [
        AwaitedState(
            one,
            last.get(one.key),
            None if one.key in stopped else _next_day(one, last.get(one.key), today),
            one.key in stopped,
        )
        for one in sorted(found, key=lambda one: (one.due_on, one.title, one.key))
    ]


def _next_day(one: Awaited, last: date | None, today: date) -> date | None:
    return next_day(one.days, since=one.since, due_on=one.due_on, last=last, today=today)


def send_due(session: Session) -> None:
    """Send the reminders that are due. A periodic task of the worker."""
    if not is_office_hours(clock.now()):
        return
    today = clock.today()
    for found in standings(session):
        one = found.awaited
        due = is_time(one.days, since=one.since, due_on=one.due_on, last=found.last, today=today)
        if due and not found.stopped:
            _send(session, None, one)


def _still_awaited(session: Session, keys: Sequence[queries.Key]) -> list[AwaitedState]:
    found = [one for one in standings(session) if one.awaited.key in keys]
    if not found:
        raise DomainError("reminder.over")
    return found


def send(session: Session, *, actor: Actor, keys: Sequence[queries.Key]) -> int:
    """Send reminders about these items now, and return the number of e-mails.

    Raises:
        DomainError: ``reminder.over`` when none is awaited any more, ``.sent_today``,
            ``.no_address``.
    """
    unsent = [one.awaited for one in _still_awaited(session, keys) if one.last != clock.today()]
    if not unsent:
        raise DomainError("reminder.sent_today")
    letters = sum(_send(session, actor, one) for one in unsent)
    if not letters:
        raise DomainError("reminder.no_address")
    return letters


def queue_letter(
    session: Session,
    letter: ReminderLetter,
    filed: HasIdentity,
    attachments: Sequence[dict[str, str]] = (),
) -> list[str]:
    """Queue an e-mail once per address, and return the recipients' names."""
    people = {email.lower(): name for name, email in letter.people if email}
    sender = sender_name(session)
    for address, name in people.items():
        link = letter.page and issue_link_by_address(session, email=address, target=letter.page)
        email = letter.email.with_paragraphs(letter.personal.get(address, ""), link)
        queue_rendered(
            session,
            email,
            sender=sender,
            address=address,
            name=name,
            subject_type=filed.__tablename__,
            subject_id=filed.id,
            attachments=attachments,
        )
    return list(people.values())


def _send(session: Session, actor: Actor | None, one: Awaited) -> int:
    today = clock.today()
    letter = one.letter(today)
    people = queue_letter(session, letter, one.filed or one.subject)
    if not people:
        return 0
    session.add(
        Reminder(
            subject_type=one.key[0],
            subject_id=one.key[1],
            sent_on=today,
            sent_at=clock.now(),
            sent_by=actor.name if actor else audit_log.SYSTEM_NAME,
            people=", ".join(people),
            heading=letter.email.subject,
            text=letter.email.text,
        )
    )
    if one.noted:
        one.noted(clock.now())
    _note(session, actor, one.subject, "sent", f"påminde {one.who} om {one.thing}")
    return len(people)


_note = audit_log.Recorder("reminder")


def stop(session: Session, *, actor: Actor, keys: Sequence[queries.Key], wanted: bool) -> None:
    """Stop or resume automatic reminders about these items. Idempotent.

    Raises:
        DomainError: ``reminder.over`` when it is not awaited any more.
    """
    for found in _still_awaited(session, keys):
        one, (table, row_id) = found.awaited, found.awaited.key
        about = {"subject_type": table, "subject_id": row_id}
        if wanted and not found.stopped:
            session.add(StoppedReminder(**about, stopped_at=clock.now()))
            _note(session, actor, one.subject, "stopped", f"stoppade påminnelser om {one.thing}")
        elif found.stopped and not wanted:
            session.execute(delete(StoppedReminder).filter_by(**about))
            _note(session, actor, one.subject, "resumed", f"lät påminnelser om {one.thing} gå igen")
