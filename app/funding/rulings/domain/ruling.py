"""The board's rulings on an application: their amounts and their Swedish wording. Pure.

Amounts are whole öre by (calendar year, line). A line is a cost that the association alone pays,
its share of the costs that are paid together, or the whole amount when the budget does not divide
it.

Every clause is written without its leading "att".
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from enum import StrEnum
from types import MappingProxyType

from app.funding.applications.domain.budget import ASSOCIATION, TOGETHER, ApplicationBudget
from app.funding.applications.domain.grant_changes import Change, Grant, Line
from app.funding.applications.domain.states import ApplicationKind, ApplicationOutcome, DecisionKind
from app.kernel.core import money
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text.cleaning import split_att_clauses
from app.kernel.text.swedish import format_day, join_words

DECISION_WORDS = {
    DecisionKind.GRANT: "Bevilja",
    DecisionKind.GRANT_IN_PART: "Bevilja delvis",
    DecisionKind.REJECT: "Avslå",
    DecisionKind.REFER_BACK: "Återremittera",
    DecisionKind.TABLE: "Bordlägga",
}


class Stage(StrEnum):
    """The office proposes, the board decides; the two are kept apart."""

    PROPOSAL = "proposal"
    DECISION = "decision"
    SUPERSEDED = "superseded"  # a decision that a revision has replaced


Cell = tuple[int, int]
"""A calendar year and the position of a line."""

Amounts = Mapping[Cell, int]

WHOLE_AMOUNT = "Medfinansiering"
_MAX_YEARS_BEYOND_PROPOSAL = 3
APPLIED_PREFIX = "applied_"  # of the field that corrects what was applied for in a year
SHARED_COSTS = "Del av övriga kostnader"
SHARED = 1000
"""The position of the part of the costs that are paid together: after the costs of its own."""
GRANTING = frozenset({DecisionKind.GRANT, DecisionKind.GRANT_IN_PART})
REASONED = frozenset({DecisionKind.REJECT, DecisionKind.GRANT_IN_PART})  # the kinds that state reasons
OUTCOMES: Mapping[DecisionKind, ApplicationOutcome] = {
    DecisionKind.GRANT: ApplicationOutcome.GRANTED,
    DecisionKind.GRANT_IN_PART: ApplicationOutcome.GRANTED_IN_PART,
    DecisionKind.REJECT: ApplicationOutcome.REJECTED,
}


@dataclass(frozen=True, slots=True)
class AppliedLine:
    """One line that is applied for, in öre by calendar year."""

    position: int
    text: str
    years: Mapping[int, int]


@dataclass(frozen=True, slots=True)
class Ruling:
    """A proposal to the board or the board's decision; which fields matter depends on the kind."""

    kind: DecisionKind
    amounts: Amounts = field(default_factory=lambda: MappingProxyType({}))
    conditions: tuple[str, ...] = ()
    reasons: str = ""
    refer_to: str = ""
    table_to: date | None = None
    ends_on: date | None = None  # when it is another than was asked
    organisation: str = ""  # this and the first day only when a rättelse or a new decision changes them
    starts_on: date | None = None
    applied: Mapping[int, int] = field(default_factory=dict)  # likewise: corrected öre applied for, by year

    @property
    def total(self) -> int:
        """Return the granted (or proposed) amount in öre; 0 for what is no grant."""
        return sum(self.amounts.values()) if self.kind in GRANTING else 0

    @property
    def by_year(self) -> dict[int, int]:
        """Return öre by calendar year, years without money left out."""
        return _sum_nonzero((year, ore) for (year, _), ore in sorted(self.amounts.items()))

    @property
    def divides_amount(self) -> bool:
        """Whether its att-satser name an amount for each line."""
        return len(self.by_line) > 1

    @property
    def by_line(self) -> dict[int, int]:
        """Return öre by line."""
        return _sum_nonzero((position, ore) for (_, position), ore in sorted(self.amounts.items()))


