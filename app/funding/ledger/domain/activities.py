"""What money is for: a funded initiative, an own project or administration (ADR 54)."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum
from typing import Any, NamedTuple

from app.funding.applications.domain.states import InitiativeDirection
from app.kernel.text.cleaning import normalize_name


class ActivityKind(StrEnum):
    """The kinds of activity, in the order in which they are listed."""

    FUNDED = "funded"
    PROJECT = "project"
    UNALLOCATED = "unallocated"
    ADMINISTRATION = "administration"


class EarlyEnd(NamedTuple):
    """The period of a grant that the office has ended before its agreed last day."""

    starts_on: date
    last_day: date
    agreed_ends_on: date

    def prorate(self, ore: int) -> int:
        """Return the share of the last year's öre that belongs to the days that it ran."""
        year = self.last_day.year
        first_day = max(self.starts_on, date(year, 1, 1))
        days_run = (self.last_day - first_day).days + 1
        days_agreed = (min(self.agreed_ends_on, date(year, 12, 31)) - first_day).days + 1
        return ore if days_run == days_agreed else ore * days_run // days_agreed // 100 * 100


@dataclass(frozen=True, slots=True)
class Activity:
    """One activity. Two are the same when their keys are; a name identifies nothing."""

    key: str
    kind: ActivityKind = field(compare=False)
    name: str = field(compare=False)
    direction: InitiativeDirection = field(compare=False, default=InitiativeDirection.INDIVIDUAL)
    application_id: int | None = field(compare=False, default=None)  # the first one
    initiative_id: int | None = field(compare=False, default=None)  # once the agreement is signed
    project_id: int | None = field(compare=False, default=None)  # the ``activity_id`` of an own project
    payments_missing: bool = field(compare=False, default=False)  # from before a move or upgrade
    payments_known_on: date | None = field(compare=False, default=None)  # when the office entered those
    case_number: str = field(compare=False, default="")
    former_names: tuple[str, ...] = field(compare=False, default=())  # of an own project, oldest first
    ends_on: date | None = field(compare=False, default=None)  # of a described project or an ended standing initiative
    early_end: EarlyEnd | None = field(compare=False, default=None)
    is_registered: bool = field(compare=False, default=False)  # a grant that began without an application
    budgeted_from: int | None = field(compare=False, default=None)

    @property
    def names(self) -> tuple[str, ...]:
        """Every name that it has had, ending with the present one."""
        return *self.former_names, self.name

    @property
    def first_name(self) -> str:
        """The name that stored keys are made from, since renaming does not change it."""
        return self.names[0]

    def is_called(self, name: str) -> bool:
        """Say whether it has or has had a name."""
        return normalize_name(name) in map(normalize_name, self.names)

    def ends_before(self, year: int) -> bool:
        """Say whether it lives on the budget, and has its last day in an earlier year."""
        return self.ends_on is not None and self.ends_on.year < year

    def is_standing(self, year: int) -> bool:
        """Say whether the year's budget is its decision, which puts it outside the frame (rule FRAME)."""
        return self.budgeted_from is not None and self.budgeted_from <= year

    def lacks_payments(self, known_on: date | None) -> bool:
        """Say whether its earlier payments were still to be entered when a day ended; None means now."""
        return self.payments_missing or (known_on or date.max) < (self.payments_known_on or date.min)

    @property
    def is_funded(self) -> bool:
        return self.kind is ActivityKind.FUNDED

    @property
    def is_named(self) -> bool:
        """Say whether it is one particular initiative or project."""
        return self.kind in {ActivityKind.FUNDED, ActivityKind.PROJECT}

    @property
    def is_initiative(self) -> bool:
        """Whether its costs count as "insatser", as all but administration do."""
        return self.kind is not ActivityKind.ADMINISTRATION

    @property
    def sort_key(self) -> tuple[int, str, str]:
        rank = 0 if self.is_named else list(ActivityKind).index(self.kind)
        return rank, self.name.casefold(), self.key


ADMINISTRATION = Activity("administration", ActivityKind.ADMINISTRATION, "Administration")
UNALLOCATED = Activity("unnamed", ActivityKind.UNALLOCATED, "Inte fördelat på någon insats")


def initiative_key(initiative_id: int) -> str:
    return f"initiative-{initiative_id}"


def build_funded_activity(
    name: str, *, initiative_id: int | None = None, application_id: int | None = None, **facts: Any
) -> Activity:
    """Build a granted activity; its application identifies it until the agreement is signed."""
    key = initiative_key(initiative_id) if initiative_id else f"grant-{application_id}"
    return Activity(key, ActivityKind.FUNDED, name, application_id=application_id, initiative_id=initiative_id, **facts)


def build_project_activity(
    name: str,
    project_id: int | None = None,
    direction: InitiativeDirection = InitiativeDirection.INDIVIDUAL,
    former_names: Iterable[str] = (),
    ends_on: date | None = None,
) -> Activity:
    """Build an activity that has no grant in Klubba; without an id it is not saved yet."""
    key = f"project-{project_id}" if project_id else f"new-{name}"
    return Activity(
        key,
        ActivityKind.PROJECT,
        name,
        direction,
        project_id=project_id,
        former_names=tuple(former_names),
        ends_on=ends_on,
    )


def label_activities(activities: Iterable[Activity]) -> dict[Activity, str]:
    """Map activities to display names; duplicates get their case number or "eget projekt"."""
    unique = list(dict.fromkeys(activities))
    counts = Counter(activity.name for activity in unique)
    return {
        activity: activity.name
        if counts[activity.name] == 1
        else f"{activity.name} ({activity.case_number if activity.is_funded else 'eget projekt'})"
        for activity in unique
    }
