"""E-mails about progress reports, and the schedule of reminders (rule LATE).

The e-mails hold nothing that was written in a report.
"""

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from datetime import date, timedelta
from functools import cache, partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.reminders.domain import Key
from app.association.reminders.queries import get_stopped_keys
from app.association.reminders.services import Awaited, ReminderEmail, queue_reminder_email
from app.funding.reports.domain.periods import Period
from app.funding.reports.models import ProgressReport, ReportVersion
from app.funding.reports.queries import access
from app.funding.reports.queries.schedules import Schedule, list_unfinished_schedules
from app.kernel.mail.templates import Email, render_email

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_MapRecipients = Callable[[], Mapping[int, Sequence[tuple[str, str]]]]


def build_report_path(initiative: Initiative, number: int) -> str:
    return f"/insatser/{initiative.id}/rapporter/{number}"


def queue_to_owner(session: Session, initiative: Initiative, email: Email) -> None:
    people = access.list_initiative_recipients(session, initiative)
    queue_reminder_email(session, ReminderEmail(people, email), initiative)


def _build_reminder(
    map_recipients: _MapRecipients, initiative: Initiative, period: Period, today: date
) -> ReminderEmail:
    email = render_email("funding/reports/email/reminder.txt", initiative=initiative, period=period, today=today)
    return ReminderEmail(map_recipients()[initiative.id], email)


def queue_costs_stated(
    session: Session, initiative: Initiative, report: ProgressReport, version: ReportVersion, *, is_change: bool
) -> None:
    """E-mail the owner which costs are not accepted, and why."""
    email = render_email(
        "funding/reports/email/costs_stated.txt",
        initiative=initiative,
        period=report.period,
        refusals=[(line, refusal) for line, refusal in version.refusals.items() if refusal.ore],
        is_change=is_change,
    )
    queue_to_owner(session, initiative, email)


_DAYS_AHEAD = 30  # a report becomes a task this many days before its deadline
_TIME_TO_CORRECT = timedelta(days=7)  # from sending back to reminding


def list_awaited(session: Session, today: date, schedules: Sequence[Schedule] | None = None) -> list[Awaited]:
    """Return the reports to remind about, of these schedules or of all."""
    schedules = list_unfinished_schedules(session) if schedules is None else schedules
    return list(iter_awaited(session, schedules, today, get_stopped_keys(session) if schedules else ()))


def iter_awaited(
    session: Session, schedules: Sequence[Schedule], today: date, stopped: Container[Key] = ()
) -> Iterator[Awaited]:
    """Yield each initiative's next owed report, once it is near, overdue or returned.

    An owner who is far behind gets one e-mail, so later reports follow only after those that are ``stopped``.
    An own project has no owner to remind.
    """
    charter = settings_queries.get_charter(session)
    before, after = charter.report_days_before, charter.report_days_after
    behind = [schedule for schedule in schedules if schedule.owed and not schedule.initiative.is_own]
    map_recipients = cache(partial(access.list_recipients, session, [schedule.initiative for schedule in behind]))
    for schedule in behind:
        owed = [period for period in schedule.periods if period.owed]
        for index, period in enumerate(owed):
            returned_on = None if period.unsent else schedule.rows[period.number].returned_on
            due_on = period.deadline
            is_near = period.starts_on <= today and (due_on - today).days <= max(before, _DAYS_AHEAD)
            if not (returned_on or is_near or period.ends_on < today):
                break
            # Later overdue reports add their reminder days, or one missing report would silence all.
            days = [(later.deadline - due_on).days + step for later in owed[index:] for step in (-before, 0, after)]
            if returned_on:
                days.append((returned_on + _TIME_TO_CORRECT - due_on).days)
            thing = "slutrapporten" if period.final else period.title.lower()
            report = Awaited(
                subject=schedule.initiative,
                part=period.number,
                title=schedule.initiative.name,
                thing=f"{thing} (återsänd)" if returned_on else thing,
                who=schedule.initiative.owner,
                since=returned_on or period.starts_on,
                due_on=due_on,
                days=days,
                place=build_report_path(schedule.initiative, period.number),
                build_email=partial(_build_reminder, map_recipients, schedule.initiative, period),
            )
            yield report
            if report.key not in stopped:
                break
