"""The year of meetings: deadlines, a new year's days, the annual cycle and its wheel. Pure."""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from enum import StrEnum
from itertools import pairwise

from app.association.organisation.domain import Charter
from app.kernel.core.actor import has_meeting_seat, is_auditor, is_board, is_office, permission
from app.kernel.core.days import is_day_off, is_holiday
from app.kernel.text.swedish import format_day

_DAY = timedelta(days=1)
_POSTING_DAYS = 2  # rule K19
_CLOSE = 14
_NEAR = 21
_WEEKS = 52


class DeadlineKind(StrEnum):
    """What has its last day before or after a meeting."""

    APPLY = "apply"
    GROUP = "group"
    SUMMONS = "summons"
    MEETING = "meeting"
    ATTESTATION = "attestation"
    POSTING = "posting"


DEADLINE_WORDS = {
    DeadlineKind.APPLY: "Sista dag att söka",
    DeadlineKind.GROUP: "Beredande grupp",
    DeadlineKind.SUMMONS: "Kallelse senast",
    DeadlineKind.MEETING: "Sammanträde",
    DeadlineKind.ATTESTATION: "Justering senast",
    DeadlineKind.POSTING: "Anslag senast",
}


@dataclass(frozen=True, slots=True)
class Deadline:
    """One day in the way of a meeting."""

    kind: DeadlineKind
    day: date

    @property
    def word(self) -> str:
        """Return what the day is called."""
        return DEADLINE_WORDS[self.kind]


def deadlines(held_on: date, charter: Charter) -> tuple[Deadline, ...]:
    """Return the days in the way of a meeting, counted from it, in order.

    What is to be done before moves back to a working day when it falls on a day off, never
    forward; the last day of attestation is counted as the law counts it (rule K7) and moved back
    in the same way, and the notice goes up at the latest the second day after (rule K19).
    """
    attested = _working(held_on + timedelta(days=charter.attestation_days))
    before = (
        (DeadlineKind.APPLY, charter.application_days),
        (DeadlineKind.GROUP, charter.group_days),
        (DeadlineKind.SUMMONS, charter.summons_days),
    )
    return (
        *(Deadline(kind, _working(held_on - timedelta(days=days))) for kind, days in before),
        Deadline(DeadlineKind.MEETING, held_on),
        Deadline(DeadlineKind.ATTESTATION, attested),
        Deadline(DeadlineKind.POSTING, attested + timedelta(days=_POSTING_DAYS)),
    )


def _working(day: date) -> date:
    """Return the day itself, or the working day before it."""
    while is_day_off(day):
        day -= _DAY
    return day


def proposed_days(
    earlier: Iterable[date], year: int, planned: Iterable[date] = ()
) -> dict[date, date]:
    """Return a new year's days with the earlier year's that each is after: same week and weekday.

    A day off gives way to the nearest working day, and one outside the year, as week 53 may be, to
    the nearest in it; two never come on the same day. What lies close to a meeting that is
    ``planned`` already is left out.
    """
    kept = set(planned)
    found: dict[date, date] = {}
    for day in sorted(set(earlier)):
        wanted = _same_week(day, year)
        if all(abs((wanted - other).days) > _NEAR for other in kept):
            found[_nearest(wanted, year, set(found))] = day
    return found


def _same_week(day: date, year: int) -> date:
    week = min(day.isocalendar().week, _WEEKS)
    found = date.fromisocalendar(year, week, day.isoweekday())
    return max(date(year, 1, 1), min(found, date(year, 12, 31)))


def _nearest(day: date, year: int, taken: set[date]) -> date:
    """Return the working day nearest to a day within the year; the later of two as near."""
    around = (day + sign * n * _DAY for n in range(366) for sign in (1, -1))
    return next(
        found
        for found in around
        if found.year == year and found not in taken and not is_day_off(found)
    )


def _off(day: date) -> str:
    """Return why nobody is expected at work."""
    if is_holiday(day):
        return "helgdag eller helgdagsafton"
    return format_day(day, "EEEE")


