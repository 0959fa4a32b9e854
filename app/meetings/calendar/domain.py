"""The year of meetings: deadlines, a new year's days, the annual cycle and its wheel. Pure."""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum
from itertools import pairwise

from app.association.organisation.domain.charter import Charter
from app.kernel.core.actor import has_meeting_seat, is_auditor, is_board, is_office, permission
from app.kernel.core.days import is_day_off, is_holiday, working_day_on_or_before
from app.kernel.text.swedish import format_day

_DAY = timedelta(days=1)
_POSTING_DAYS = 2  # rule K19
_MIN_DAYS_BETWEEN_MEETINGS = 14
_MIN_DAYS_FROM_PLANNED = 21
_LAST_COMMON_WEEK = 52


class DeadlineKind(StrEnum):
    """A kind of deadline before or after a meeting."""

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
    """One deadline of a meeting."""

    kind: DeadlineKind
    day: date

    @property
    def word(self) -> str:
        """The deadline's Swedish label."""
        return DEADLINE_WORDS[self.kind]


def compute_deadlines(held_on: date, charter: Charter) -> tuple[Deadline, ...]:
    """Compute a meeting's deadlines from its date, in order.

    A deadline before the meeting that falls on a day off moves back to a working day, never
    forward. The last day of attestation is counted as the law counts it (rule K7) and moved back in
    the same way. The notice is posted at the latest the second day after that (rule K19).
    """
    attestation_day = working_day_on_or_before(held_on + timedelta(days=charter.attestation_days))
    days_before = (
        (DeadlineKind.APPLY, charter.application_days),
        (DeadlineKind.GROUP, charter.group_days),
        (DeadlineKind.SUMMONS, charter.summons_days),
    )
    return (
        *(Deadline(kind, working_day_on_or_before(held_on - timedelta(days=days))) for kind, days in days_before),
        Deadline(DeadlineKind.MEETING, held_on),
        Deadline(DeadlineKind.ATTESTATION, attestation_day),
        Deadline(DeadlineKind.POSTING, attestation_day + timedelta(days=_POSTING_DAYS)),
    )


def propose_meeting_days(earlier_days: Iterable[date], year: int, planned: Iterable[date] = ()) -> dict[date, date]:
    """Propose a year's meeting days from an earlier year's: the same week and weekday.

    Maps each new day to the day that it is based on. A day off moves to the nearest working day,
    and a day outside the year (week 53) to the nearest inside it; no two share a day. A day close
    to one already ``planned`` is left out.
    """
    planned_days = set(planned)
    old_day_by_new: dict[date, date] = {}
    for day in sorted(set(earlier_days)):
        target_day = _same_weekday_in_year(day, year)
        if all(abs((target_day - other).days) > _MIN_DAYS_FROM_PLANNED for other in planned_days):
            old_day_by_new[_nearest_free_working_day(target_day, year, set(old_day_by_new))] = day
    return old_day_by_new


def _same_weekday_in_year(day: date, year: int) -> date:
    """Return the same ISO week and weekday in another year, clamped to that year."""
    week = min(day.isocalendar().week, _LAST_COMMON_WEEK)
    same_weekday = date.fromisocalendar(year, week, day.isoweekday())
    return max(date(year, 1, 1), min(same_weekday, date(year, 12, 31)))


def _nearest_free_working_day(day: date, year: int, used_days: set[date]) -> date:
    """Return the nearest unused working day within the year; the later one on a tie."""
    candidates = (day + sign * n * _DAY for n in range(366) for sign in (1, -1))
    in_year = (candidate for candidate in candidates if candidate.year == year)
    return next(candidate for candidate in in_year if candidate not in used_days and not is_day_off(candidate))


def _describe_day_off(day: date) -> str:
    """Return the Swedish name for a day off: a holiday, or its weekday."""
    if is_holiday(day):
        return "helgdag eller helgdagsafton"
    return format_day(day, "EEEE")


