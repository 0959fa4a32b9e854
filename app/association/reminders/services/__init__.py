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

It lists only what is still missing. ``build_email`` is called with today's date and must not write, since
pages call it to learn who can be reached. The worker sends reminders on working days, never at
night and never twice, and the office follows them under *Väntar på andra*. Subscribe to
``urgently_awaited`` instead if the reminders must also go out on days off.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.organisation.queries import get_hidden_features
from app.association.organisation.queries.departures import may_email
from app.association.reminders import queries
from app.association.reminders.domain import DEFAULT_DAY_OFFSETS, Key, ReminderPlan
from app.association.reminders.models import Reminder, ReminderMessage, StoppedReminder
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.days import is_office_hours, is_too_early_to_remind
from app.kernel.core.errors import DomainError
from app.kernel.core.features import filter_shown
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db, secrecy, write_lock
from app.kernel.database.audit_log import HasIdentity
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templates import Email, find_secret_case, queue_rendered, withhold


@dataclass(frozen=True, slots=True)
class ReminderEmail:
    """An e-mail and its recipients; ``people`` are names with addresses."""

    people: Sequence[tuple[str, str]]
    email: Email
    attachments: Sequence[dict[str, str]] = ()
    # Returns a last paragraph by lower-case address. Called only when the e-mail is queued, so it may store new links.
    issue_personal: Callable[[], Mapping[str, str]] = dict

    @property
    def names_by_address(self) -> dict[str, str]:
        return {address.lower(): name for name, address in self.people if address}


@dataclass(frozen=True, slots=True)
class Switch:
    """A subject's own setting for its reminders. It replaces the stored stop, so that only one of them decides."""

    is_on: bool
    turn: Callable[[Actor, bool], None]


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
    switch: Switch | None = None
    # The people who can each do it alone, by id. It is their own task, so they do not wait for it.
    responsible_ids: Collection[int] = ()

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

    def find_obstacle(self, session: Session) -> str | None:
        """Return the error code that refuses a reminder now, or None. Pages offer their button by the same answer."""
        today = clock.today()
        if self.last == today:
            return "reminder.sent_today"
        addresses = self.awaited.build_email(today).names_by_address
        if not addresses:
            return "reminder.no_address"
        return None if any(may_email(session, address) for address in addresses) else "reminder.recipient_gone"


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
    return build_states(session, pending_items, is_urgent=is_urgent)


def build_states(session: Session, pending_items: Sequence[Awaited], *, is_urgent: bool = False) -> list[AwaitedState]:
    """Add to each item what has been sent and stopped, earliest due date first."""
    if not pending_items:
        return []
    last, stopped = queries.map_last_reminder_days(session), queries.get_stopped_keys(session)
    return [
        AwaitedState(
            pending,
            ReminderPlan(pending.days, pending.since, pending.due_on, last.get(pending.key), is_urgent),
            not pending.switch.is_on if pending.switch else pending.key in stopped,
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
    due = [state.awaited for state in states if not state.stopped and state.plan.is_due(clock.today())]
    if db.is_read_only(session):  # the worker's try without the lock: compile the slow secrecy queries now
        for pending in due:
            secrecy.list_grounds(session, pending.filed_under or pending.subject)
    for pending in due:
        recipient_count = send_reminder(session, None, pending)
        if recipient_count and write_lock.is_batch_over(session):
            return  # the rest are still due in the next round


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
    states = _get_awaited_states(session, keys)
    obstacles = [state.find_obstacle(session) for state in states]
    if all(obstacles):
        raise DomainError(min(filter(None, obstacles)))
    possible = [state for state, obstacle in zip(states, obstacles, strict=True) if not obstacle]
    return sum(send_reminder(session, actor, state.awaited) for state in possible)


def queue_reminder_email(
    session: Session, reminder: ReminderEmail, subject: HasIdentity, *, actor: Actor | None = None
) -> list[tuple[str, OutboxMessage]]:
    """Queue an e-mail once per address, and return each name with its message.

    A link that creates a login is logged as ``actor``'s invitation.
    """
    recipients = {address: name for address, name in reminder.names_by_address.items() if may_email(session, address)}
    if not recipients:
        return []
    personal = reminder.issue_personal()
    sender = get_sender_name(session)
    queued = []
    for address, name in recipients.items():
        message = queue_rendered(
            session,
            reminder.email.with_paragraphs(personal.get(address, "")),
            sender=sender,
            address=address,
            name=name,
            subject_type=subject.__tablename__,
            subject_id=subject.id,
            attachments=reminder.attachments,
            actor=actor,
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


def set_reminders_stopped(session: Session, *, actor: Actor, keys: Sequence[Key], should_stop: bool) -> list[Awaited]:
    """Stop or resume automatic reminders about these items, and return the items. Idempotent.

    Raises:
        DomainError: ``reminder.over`` when it is not awaited any more.
    """
    states = _get_awaited_states(session, keys)
    for pending in (state.awaited for state in states if state.stopped != should_stop):
        reminders = f"påminnelser till {pending.who} om {pending.thing}"
        if pending.switch:
            pending.switch.turn(actor, not should_stop)
        elif should_stop:
            session.add(StoppedReminder(**pending.key._asdict(), stopped_at=clock.now()))
            _record_audit(session, actor, pending.subject, "stopped", f"stoppade {reminders}")
        else:
            session.execute(delete(StoppedReminder).filter_by(**pending.key._asdict()))
            _record_audit(session, actor, pending.subject, "resumed", f"återupptog {reminders}")
    return [state.awaited for state in states]
