"""Send reminders about awaited items, automatically or at the office's request.

A package only lists what it is waiting for::

    def reports_awaited(session: Session, today: date) -> list[Awaited]:
        return [
            Awaited(
                subject=report,                      # the waiting row; reminders go in its log
                title=report.initiative.name,
                thing="lägesrapporten",              # "påminde Norsjö kommun om lägesrapporten"
                who=report.initiative.owner,
                since=report.asked_on,               # nobody is reminded on the day of the request
                due_on=report.due_on,
                days=(-14, 0, 7),                    # counted from due_on
                place=f"/insatser/{report.initiative_id}",
                build_email=partial(_build_reminder, session, report),
            )
            for report in queries.missing_reports(session)
        ]

    awaited.subscribe(reports_awaited)               # in init_app

It lists only what is still missing. ``build_email`` is called with today's date, and only when a
reminder is sent. The worker sends reminders on working days, never at night and never twice, and
the office follows them at ``/paminnelser``.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.accounts.services.entry_links import issue_link_by_address
from app.association.organisation.queries import get_hidden_features
from app.association.reminders import queries
from app.association.reminders.domain import (
    DEFAULT_DAY_OFFSETS,
    Key,
    compute_next_reminder_day,
    is_reminder_due,
)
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
class ReminderEmail:
    """An e-mail and its recipients; ``people`` are names with addresses."""

    people: Sequence[tuple[str, str]]
    email: Email
    # A last paragraph by lower-case address. It may hold a secret link, so it is only mailed.
    personal: Mapping[str, str] = field(default_factory=dict)
    # The path of a page that needs a login. Each recipient's link to it ends the e-mail.
    page: str = ""


@dataclass(frozen=True, slots=True)
class Awaited:
    """Something that somebody must do by a deadline; see the module docstring."""

    subject: HasIdentity
    title: str
    # What is awaited, as a Swedish noun for the log: "lägesrapporten".
    thing: str
    who: str
    since: date
    due_on: date
    build_email: Callable[[date], ReminderEmail]
    part: int = 0  # which one, when several things are awaited for the same subject
    place: str = ""  # The path of the page where the office follows it up, if any.
    # The reminder days, as offsets from ``due_on``.
    days: Sequence[int] = DEFAULT_DAY_OFFSETS
    filed_under: HasIdentity | None = None  # what the mail belongs to, when that is not the subject
    # Stores the time of a reminder, for a package that shows it on its own page.
    on_reminded: Callable[[datetime], None] | None = None

    @property
    def key(self) -> Key:
        return Key(self.subject.__tablename__, self.subject.id, self.part)


awaited: Hook[[Session, date], Sequence[Awaited]] = Hook()
"""Subscribers return the items that are awaited today."""


@dataclass(frozen=True, slots=True)
class AwaitedState:
    """An awaited item with its last and next reminder days, and whether they are stopped."""

    awaited: Awaited
    last: date | None
    next: date | None
    stopped: bool


def list_awaited_states(session: Session) -> list[AwaitedState]:
    """List every awaited item with its reminder state, earliest due date first."""
    today = clock.today()
    last, stopped = queries.map_last_reminder_days(session), queries.get_stopped_keys(session)
    subscribers = filter_shown(awaited, get_hidden_features(session))
    pending_items = [
        pending for list_awaited in subscribers for pending in list_awaited(session, today)
    ]
    return [
        AwaitedState(
            pending,
            last.get(pending.key),
            None
            if pending.key in stopped
            else _compute_next_day(pending, last.get(pending.key), today),
            pending.key in stopped,
        )
        for pending in sorted(
            pending_items, key=lambda pending: (pending.due_on, pending.title, pending.key)
        )
    ]


def _compute_next_day(pending: Awaited, last_sent_on: date | None, today: date) -> date | None:
    return compute_next_reminder_day(
        pending.days,
        since=pending.since,
        due_on=pending.due_on,
        last_sent_on=last_sent_on,
        today=today,
    )


def send_due_reminders(session: Session) -> None:
    """Send the due, unstopped reminders, in office hours only. Run by the worker."""
    if not is_office_hours(clock.now()):
        return
    today = clock.today()
    for state in list_awaited_states(session):
        pending = state.awaited
        is_due = is_reminder_due(
            pending.days,
            since=pending.since,
            due_on=pending.due_on,
            last_sent_on=state.last,
            today=today,
        )
        if is_due and not state.stopped:
            _send_reminder(session, None, pending)


def _get_awaited_states(session: Session, keys: Sequence[Key]) -> list[AwaitedState]:
    """Return the states of these keys; raise DomainError if none is still awaited."""
    states = [state for state in list_awaited_states(session) if state.awaited.key in keys]
    if not states:
        raise DomainError("reminder.over")
    return states


def send_reminders(session: Session, *, actor: Actor, keys: Sequence[Key]) -> int:
    """Send reminders about these items now, and return the number of e-mails.

    Raises:
        DomainError: ``reminder.over`` when none is awaited any more, ``.sent_today``,
            ``.no_address``.
    """
    unsent = [
        state.awaited for state in _get_awaited_states(session, keys) if state.last != clock.today()
    ]
    if not unsent:
        raise DomainError("reminder.sent_today")
    email_count = sum(_send_reminder(session, actor, pending) for pending in unsent)
    if not email_count:
        raise DomainError("reminder.no_address")
    return email_count


def queue_reminder_email(
    session: Session,
    reminder: ReminderEmail,
    subject: HasIdentity,
    attachments: Sequence[dict[str, str]] = (),
) -> list[str]:
    """Queue an e-mail once per address, with any link to ``page``; return the names."""
    names_by_email = {email.lower(): name for name, email in reminder.people if email}
    sender = get_sender_name(session)
    for address, name in names_by_email.items():
        link = reminder.page and issue_link_by_address(session, email=address, target=reminder.page)
        email = reminder.email.with_paragraphs(reminder.personal.get(address, ""), link)
        queue_rendered(
            session,
            email,
            sender=sender,
            address=address,
            name=name,
            subject_type=subject.__tablename__,
            subject_id=subject.id,
            attachments=attachments,
        )
    return list(names_by_email.values())


def _send_reminder(session: Session, actor: Actor | None, pending: Awaited) -> int:
    """Queue, record and audit a reminder; return the number of recipients, maybe 0."""
    today = clock.today()
    email = pending.build_email(today)
    recipient_names = queue_reminder_email(session, email, pending.filed_under or pending.subject)
    if not recipient_names:
        return 0
    session.add(
        Reminder(
            **pending.key._asdict(),
            sent_on=today,
            sent_at=clock.now(),
            sent_by=actor.name if actor else audit_log.SYSTEM_NAME,
            people=", ".join(recipient_names),
            heading=email.email.subject,
            text=email.email.text,
        )
    )
    if pending.on_reminded:
        pending.on_reminded(clock.now())
    _record_audit(
        session, actor, pending.subject, "sent", f"påminde {pending.who} om {pending.thing}"
    )
    return len(recipient_names)


_record_audit = audit_log.Recorder("reminder")


def set_reminders_stopped(
    session: Session, *, actor: Actor, keys: Sequence[Key], should_stop: bool
) -> None:
    """Stop or resume automatic reminders about these items. Idempotent.

    Raises:
        DomainError: ``reminder.over`` when it is not awaited any more.
    """
    for state in _get_awaited_states(session, keys):
        pending, subject_key = state.awaited, state.awaited.key._asdict()
        if should_stop and not state.stopped:
            session.add(StoppedReminder(**subject_key, stopped_at=clock.now()))
            _record_audit(
                session,
                actor,
                pending.subject,
                "stopped",
                f"stoppade påminnelser om {pending.thing}",
            )
        elif state.stopped and not should_stop:
            session.execute(delete(StoppedReminder).filter_by(**subject_key))
            _record_audit(
                session,
                actor,
                pending.subject,
                "resumed",
                f"lät påminnelser om {pending.thing} gå igen",
            )
