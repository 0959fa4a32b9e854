"""The template context for the Word document of a year's meeting plan."""

from collections.abc import Iterable
from datetime import date, datetime

from app.association.organisation.domain.bodies import format_genitive
from app.association.organisation.domain.charter import Charter
from app.association.organisation.domain.letterhead import Letterhead, build_letterhead
from app.documents.word import Properties, Value
from app.kernel.core import clock
from app.kernel.text.swedish import format_day
from app.meetings.calendar.domain import DeadlineKind, Duty, DutyOccurrence, compute_deadlines
from app.meetings.calendar.models import MeetingPlan, PlannedMeeting

Context = dict[str, Value]


def build_plan_context(
    plan: MeetingPlan,
    days: Iterable[PlannedMeeting],
    charter: Charter,
    association: Letterhead,
    duties: Iterable[Duty | DutyOccurrence],
    *,
    today: date,
) -> Context:
    """Build the context for the meeting plan's template (SAMMANTRADESPLAN)."""
    day = clock.local_date(plan.adopted_at) if plan.adopted_at else today
    status_text = f"fastställd {day.isoformat()}" if plan.adopted_at else "förslag"
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Sammanträdesplan",
        "organ": plan.body.name,
        "datum": day.isoformat(),
        "dnr": "",
        "rubrik": f"Sammanträdesplan {plan.year}",
        "inledning": (
            f"{format_genitive(plan.body.name)} sammanträden {plan.year} ({status_text}). "
            "Ansökningar som ska "
            "tas upp vid ett sammanträde ska ha kommit in senast den dag som anges."
        ),
        "sammantraden": [_build_meeting_row(day, charter) for day in days],
        "arsuppgifter": [_build_duty_row(duty) for duty in sorted(duties, key=lambda duty: duty.due_on)],
    }


def build_plan_properties(plan: MeetingPlan, association: Letterhead, created: datetime) -> Properties:
    """Build the Word document properties (title, author, ...) of a meeting plan."""
    return Properties(
        title=f"Sammanträdesplan {plan.year}",
        subject=f"{format_genitive(plan.body.name)} sammanträden {plan.year}",
        keywords="sammanträdesplan",
        author=association.name,
        created=created,
        identifier=str(plan.year),
    )


def _build_meeting_row(day: PlannedMeeting, charter: Charter) -> Context:
    meeting = day.meeting or day  # the day follows the meeting once it has become one
    meeting_deadlines = () if day.cancelled else compute_deadlines(meeting.held_on, charter)
    days_by_kind = dict.fromkeys(DeadlineKind, "–") | {
        deadline.kind: format_short_day(deadline.day) for deadline in meeting_deadlines
    }
    called_off = "kunde inte hållas" if day.meeting and day.meeting.not_held_cause else "inställt"
    return {
        "dag": format_short_day(meeting.held_on, weekday=True),
        "tid": called_off if day.cancelled else meeting.hours.text.removeprefix("kl. "),
        "plats": meeting.place,
        "sok_senast": days_by_kind[DeadlineKind.APPLY],
        "grupp": days_by_kind[DeadlineKind.GROUP],
        "kallelse": days_by_kind[DeadlineKind.SUMMONS],
        "justering": days_by_kind[DeadlineKind.ATTESTATION],
    }


def format_short_day(day: date, *, weekday: bool = False) -> str:
    """Return "fre 24 feb", or without the weekday."""
    pattern = "EEE d MMM" if weekday else "d MMM"
    return format_day(day, pattern).replace(".", "")


def _build_duty_row(duty: Duty | DutyOccurrence) -> Context:
    done = f"{duty.done_on.isoformat()}, {duty.shown_reference}" if duty.done_on else ""
    return {"uppgift": duty.heading, "senast": format_short_day(duty.due_on), "gjort": done}