def check_meeting_plan(days: Iterable[date], year: int, today: date) -> list[str]:
    """Warn of days off, meetings too close, and none for the budget or annual report.

    The warnings are in Swedish (rules F18, F20). Past days cannot be changed, so they give none.
    """
    sorted_days = sorted(set(days))
    coming = [day for day in sorted_days if day >= today]
    warnings = [f"D{_format_long_day(day)[1:]} är en {_describe_day_off(day)}." for day in coming if is_day_off(day)]
    warnings += [
        f"Det är mindre än två veckor mellan {_format_long_day(first_day)} och {_format_long_day(next_day)}."
        for first_day, next_day in pairwise(sorted_days)
        if (next_day - first_day).days < _MIN_DAYS_BETWEEN_MEETINGS and next_day >= today
    ]
    if _lacks_meeting_between(date(year, 9, 1), date(year, 11, 30), sorted_days, today):
        warnings.append(
            "Inget sammanträde ligger mellan den 1 september och den 30 november, då budgeten "
            f"för {year + 1} ska beslutas."
        )
    if _lacks_meeting_between(date(year, 1, 1), date(year, 3, 31), sorted_days, today):
        warnings.append(
            f"Inget sammanträde ligger före den 31 mars, då årsredovisningen för {year - 1} ska vara upprättad."
        )
    return warnings


def _lacks_meeting_between(first: date, last: date, days: Iterable[date], today: date) -> bool:
    """Return whether a period that has not yet ended has no meeting."""
    return today <= last and not any(first <= day <= last for day in days)


def _format_long_day(day: date) -> str:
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
    "plan.already_meeting": ("Sammanträdet är redan planerat. Ändra dagen på sammanträdets egen sida."),
    "plan.no_place": "Skriv var sammanträdet hålls.",
    "duty.future": "Ange dagens datum eller ett tidigare.",
    "duty.no_reference": "Skriv var det beslutades eller lämnades, till exempel § 45.",
}


class DutyKind(StrEnum):
    """A yearly duty with a fixed deadline."""

    ANNUAL_REPORT = "annual_report"
    CONSULTATION = "consultation"
    BUDGET = "budget"


# Per duty: heading, (month, day) of the first reminder and of the deadline, and the offset of the
# year that it concerns.
_DUTY_SPECS = {
    DutyKind.ANNUAL_REPORT: ("Årsredovisning för {year}", (3, 1), (3, 31), -1),  # rule F20
    DutyKind.CONSULTATION: ("Samråd med medlemmarna om budgeten för {year}", (9, 1), (10, 31), 1),
    DutyKind.BUDGET: ("Verksamhetsplan och budget för {year}", (10, 1), (11, 30), 1),  # rule F18
}


@dataclass(frozen=True, slots=True)
class Duty:
    """A yearly duty, such as the budget; ``done_on`` is None until it is done."""

    kind: DutyKind
    heading: str
    remind_from: date
    due_on: date
    done_on: date | None = None
    reference: str = ""
    earlier: bool = False  # its deadline had passed when the association started using Klubba

    @property
    def shown_reference(self) -> str:
        """The reference for display; "Inte aktuellt" if the duty does not apply."""
        return NOT_OURS_LABEL if self.reference == NOT_OURS else self.reference


@dataclass(frozen=True, slots=True)
class DutyParagraph:
    label: str  # "Styrelsen § 5"
    anchor: str
    meeting: object


@dataclass(frozen=True, slots=True)
class DutyOccurrence:
    """One time that a duty of the office's own falls due. It holds nothing that the board may not read."""

    duty_id: int
    number: int
    heading: str
    due_on: date
    tag: tuple[str, str]
    done_on: date | None = None
    done_by: str = ""
    paragraph: DutyParagraph | None = None
    case_number: str = ""  # of the record
    record_number: str = ""

    @property
    def shown_reference(self) -> str:
        return self.paragraph.label if self.paragraph else self.record_number or self.done_by


