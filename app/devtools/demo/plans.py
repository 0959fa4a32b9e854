"""The demonstration's meetings and applications around today."""

from dataclasses import dataclass, field, replace
from datetime import date, time, timedelta
from typing import Any

from app.devtools.seed_applications import SeedInitiative
from app.devtools.seed_files import read_seed, to_dataclass
from app.funding.applications.domain.states import DecisionKind, Stance
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import MeetingState

OFFICE_ROOM = "Kansliet, Torggatan 3, Skellefteå"
_KRONOR_A_MONTH = 22_500
_KRONOR_NEXT_YEAR = 600_000  # leaves less than the open call's three applications ask for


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
    budget_year: int | None = None  # of the budget that it adopts
    has_vote: bool = False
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


def load_visitor_plans(today: date) -> dict[str, Plan]:
    """Load the plans with each application's own prose, and with Stegen vidare running."""
    plans = load_application_plans(today)
    for key, prose in read_seed("application-texts").items():
        plans[key] = replace(plans[key], seed=replace(plans[key].seed, prose=prose))
    plans["digital"] = replace(plans["digital"], submitted=-90)  # for the board's latest meeting
    plans["nasta"] = replace(plans["nasta"], reasons="Kommunen bör själv stå för en femtedel av kostnaderna.")
    plans["stegen"] = fit_running_grant(plans["stegen"], today)
    return plans


def fit_running_grant(plan: Plan, today: date) -> Plan:
    """Let a grant that ends next year start about four months before today."""
    seed = plan.seed
    starts_on = (today - timedelta(days=105)).replace(day=1)
    kronor = dict(seed.kronor)
    kronor[starts_on.year] = min(kronor[today.year], _KRONOR_A_MONTH * (13 - starts_on.month))
    kronor[today.year + 1] = _KRONOR_NEXT_YEAR
    seed = replace(seed, starts_on=starts_on, kronor=tuple(sorted(kronor.items())))
    return replace(plan, seed=seed, submitted=-215)


def _shift_years(plan: Plan, years: int) -> Plan:
    seed = replace(
        plan.seed,
        starts_on=plan.seed.starts_on.replace(year=plan.seed.starts_on.year + years),
        ends_on=plan.seed.ends_on.replace(year=plan.seed.ends_on.year + years),
        kronor=tuple((year + years, amount) for year, amount in plan.seed.kronor),
    )
    return replace(plan, seed=seed)
