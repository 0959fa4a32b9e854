"""Letters to those who report. They hold no figures and nothing that somebody wrote in a report."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.applications.domain.differences import day_words
from app.kernel import clock, finding, settings
from app.reminders.services import Letter, queue_letter
from app.reports import queries
from app.reports.domain import Period
from app.reports.models import ProgressReport

if TYPE_CHECKING:
    from app.followup.models import Initiative


def place(initiative: Initiative, number: int) -> str:
    """Return the path of a report."""
    return f"/insatser/{initiative.id}/rapporter/{number}"


def _letter(
    session: Session, initiative: Initiative, period: Period, heading: str, text: str
) -> Letter:
    name = finding.without_numbers(initiative.name)
    link = settings.full_address(place(initiative, period.number))
    return Letter(
        people=queries.recipients(session, initiative),
        heading=heading.format(f"{period.name.lower()}en om {name}"),
        text=(
            f"{period.name}en för {period.span} {text}\n\nÖppna rapporten här: {link}\n\n"
            "Hör av dig till kansliet om du saknar inloggning."
        ),
        why=f"du rapporterar om insatsen {name.rstrip('.')}",
    )


def _last_day(period: Period, today: date) -> str:
    day = day_words(period.due_on)
    return (
        f"Sista dagen var den {day}, så skicka den så snart ni kan."
        if period.late(today)
        else f"Sista dagen är den {day}."
    )


def reminder(session: Session, initiative: Initiative, period: Period, today: date) -> Letter:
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