NOT_OURS = "Gäller inte oss"  # stored in a duty's reference
NOT_OURS_LABEL = "Inte aktuellt"


def build_duties(year: int, done: Mapping[DutyKind, tuple[date, str]], started_on: date = date.min) -> tuple[Duty, ...]:
    """Build a calendar year's duties in order; ``done`` has the date and reference (§ 45)."""
    year_duties = []
    for kind, (heading, remind_from, due, year_offset) in _DUTY_SPECS.items():
        title, due_on = heading.format(year=year + year_offset), date(year, *due)
        done_on, reference = done.get(kind, (None, ""))
        earlier = due_on < started_on
        year_duties.append(Duty(kind, title, date(year, *remind_from), due_on, done_on, reference, earlier))
    return tuple(year_duties)


def compute_duty_status(duty: Duty, today: date) -> str:
    """Return "done", "earlier", "coming", "due" from the day of reminding, or "late" (F18, F20)."""
    if duty.done_on is not None:
        return "done"
    if duty.earlier:
        return "earlier"
    if today > duty.due_on:
        return "late"
    return "due" if today >= duty.remind_from else "coming"


def list_outstanding_duties(all_duties: Sequence[Duty], today: date) -> list[Duty]:
    """Return the duties that are due or late; of each kind only the latest that has started.

    Last year's samråd has no point once its budget is decided.
    """
    budget_years = {duty.due_on.year for duty in all_duties if duty.kind is DutyKind.BUDGET and duty.done_on}
    latest_by_kind = {duty.kind: duty for duty in all_duties if duty.remind_from <= today}
    return [
        duty
        for duty in all_duties
        if duty is latest_by_kind.get(duty.kind)
        and compute_duty_status(duty, today) in {"due", "late"}
        and not (duty.kind is DutyKind.CONSULTATION and duty.due_on.year in budget_years - {today.year})
    ]


SIZE = 400  # of the square that the wheel is drawn in
_CENTRE = SIZE / 2
_RIM, _HUB, _LABEL_RADIUS = 180.0, 96.0, 158.0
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
    """A month on the wheel: the line where it begins, and the position of its name."""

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


def build_wheel(year: int, days: Iterable[tuple[str, date, str]], today: date | None = None) -> Wheel:
    """Return the wheel of a year from (kind, day, label); days of other years are left out.

    January begins at the top, and the year goes clockwise.
    """
    marks = tuple(
        Mark(kind, *_point_on_wheel(day, _RADII[kind]), label) for kind, day, label in days if day.year == year
    )
    hand = (*_point_on_wheel(today, _HUB), *_point_on_wheel(today, _RIM)) if today and today.year == year else None
    return Wheel(year, tuple(_build_month(year, number) for number in range(1, 13)), marks, hand)


def _build_month(year: int, number: int) -> Month:
    first, middle = date(year, number, 1), date(year, number, 15)
    return Month(
        _MONTHS[number - 1],
        *_point_on_wheel(first, _HUB),
        *_point_on_wheel(first, _RIM),
        *_point_on_wheel(middle, _LABEL_RADIUS),
    )


def _point_on_wheel(day: date, radius: float) -> tuple[float, float]:
    days_in_year = (date(day.year + 1, 1, 1) - date(day.year, 1, 1)).days
    angle = 2 * math.pi * (day.timetuple().tm_yday - 1) / days_in_year
    x = _CENTRE + radius * math.sin(angle)
    y = _CENTRE - radius * math.cos(angle)
    return round(x, 1), round(y, 1)


SEE_PLAN = permission("planning.see", is_office, is_board, is_auditor)
MAKE_PLAN = permission("planning.make", is_office)
# A personal calendar feed: anyone who may see meetings.
OWN_CALENDAR = permission("planning.own_calendar", is_office, has_meeting_seat, is_auditor)