def shortcomings(days: Iterable[date], year: int, today: date) -> list[str]:
    """Return what is unwise about a year's meetings, in sentences (rules F18, F20).

    What has been cannot be changed, and is not pointed out.
    """
    held = sorted(set(days))
    coming = [day for day in held if day >= today]
    found = [f"D{_long(day)[1:]} är en {_off(day)}." for day in coming if is_day_off(day)]
    found += [
        f"Det är mindre än två veckor mellan {_long(one)} och {_long(other)}."
        for one, other in pairwise(held)
        if (other - one).days < _CLOSE and other >= today
    ]
    if _none_between(date(year, 9, 1), date(year, 11, 30), held, today):
        found.append(
            "Inget sammanträde ligger mellan den 1 september och den 30 november, då budgeten "
            f"för {year + 1} ska beslutas."
        )
    if _none_between(date(year, 1, 1), date(year, 3, 31), held, today):
        found.append(
            "Inget sammanträde ligger före den 31 mars, då årsredovisningen för "
            f"{year - 1} ska vara upprättad."
        )
    return found


def _none_between(first: date, last: date, days: Iterable[date], today: date) -> bool:
    return today <= last and not any(first <= day <= last for day in days)


def _long(day: date) -> str:
    return f"den {format_day(day, 'd MMMM')}"


class PlanState(StrEnum):
    """A plan is a proposal until its days have become meetings."""

    PROPOSED = "proposed"
    ADOPTED = "adopted"


PLAN_WORDS = {PlanState.PROPOSED: "Förslag", PlanState.ADOPTED: "Fastställd"}

SENTENCES = {
    "plan.exists": "Det finns redan en plan för {year}. Öppna den i stället.",
    "plan.wrong_year": "Välj en dag under {year}. Planen gäller det året.",
    "plan.day_taken": "Planen har redan ett sammanträde den dagen. Välj en annan dag.",
    "plan.empty": "Planen har inga sammanträden. Lägg till minst ett och fastställ sedan planen.",
    "plan.already_meeting": (
        "Sammanträdet är redan planerat. Ändra dagen på sammanträdets egen sida."
    ),
    "plan.no_place": "Skriv var sammanträdet hålls.",
    "duty.future": "Ange dagens datum eller ett tidigare.",
    "duty.no_reference": "Skriv var det beslutades eller lämnades, till exempel § 45.",
}


class DutyKind(StrEnum):
    """What has its day in the year."""

    ANNUAL_REPORT = "annual_report"
    CONSULTATION = "consultation"
    BUDGET = "budget"


# What each is called, month and day from which it is pointed out, its last day, and the year that
# it is about.
_ASKED = {
    DutyKind.ANNUAL_REPORT: ("Årsredovisning för {year}", (3, 1), (3, 31), -1),  # rule F20
    DutyKind.CONSULTATION: (
        "Samråd med medlemmarna om budgeten för {year}",
        (9, 1),
        (10, 31),
        1,
    ),
    DutyKind.BUDGET: ("Verksamhetsplan och budget för {year}", (10, 1), (11, 30), 1),  # rule F18
}


@dataclass(frozen=True, slots=True)
class Duty:
    """One thing that a year asks for; ``done_on`` is None until it is done."""

    kind: DutyKind
    heading: str
    remind_from: date
    due_on: date
    done_on: date | None = None
    reference: str = ""
    earlier: bool = False  # its day had passed when the association began here

    @property
    def shown_reference(self) -> str:
        return NOT_OURS_LABEL if self.reference == NOT_OURS else self.reference


NOT_OURS = "Gäller inte oss"  # stored in a duty's reference
NOT_OURS_LABEL = "Inte aktuellt"


