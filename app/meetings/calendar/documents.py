"""The template context for the Word document of a year's meeting plan."""

from collections.abc import Iterable
from datetime import date, datetime

from app.association.organisation.domain import (
    Charter,
    Letterhead,
    build_letterhead,
    format_genitive,
)
from app.documents.word import Properties, Value
from app.kernel.core import clock
from app.kernel.text.swedish import format_day
from app.meetings.calendar.domain import DeadlineKind, Duty, deadlines
from app.meetings.calendar.models import MeetingPlan, PlannedMeeting

Context = dict[str, Value]


def plan_context(
    plan: MeetingPlan,
    days: Iterable[PlannedMeeting],
    charter: Charter,
    association: Letterhead,
    duties: Iterable[Duty],
    *,
    today: date,
) -> Context:
    """Build the context for the meeting plan's template (SAMMANTRADESPLAN)."""
    day = clock.local_date(plan.adopted_at) if plan.adopted_at else today
    adopted = f"fastställd {day.isoformat()}" if plan.adopted_at else "förslag"
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Sammanträdesplan",
        "organ": plan.body.name,
        "datum": day.isoformat(),
        "dnr": "",
        "rubrik": f"Sammanträdesplan {plan.year}",
        "inledning": (
            f"{format_genitive(plan.body.name)} sammanträden {plan.year} ({adopted}). "
            "Ansökningar som ska "
            "tas upp vid ett sammanträde ska ha kommit in senast den dag som anges."
        ),
        "sammantraden": [_meeting(day, charter) for day in days],
        "arsuppgifter": [_duty(duty) for duty in duties],
    }


def plan_properties(plan: MeetingPlan, association: Letterhead, created: datetime) -> Properties:
    """Build the Word document properties (title, author, ...) of a meeting plan."""
    return Properties(
        title=f"Sammanträdesplan {plan.year}",
        subject=f"{format_genitive(plan.body.name)} sammanträden {plan.year}",
        keywords="sammanträdesplan",
        author=association.name,
        created=created,
        identifier=str(plan.year),
    )


def _meeting(day: PlannedMeeting, charter: Charter) -> Context:
    held = day.meeting or day  # the day follows the meeting once it has become one
    left = () if day.cancelled else deadlines(held.held_on, charter)
    days = dict.fromkeys(DeadlineKind, "–") | {one.kind: short_day(one.day) for one in left}
    return {
        "dag": short_day(held.held_on, weekday=True),
        "tid": "inställt" if day.cancelled else held.hours.text.removeprefix("kl. "),
        "plats": held.place,
        "sok_senast": days[DeadlineKind.APPLY],
        "grupp": days[DeadlineKind.GROUP],
        "kallelse": days[DeadlineKind.SUMMONS],
        "justering": days[DeadlineKind.ATTESTATION],
    }


def short_day(day: date, *, weekday: bool = False) -> str:
    """Return "fre 24 feb", or without the weekday."""
    pattern = "EEE d MMM" if weekday else "d MMM"
    return format_day(day, pattern).replace(".", "")


def _duty(duty: Duty) -> Context:
    done = f"{duty.done_on.isoformat()}, {duty.shown_reference}" if duty.done_on else ""
    return {"uppgift": duty.heading, "senast": short_day(duty.due_on), "gjort": done}
