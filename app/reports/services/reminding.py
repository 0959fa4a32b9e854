"""Which reports the owners are reminded of, and when (rule LATE)."""

from collections.abc import Iterable, Iterator
from datetime import date, timedelta
from functools import partial

from sqlalchemy.orm import Session

from app.association import queries as association
from app.reminders.services import Awaited
from app.reports import notifications, queries
from app.reports.queries import Schedule

_AHEAD = 30  # days before its last day that a report is something to do
_TO_MEND = timedelta(days=7)  # from sending back to reminding


def awaited(session: Session, today: date) -> list[Awaited]:
    """Return the next report of each initiative, once it is near."""
    return list(awaited_of(session, queries.every_schedule(session), today))


def awaited_of(session: Session, schedules: Iterable[Schedule], today: date) -> Iterator[Awaited]:
    """Yield one for each initiative, so that an owner who is far behind gets one letter."""
    charter = association.charter(session)
    before, after = charter.report_days_before, charter.report_days_after
    for own in schedules:
        period = own.owed
        if period is None:
            continue
        returned_on = None if period.unsent else own.rows[period.number].returned_on
        due_on = period.due_on
        # The days of those that wait behind it count too, or one missing report would silence all.
        marks = [one.due_on for one in own.periods if one.owed]
        days = [(day - due_on).days + step for day in marks for step in (-before, 0, after)]
        if returned_on:
            days.append((returned_on + _TO_MEND - due_on).days)
        thing = "slutrapporten" if period.final else period.title.lower()
        near = period.starts_on <= today and (due_on - today).days <= max(before, _AHEAD)
        if returned_on or near or period.ends_on < today:
            yield Awaited(
                subject=own.initiative,
                title=own.initiative.name,
                thing=f"{thing} (återsänd)" if returned_on else thing,
                who=own.initiative.owner,
                since=returned_on or period.starts_on,
                due_on=due_on,
                days=days,
                place=notifications.place(own.initiative, period.number),
                letter=partial(notifications.reminder, session, own.initiative, period),
            )