def _sum_nonzero(pairs: Iterable[tuple[int, int]]) -> dict[int, int]:
    return {key: ore for key, ore in money.sum_by_key(pairs).items() if ore}


def build_applied_lines(budget: ApplicationBudget, *, in_one: bool = False) -> tuple[AppliedLine, ...]:
    """Split the amount applied for into lines by cost, as far as the budget allows.

    Costs that name the association as payer are their own lines; the remainder is its share of the
    costs that are paid together. It is all one line when those costs exceed the amount applied for
    in any year, or with ``in_one``.
    """
    applied = {year: ore for year, ore in sorted(budget.applied.items()) if ore}
    own_lines = _build_association_lines(budget)
    own_by_year = _sum_nonzero((year, ore) for line in own_lines for year, ore in line.years.items())
    if in_one or not own_by_year or any(ore > applied.get(year, 0) for year, ore in own_by_year.items()):
        return (AppliedLine(0, WHOLE_AMOUNT, applied),)
    remainder = _sum_nonzero((year, ore - own_by_year.get(year, 0)) for year, ore in applied.items())
    return (*own_lines, AppliedLine(SHARED, _get_shared_costs_label(budget), remainder)) if remainder else own_lines


def _build_association_lines(budget: ApplicationBudget) -> tuple[AppliedLine, ...]:
    association_costs = [
        cost for cost in budget.costs if cost.total and (cost.financier == ASSOCIATION or budget.is_all_ours)
    ]
    return tuple(
        AppliedLine(
            position, cost.words, {int(year): ore for year, ore in cost.amounts.items() if year.isdigit() and ore}
        )
        for position, cost in enumerate(association_costs, start=1)
    )


def _get_shared_costs_label(budget: ApplicationBudget) -> str:
    """Return the label for the costs paid together: the cost's own if there is only one."""
    shared = [cost for cost in budget.costs if cost.financier == TOGETHER and cost.total]
    return shared[0].words if len(shared) == 1 else SHARED_COSTS


def build_change_lines(moved: Mapping[Line, int]) -> tuple[AppliedLine, ...]:
    """Build the lines that a change applies for: the differences only (rule CHANGE)."""
    years: dict[str, dict[int, int]] = {}
    for (text, year), ore in moved.items():
        years.setdefault(text, {})[year] = ore
    return tuple(AppliedLine(position, *line) for position, line in enumerate(years.items(), start=1))


def correct_lines(lines: Sequence[AppliedLine], applied: Mapping[int, int]) -> tuple[AppliedLine, ...]:
    """Return the lines with a ruling's corrected amounts. Only an application with one line has any."""
    return tuple(replace(line, years={**line.years, **applied}) for line in lines)


def can_be_granted_in_part(lines: Iterable[AppliedLine]) -> bool:
    """Return whether every amount is positive; part of a move or of nothing is meaningless."""
    return min(get_full_amounts(lines).values(), default=0) > 0


def get_full_amounts(lines: Iterable[AppliedLine]) -> dict[Cell, int]:
    """Return the amounts that grant everything that is applied for."""
    return {(year, line.position): ore for line in lines for year, ore in line.years.items()}


def check_amounts(lines: Iterable[AppliedLine], amounts: Amounts) -> dict[Cell, DomainError]:
    """Return an error for each amount that is negative or above the applied (rule PART)."""
    applied = get_full_amounts(lines)
    errors = {}
    for cell, ore in amounts.items():
        limit = applied.get(cell, 0)
        if ore < 0:
            code = "grant.negative"
        elif ore and not limit:
            code = "grant.no_such_cell"
        elif ore > limit:
            code = "grant.above_applied"
        else:
            continue
        errors[cell] = DomainError(code, field=get_cell_field_name(*cell), applied=format_kronor(limit))
    return errors


def get_cell_field_name(year: int, position: int) -> str:
    """Return the name of the form field of one amount."""
    return f"ore_{year}_{position}"


