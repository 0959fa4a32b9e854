"""Letters to those who report, and when they are reminded (rule LATE).

The letters hold no figures and nothing that somebody wrote in a report.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import date, timedelta
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.reminders.services import Awaited, ReminderLetter, queue_letter
from app.funding.reports import queries
from app.funding.reports.domain import Period
from app.funding.reports.models import ProgressReport
from app.funding.reports.queries import Schedule
from app.kernel.core import clock
from app.kernel.text import sensitive
from app.kernel.text.swedish import format_day

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def place(initiative: Initiative, number: int) -> str:
    """Return the path of a report."""
    return f"/insatser/{initiative.id}/rapporter/{number}"


def _letter(
    session: Session, initiative: Initiative, period: Period, heading: str, text: str
) -> ReminderLetter:
    name = sensitive.mask_personal_numbers(initiative.name)
    return ReminderLetter(
        people=queries.recipients(session, initiative),
        heading=heading.format(f"{period.name.lower()}en om {name}"),
        text=(
            f"{period.name}en för {period.span} {text}\n\n"
            "Hör av dig till kansliet om du inte kommer in. Öppna rapporten här:"
        ),
        page=place(initiative, period.number),
        why=f"du rapporterar om insatsen {name.rstrip('.')}",
    )


def _last_day(period: Period, today: date) -> str:
    day = format_day(period.deadline)
    return (
        f"Sista dagen var den {day}, så skicka den så snart ni kan."
        if period.late(today)
        else f"Sista dagen är den {day}."
    )


def reminder(
    session: Session, initiative: Initiative, period: Period, today: date
) -> ReminderLetter:
    """Return the reminder of a report."""
    state = "är inte inskickad" if period.unsent else "är återsänd och behöver skickas in igen"
    text = f"{state}. {_last_day(period, today)} Det ni skriver sparas efter hand."
    return _letter(session, initiative, period, "Påminnelse: skicka in {}", text)


def accepted(session: Session, initiative: Initiative, row: ProgressReport) -> None:
    """Tell the owner that the report is accepted."""
    letter = _letter(session, initiative, row.period, "Godkänd: {}", "är godkänd. Tack!")
    queue_letter(session, letter, initiative)


def returned(session: Session, initiative: Initiative, row: ProgressReport) -> None:
    """Tell the owner what has to change."""
    when = _last_day(row.period, clock.today())
    text = f"behöver ändras och skickas in igen. {when} Kansliet skriver:\n\n{row.remark}"
    queue_letter(session, _letter(session, initiative, row.period, "Ändra {}", text), initiative)


def queue_extension(
    session: Session, initiative: Initiative, row: ProgressReport, reason: str
) -> None:
    """Tell the owner the new last day."""
    text = f"har fått mer tid. {_last_day(row.period, clock.today())} Kansliet skriver:\n\n{reason}"
    letter = _letter(session, initiative, row.period, "Ny sista dag för {}", text)
    queue_letter(session, letter, initiative)


_AHEAD = 30  # days before its last day that a report is something to do
_TO_MEND = timedelta(days=7)  # from sending back to reminding


def awaited(session: Session, today: date) -> list[Awaited]:
    """Return the next report of each initiative, once it is near."""
    return list(awaited_of(session, queries.every_schedule(session), today))


def awaited_of(session: Session, schedules: Iterable[Schedule], today: date) -> Iterator[Awaited]:
    """Yield one for each initiative, so that an owner who is far behind gets one letter."""
    charter = organisation.charter(session)
    before, after = charter.report_days_before, charter.report_days_after
    for own in schedules:
        period = own.owed
        if period is None:
            continue
        returned_on = None if period.unsent else own.rows[period.number].returned_on
        due_on = period.deadline
        # The days of those that wait behind it count too, or one missing report would silence all.
        marks = [report.deadline for report in own.periods if report.owed]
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
                place=place(own.initiative, period.number),
                letter=partial(reminder, session, own.initiative, period),
            )
