"""The demonstration's meetings and applications around today."""

from dataclasses import dataclass, field, replace
from datetime import date, time
from typing import Any

from app.devtools.seed_applications import SeedInitiative
from app.devtools.seed_files import read_seed, to_dataclass
from app.funding.applications.domain import DecisionKind, Stance
from app.meetings.agenda.domain import ItemKind, MeetingState

OFFICE_ROOM = "Kansliet, Torggatan 3, Skellefteå"


@dataclass(frozen=True, slots=True)
class DemoItem:
    """One matter between the fixed opening and closing items."""

    heading: str
    background: str
    proposal: tuple[str, ...] = ()
    kind: ItemKind = ItemKind.DECISION
    case: str = ""  # heading of a case of its own
    counterpart: str = ""
    application: str = ""  # key of a Plan: the rest comes from the application
    dispatch_to: tuple[str, ...] = ()  # who gets an extract of the decision


@dataclass(frozen=True, slots=True)
class DemoMeeting:
    """A meeting so many days from today, played up to a state."""

    days: int
    upto: MeetingState
    items: tuple[DemoItem, ...]
    starts_at: time = time(9)
    place: str = OFFICE_ROOM
    digital_link: str = ""
    distance_basis: str = ""  # of a meeting where everybody is remote
    signed_after: int = 5  # days from the meeting until everybody has signed
    moved_by: int = 0  # days, to keep clear of a recess
    is_presidium: bool = False
    governs: bool = False  # adopts a styrdokument, and does a yearly duty
    has_replies: bool = False
    takes_up_waiting: bool = False

    @property
    def applications(self) -> list[str]:
        """Return the keys of the applications on its agenda."""
        return [item.application for item in self.items if item.application]


def _read_items(seed: dict[str, Any]) -> dict[str, DemoItem]:
    return {key: to_dataclass(DemoItem, table) for key, table in seed["items"].items()}


def read_meetings(seed: dict[str, Any]) -> tuple[DemoMeeting, ...]:
    """Read a calendar, whose meetings have its own items or the demonstration's."""
    items = ITEMS | _read_items(seed)
    return tuple(
        to_dataclass(DemoMeeting, table | {"items": [items[key] for key in table["items"]]})
        for table in seed["meetings"]
    )


_SEED = read_seed("meetings")
ITEMS = _read_items(_SEED)
MEETINGS = read_meetings(_SEED)


@dataclass(frozen=True, slots=True)
class Plan:
    """One application: submitted so many days from today, prepared in a group, decided or not.

    ``stances`` are (person, stance) of those who have given their organisation's opinion;
    ``recused`` the person whose organisation is. ``share`` is how much of the amount is proposed
    and granted, in per cent; ``asked`` what the applicant has been asked to complete.
    """

    seed: SeedInitiative
    submitted: int
    group: str = ""
    stances: tuple[tuple[str, Stance], ...] = ()
    remarks: dict[str, str] = field(default_factory=dict)  # what a person writes, if not the usual
    recused: str = ""
    position: Stance | None = None
    proposal: DecisionKind | None = None
    decision: DecisionKind | None = None
    share: int = 100
    reasons: str = ""
    on_paper: bool = False
    asked: tuple[tuple[str, str], ...] = ()
    reserved: bool = False


def load_application_plans(today: date) -> dict[str, Plan]:
    """Load the demo applications' plans by key, shifting their years to fit today."""
    seed = read_seed("applications")
    year_shift = today.year - seed["this_year"]
    return {key: _shift_years(to_dataclass(Plan, seed_table), year_shift) for key, seed_table in seed["plans"].items()}


def _shift_years(plan: Plan, years: int) -> Plan:
    seed = replace(
        plan.seed,
        starts_on=plan.seed.starts_on.replace(year=plan.seed.starts_on.year + years),
        ends_on=plan.seed.ends_on.replace(year=plan.seed.ends_on.year + years),
        kronor=tuple((year + years, amount) for year, amount in plan.seed.kronor),
    )
    return replace(plan, seed=seed)
