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
the office follows them at ``/paminnelser``. Subscribe to ``urgently_awaited`` instead if the
reminders must also go out on days off.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.accounts.services.entry_links import issue_link_by_address
from app.association.organisation.queries import get_hidden_features
from app.association.reminders import queries
from app.association.reminders.domain import DEFAULT_DAY_OFFSETS, Key, ReminderPlan
from app.association.reminders.models import Reminder, ReminderMessage, StoppedReminder
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.days import is_office_hours, is_too_early_to_remind
from app.kernel.core.errors import DomainError
from app.kernel.core.features import filter_shown
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.kernel.database.audit_log import HasIdentity
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templating import Email, find_secret_case, queue_rendered, withhold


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

    @property
    def key(self) -> Key:
        return Key(self.subject.__tablename__, self.subject.id, self.part)

    @property
    def sort_key(self) -> tuple[date, str, Key]:
        return self.due_on, self.title, self.key


awaited: Hook[[Session, date], Sequence[Awaited]] = Hook()
"""Subscribers return the items that are awaited today."""
urgently_awaited: Hook[[Session, date], Sequence[Awaited]] = Hook()
"""The same for what board members must do within days, such as signing the minutes."""


@dataclass(frozen=True, slots=True)
class AwaitedState:
    """An awaited item with the plan of its reminders, and whether they are stopped."""

    awaited: Awaited
    plan: ReminderPlan
    stopped: bool

    @property
    def last(self) -> date | None:
        """The day of the latest reminder."""
        return self.plan.last_sent_on

    @property
    def next(self) -> date | None:
        """The day of the next automatic reminder."""
        return None if self.stopped else self.plan.find_next_day(clock.today())


def list_awaited_states(session: Session) -> list[AwaitedState]:
    """List every awaited item with its reminder state, earliest due date first."""
    states = [*_load_states(session, is_urgent=True), *_load_states(session, is_urgent=False)]
    return sorted(states, key=lambda state: state.awaited.sort_key)


def _load_states(session: Session, *, is_urgent: bool) -> list[AwaitedState]:
    hook = urgently_awaited if is_urgent else awaited
    pending_items = [
        pending
        for list_awaited in filter_shown(hook, get_hidden_features(session))
        for pending in list_awaited(session, clock.today())
    ]
    if not pending_items:
        return []
    last, stopped = queries.map_last_reminder_days(session), queries.get_stopped_keys(session)
    return [
        AwaitedState(
            pending,
            ReminderPlan(pending.days, pending.since, pending.due_on, last.get(pending.key), is_urgent),
            pending.key in stopped,
        )
        for pending in sorted(pending_items, key=lambda pending: pending.sort_key)
    ]


def send_due_reminders(session: Session) -> None:
    """Send the ordinary reminders that are due, in office hours only. Run by the worker."""
    if is_office_hours(clock.now()):
        _send_due(session, _load_states(session, is_urgent=False))


def send_urgent_reminders(session: Session) -> None:
    """Send the urgent reminders that are due, from the morning of any day. Run by the worker."""
    if not is_too_early_to_remind(clock.now()):
        _send_due(session, _load_states(session, is_urgent=True))


def _send_due(session: Session, states: Sequence[AwaitedState]) -> None:
    for state in states:
        if not state.stopped and state.plan.is_due(clock.today()):
            send_reminder(session, None, state.awaited)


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
    unsent = [state.awaited for state in _get_awaited_states(session, keys) if state.last != clock.today()]
    if not unsent:
        raise DomainError("reminder.sent_today")
    email_count = sum(send_reminder(session, actor, pending) for pending in unsent)
    if not email_count:
        raise DomainError("reminder.no_address")
    return email_count


def queue_reminder_email(
    session: Session,
    reminder: ReminderEmail,
    subject: HasIdentity,
    attachments: Sequence[dict[str, str]] = (),
    *,
    actor: Actor | None = None,
) -> list[tuple[str, OutboxMessage]]:
    """Queue an e-mail once per address, with any link to ``page``; return each name with its message.

    A link that creates a login is logged as ``actor``'s invitation.
    """
    names_by_email = {email.lower(): name for name, email in reminder.people if email}
    sender = get_sender_name(session)
    queued = []
    for address, name in names_by_email.items():
        link = reminder.page and issue_link_by_address(session, actor=actor, email=address, target=reminder.page)
        email = reminder.email.with_paragraphs(reminder.personal.get(address, ""), link)
        message = queue_rendered(
            session,
            email,
            sender=sender,
            address=address,
            name=name,
            subject_type=subject.__tablename__,
            subject_id=subject.id,
            attachments=attachments,
        )
        queued.append((name, message))
    return queued


def send_reminder(session: Session, actor: Actor | None, pending: Awaited) -> int:
    """Queue and log a reminder, due or not; return the number of recipients, maybe 0.

    Only the day's first reminder about an item is listed on the page of reminders.
    """
    today = clock.today()
    reminder = pending.build_email(today)
    about = pending.filed_under or pending.subject
    queued = queue_reminder_email(session, reminder, about, actor=actor)
    if not queued:
        return 0
    row = queries.find_reminder(session, pending.key, today)
    if row is None:
        case = find_secret_case(session, about.__tablename__, about.id)
        email = withhold(reminder.email, case) if case else reminder.email
        row = Reminder(
            **pending.key._asdict(),
            sent_on=today,
            sent_at=clock.now(),
            sent_by=actor.name if actor else audit_log.SYSTEM_NAME,
            people=", ".join(name for name, _ in queued),
            heading=email.subject,
            text=email.text,
        )
        session.add(row)
    session.flush()
    session.add_all(ReminderMessage(message_id=message.id, reminder_id=row.id) for _, message in queued)
    _record_audit(session, actor, pending.subject, "sent", f"påminde {pending.who} om {pending.thing}")
    return len(queued)


_record_audit = audit_log.Recorder("reminder")


def set_reminders_stopped(session: Session, *, actor: Actor, keys: Sequence[Key], should_stop: bool) -> None:
    """Stop or resume automatic reminders about these items. Idempotent.

    Raises:
        DomainError: ``reminder.over`` when it is not awaited any more.
    """
    for state in _get_awaited_states(session, keys):
        pending, subject_key = state.awaited, state.awaited.key._asdict()
        if should_stop and not state.stopped:
            session.add(StoppedReminder(**subject_key, stopped_at=clock.now()))
            _record_audit(session, actor, pending.subject, "stopped", f"stoppade påminnelser om {pending.thing}")
        elif state.stopped and not should_stop:
            session.execute(delete(StoppedReminder).filter_by(**subject_key))
            _record_audit(session, actor, pending.subject, "resumed", f"lät påminnelser om {pending.thing} gå igen")