def duties(
    year: int, done: Mapping[DutyKind, tuple[date, str]], began: date = date.min
) -> tuple[Duty, ...]:
    """Return what a calendar year asks for, in order; ``done`` is the day and where (§ 45)."""
    found = (
        Duty(
            kind,
            heading.format(year=year + about),
            date(year, *first),
            date(year, *last),
            *done.get(kind, ()),
        )
        for kind, (heading, first, last, about) in _ASKED.items()
    )
    return tuple(replace(one, earlier=one.due_on < began) for one in found)


def duty_lateness(duty: Duty, today: date) -> str:
    """Return "done", "earlier", "coming", "due" from the day of reminding, or "late" (F18, F20)."""
    if duty.done_on is not None:
        return "done"
    if duty.earlier:
        return "earlier"
    if today > duty.due_on:
        return "late"
    return "due" if today >= duty.remind_from else "coming"


def outstanding(asked: Sequence[Duty], today: date) -> list[Duty]:
    """Return what is due or late, of each kind the latest whose time has come.

    Last year's samråd has no point once its budget is decided.
    """
    decided = {one.due_on.year for one in asked if one.kind is DutyKind.BUDGET and one.done_on}
    latest = {one.kind: one for one in asked if one.remind_from <= today}
    return [
        one
        for one in asked
        if one is latest.get(one.kind)
        and duty_lateness(one, today) in {"due", "late"}
        and not (one.kind is DutyKind.CONSULTATION and one.due_on.year in decided - {today.year})
    ]


SIZE = 400  # of the square that the wheel is drawn in
_CENTRE = SIZE / 2
_RIM, _HUB, _WORDS = 180.0, 96.0, 158.0
_RADII = {"meeting": 128.0, "deadline": 110.0, "duty": 142.0}
_MONTHS = ("jan", "feb", "mar", "apr", "maj", "jun", "jul", "aug", "sep", "okt", "nov", "dec")


@dataclass(frozen=True, slots=True)
class Mark:
    """A dot on the wheel: what kind, where, and what it is."""

    kind: str
    x: float
    y: float
    label: str


@dataclass(frozen=True, slots=True)
class Month:
    """A month on the wheel: the line where it begins, and where its name stands."""

    name: str
    x1: float
    y1: float
    x2: float
    y2: float
    name_x: float
    name_y: float


@dataclass(frozen=True, slots=True)
class Wheel:
    """Everything that is drawn."""

    year: int
    months: tuple[Month, ...]
    marks: tuple[Mark, ...]
    today: tuple[float, float, float, float] | None = None  # a hand from the hub to the rim


def wheel(year: int, days: Iterable[tuple[str, date, str]], today: date | None = None) -> Wheel:
    """Return the wheel of a year from (kind, day, label); days of other years are left out.

    January begins at the top, and the year goes clockwise.
    """
    marks = tuple(
        Mark(kind, *_point(day, _RADII[kind]), label)
        for kind, day, label in days
        if day.year == year
    )
    hand = (*_point(today, _HUB), *_point(today, _RIM)) if today and today.year == year else None
    return Wheel(year, tuple(_month(year, number) for number in range(1, 13)), marks, hand)


def _month(year: int, number: int) -> Month:
    first, middle = date(year, number, 1), date(year, number, 15)
    return Month(
        _MONTHS[number - 1], *_point(first, _HUB), *_point(first, _RIM), *_point(middle, _WORDS)
    )


def _point(day: date, radius: float) -> tuple[float, float]:
    length = (date(day.year + 1, 1, 1) - date(day.year, 1, 1)).days
    turn = 2 * math.pi * (day.timetuple().tm_yday - 1) / length
    x = _CENTRE + radius * math.sin(turn)
    y = _CENTRE - radius * math.cos(turn)
    return round(x, 1), round(y, 1)


SEE_PLAN = permission("planning.see", is_office, is_board, is_auditor)
MAKE_PLAN = permission("planning.make", is_office)
# One's own calendar address: whoever has meetings to see.
OWN_CALENDAR = permission("planning.own_calendar", is_office, has_meeting_seat, is_auditor)