def parse_cell_field_name(name: str) -> Cell:
    _, year, position = name.split("_")
    return int(year), int(position)


def validate_ruling(ruling: Ruling, lines: tuple[AppliedLine, ...]) -> None:
    """Refuse a ruling that lacks what its kind requires (rules PART, A5).

    Raises:
        DomainError: on the field that is wrong, the first amount first.
    """
    for year in (year for year, ore in ruling.applied.items() if ore <= 0):
        raise DomainError("grant.nothing_applied", field=f"{APPLIED_PREFIX}{year}")
    if ruling.kind is DecisionKind.GRANT_IN_PART:
        _validate_partial_grant(ruling, lines)
    if ruling.kind is DecisionKind.REJECT and not ruling.reasons:
        raise DomainError("grant.no_reasons", field="reasons")  # rule A5
    if ruling.kind is DecisionKind.REFER_BACK and not ruling.refer_to:
        raise DomainError("grant.no_refer_to", field="refer_to")


def _validate_partial_grant(ruling: Ruling, lines: tuple[AppliedLine, ...]) -> None:
    """Refuse unless the amounts are valid, above zero and less than applied for."""
    if not can_be_granted_in_part(lines):
        raise DomainError("change.whole", field="kind")
    for error in check_amounts(lines, ruling.amounts).values():
        raise error
    if not ruling.total:
        raise DomainError("grant.nothing", field="kind")
    if ruling.total >= sum(get_full_amounts(lines).values()):
        raise DomainError("grant.not_less", field="kind")


def normalise_ruling(ruling: Ruling, lines: tuple[AppliedLine, ...]) -> Ruling:
    """Drop the fields that a ruling's kind does not use, and fill in a full grant."""
    kind = ruling.kind
    amounts: Amounts = {}
    if kind is DecisionKind.GRANT:
        amounts = get_full_amounts(lines)
    elif kind is DecisionKind.GRANT_IN_PART:
        amounts = {cell: ore for cell, ore in sorted(ruling.amounts.items()) if ore}
    return Ruling(
        kind=kind,
        amounts=amounts,
        conditions=split_att_clauses(ruling.conditions) if kind in GRANTING else (),
        reasons=ruling.reasons.strip() if kind in REASONED else "",
        refer_to=ruling.refer_to.strip() if kind is DecisionKind.REFER_BACK else "",
        table_to=ruling.table_to if kind is DecisionKind.TABLE else None,
        ends_on=ruling.ends_on if kind in GRANTING else None,
        organisation=ruling.organisation,
        starts_on=ruling.starts_on if kind in GRANTING else None,
        applied=ruling.applied,
    )


@dataclass(frozen=True, slots=True)
class Subject:
    """What a ruling is about, as its sentences name it. The period is the one applied for."""

    organisation: str
    name: str
    kind: ApplicationKind = ApplicationKind.NEW
    starts_on: date | None = None
    ends_on: date | None = None
    change: Change | None = None
    organisation_number: str = ""
    is_board_initiated: bool = False  # nobody has applied, so no sentence may say so
    owner_from: date | None = None

    @property
    def applicant(self) -> str:
        """Return who applies: for a change of owner, the one who leaves."""
        return self.change.before.owner if self.change else self.organisation

    @property
    def new_end(self) -> date | None:
        """The end date that a change asks for; None if it is unchanged or no change."""
        return self.ends_on if self.change and self.change.before.ends_on != self.ends_on else None

    @property
    def asked_end(self) -> date | None:
        """The end date that a ruling may replace; None for a change that leaves the end alone."""
        return self.new_end if self.change else self.ends_on


def compute_grant_after(change: Change, subject: Subject, ruling: Ruling, lines: Sequence[AppliedLine]) -> Grant:
    """Compute the grant that results when a ruling grants a change, fully or in part."""
    texts = {line.position: line.text for line in lines}
    # A proposal from before a completion may have lines that are no longer asked for.
    amounts = get_full_amounts(lines) if ruling.kind is DecisionKind.GRANT else ruling.amounts
    moved = {(texts[position], year): ore for (year, position), ore in amounts.items() if position in texts}
    return replace(
        change.before.plus(moved),
        owner=subject.organisation,
        owner_number=subject.organisation_number,
        owner_from=subject.owner_from,
        starts_on=subject.starts_on or change.before.starts_on,
        ends_on=ruling.ends_on or subject.ends_on or change.before.ends_on,
    )


def normalise_end_date(
    ruling: Ruling, subject: Subject, *, attested: bool = False, agreed_end: date | None = None
) -> Ruling:
    """Validate a ruling's end date, and keep it only if it differs from the requested one.

    An ``attested`` § is accepted even if it grants money after its end. ``agreed_end`` is the end of the
    grant that an extension continues.

    Raises:
        DomainError: on ``ends_on``.
    """
    if subject.asked_end is None or ruling.kind not in GRANTING:
        return replace(ruling, ends_on=None)
    if subject.change is None or subject.new_end is None:
        return _normalise_shortened_end(ruling, subject.starts_on, subject.asked_end, agreed_end)
    before, chosen = subject.change.before, ruling.ends_on or subject.new_end
    earliest = max(min(before.ends_on, subject.new_end), subject.starts_on or date.min)
    latest = max(before.ends_on, subject.new_end)
    if subject.is_board_initiated and subject.new_end > before.ends_on:  # no application limits the board
        latest = date(latest.year + _MAX_YEARS_BEYOND_PROPOSAL, 12, 31)
    if not earliest <= chosen <= latest:
        raise DomainError("grant.end_outside", field="ends_on", first=earliest, last=latest)
    years_after_end = [year for year, ore in ruling.by_year.items() if ore > 0 and year > chosen.year]
    if years_after_end and not attested:
        raise DomainError("grant.after_end", field="ends_on", year=years_after_end[0])
    return replace(ruling, ends_on=None if chosen == subject.new_end else chosen)


def _normalise_shortened_end(
    ruling: Ruling, starts_on: date | None, asked_end: date, agreed_end: date | None
) -> Ruling:
    if ruling.ends_on is None or ruling.ends_on == asked_end:
        return replace(ruling, ends_on=None)
    earliest = min(max(starts_on or date.min, agreed_end or date.min), asked_end)
    if not earliest <= ruling.ends_on <= asked_end:
        raise DomainError("grant.end_outside_period", field="ends_on", first=earliest, last=asked_end)
    for year in ruling.by_year:
        if year > ruling.ends_on.year:
            raise DomainError("grant.after_shortened_end", field="ends_on", year=year)
    return ruling


def require_years_in_period(ruling: Ruling, subject: Subject) -> None:
    """Refuse to grant money for a year in which the initiative does not run."""
    first, last = subject.starts_on or date.min, subject.ends_on or date.max
    for year, ore in ruling.by_year.items():
        if ore > 0 and not first.year <= year <= last.year:
            raise DomainError("grant.year_outside", year=year)


def describe_unfunded_end(ruling: Ruling, subject: Subject, lines: Sequence[AppliedLine]) -> str:
    """Offer a shorter period if the last years that money is applied for get none; otherwise return ""."""
    ends_on = ruling.ends_on or subject.ends_on
    if subject.change or ends_on is None or ruling.kind is not DecisionKind.GRANT_IN_PART or not ruling.by_year:
        return ""
    last_year = max(ruling.by_year)
    years = sorted({year for year, _ in get_full_amounts(lines) if last_year < year <= ends_on.year})
    if not years:
        return ""
    return (
        f"inget beviljas för {join_words(map(str, years))}, men insatsen pågår till och med den "
        f"{format_day(ends_on)}. Ska den sluta tidigare? Ange då ett slutdatum, till exempel {last_year}-12-31."
    )
