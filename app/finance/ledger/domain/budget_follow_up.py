"""Compare a year's spending with its budget, for the budget follow-up. Pure, in öre.

``Pace`` gives a chart of each initiative's booked cost, and a list of the significant deviations. A row can deviate in
two ways: its forecast for the year differs from its budget, or the share of the budget that is booked differs from the
share of the time that has passed. The forecast is checked first. A difference is significant if it is at least 10 % of
the row's budget and 0.5 % of all budgeted costs. An initiative that has already exceeded its budget is always listed.

The figures come from an ``Outlook``, the year's table of budget, bookings and forecast. Its books reach to the day
``booked_to``, and it is ``closed`` once that is 31 December. Its "unallocated" rows are funds for initiatives that the
budget does not assign to any particular one.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import NamedTuple

from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.lines import StatementSection
from app.finance.books.domain.outcome import format_whole_kronor, whole_kronor
from app.finance.ledger.domain.outlook import Outlook
from app.finance.ledger.domain.rows import LedgerRow
from app.funding.figures.domain.exhibits import Cell, Chart, Row, Table, Unit
from app.funding.figures.domain.small_groups import compute_percent, format_count
from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Ledger, Measure, Stage
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import format_day, join_words

Period = tuple[date, date]

# The smallest significant deviation, as a share of:
_PERCENT_OF_ROW = 10  # one row's budget
_PERCENT_OF_SUM = 5  # the budgets of several initiatives together
_PER_MILLE_OF_COSTS = 5  # all budgeted costs
_THOUSAND_KRONOR = 100_000


class Elapsed(NamedTuple):
    """The part of a period that the books cover: ``days`` out ``of`` so many."""

    days: int
    of: int


def count_elapsed(period: Period, booked_to: date) -> Elapsed:
    """Count the period's days up to ``booked_to``, within that year. A period in another year is over or not begun."""
    first = max(period[0], date(booked_to.year, 1, 1))
    last = min(period[1], date(booked_to.year, 12, 31))
    if last < first:
        is_over = period[1] < booked_to
        return Elapsed(days=1 if is_over else 0, of=1)
    length = (last - first).days + 1
    return Elapsed(min(max((booked_to - first).days + 1, 0), length), length)


def count_year_elapsed(outlook: Outlook) -> Elapsed | None:
    """Count the days of the year that its books cover; None without books."""
    whole_year = date(outlook.year, 1, 1), date(outlook.year, 12, 31)
    return count_elapsed(whole_year, outlook.booked_to) if outlook.booked_to else None


def map_grants_for_books(ledger: Ledger, year: int, booked_to: date | None) -> dict[Activity, int]:
    """Map each grant to the öre that its cost is compared with, if it has no row in the budget.

    A return or a cut after the books' last day does not count, since the books do not have the repayment either.
    """
    then = Ledger.on(ledger.history, booked_to) if booked_to else ledger
    grants = ledger.list_activities(year, [Measure.GRANTED])
    return {grant: max(ledger.committed(year, grant), then.committed(year, grant)) for grant in grants}


@dataclass(frozen=True, slots=True)
class InitiativePace:
    """An initiative's year so far; None is unknown."""

    row: LedgerRow
    booked: int | None
    elapsed: Elapsed | None
    granted: int | None

    @property
    def is_held_to_grant(self) -> bool:
        """Whether it was granted from unallocated funds, and so has no budget of its own."""
        return self.row.budget is None and self.granted is not None

    @property
    def allowed(self) -> int | None:
        """The amount that the cost is compared with: its budget, or else its grant."""
        return self.granted if self.is_held_to_grant else self.row.budget

    @property
    def booked_percent(self) -> int | None:
        return compute_percent(self.booked, self.allowed) if self.booked is not None and self.allowed else None

    @property
    def elapsed_percent(self) -> int | None:
        return compute_percent(*self.elapsed) if self.elapsed else None


class Deviation(NamedTuple):
    """A significant difference from the budget. ``key`` is that of its row, and ``ore`` is its absolute size."""

    key: str
    ore: int
    text: str
    is_worse: bool


def compute_least_deviation(outlook: Outlook) -> int:
    """Return the smallest significant deviation: 0.5 % of the budgeted costs, rounded down to whole thousand kronor."""
    costs = outlook.plan.total(StatementSection.COST) if outlook.plan else 0
    return max(costs * _PER_MILLE_OF_COSTS // 1000 // _THOUSAND_KRONOR, 1) * _THOUSAND_KRONOR


def _format_percent(percent: int | None) -> str:
    return "–" if percent is None else f"{format_count(percent)}{NBSP}%"


@dataclass(frozen=True)
class Pace:
    """A year's initiatives and deviations. ``periods`` has each initiative's first and last day, where known."""

    outlook: Outlook
    periods: Mapping[Activity, Period]

    @cached_property
    def initiatives(self) -> list[InitiativePace]:
        """The initiatives that have any amount, the largest first."""
        rows = self.outlook.rows
        # An initiative without bookings has cost 0, unless some cost is booked on no initiative and so may be its own.
        is_all_split = self.outlook.booked_to and not any(row.is_unallocated and row.sum(Stage.BOOKED) for row in rows)
        grants = map_grants_for_books(self.outlook.ledger, self.outlook.year, self.outlook.booked_to)
        initiatives = []
        for row in rows:
            booked = row.sum(Stage.BOOKED)
            if row.item.activity and (row.budget or row.committed or booked):
                known_booked = 0 if booked is None and is_all_split else booked
                elapsed = self._count_elapsed(row.item.activity)
                initiatives.append(InitiativePace(row, known_booked, elapsed, grants.get(row.item.activity)))
        return sorted(initiatives, key=lambda initiative: -(initiative.allowed or initiative.booked or 0))

    def _count_elapsed(self, activity: Activity) -> Elapsed | None:
        if self.outlook.booked_to and activity in self.periods:
            return count_elapsed(self.periods[activity], self.outlook.booked_to)
        # A funded initiative has no period until its agreement is signed. Any other is taken to run all year.
        return None if activity.is_funded else count_year_elapsed(self.outlook)

    @property
    def exhibit(self) -> Chart | str:
        """A bar for each initiative, or the reason why there are none."""
        year, booked_to = self.outlook.year, self.outlook.booked_to
        if booked_to is None:
            return f"Ingen bokföring för {year} är inläst, så det går inte att visa vad insatserna har kostat."
        if not self.initiatives:
            return f"Ingen enskild insats har budget, beviljade medel eller bokförda kostnader {year}."
        if all(initiative.booked is None for initiative in self.initiatives):
            return "Bokföringen är inte uppdelad på insatser, så det går inte att visa vad var och en har kostat."
        is_mixed = any(initiative.is_held_to_grant for initiative in self.initiatives)
        budget = self.outlook.budget_heading + (" eller beviljat" if is_mixed else "")
        table = Table(
            "pace",
            f"Insatsernas kostnader till och med den {format_day(booked_to)}, kronor",
            ("Insats", budget, "Bokfört", "Andel bokfört", "Tid som har gått"),
            tuple(map(self._build_row, self.initiatives)),
            " ".join(self._iter_remarks()),
        )
        description = "En stapel för varje insats: det bokförda mot budgeten, och hur stor del av tiden som har gått."
        # The numbers index a row's cells: the booked cost (1) fills the budget (0), and the elapsed time (3) is marked.
        return Chart(table, (1, 0), description, is_gauge=True, mark=3)

    def _build_row(self, initiative: InitiativePace) -> Row:
        key = initiative.row.item.key
        share, elapsed = initiative.booked_percent, initiative.elapsed_percent
        is_flagged = share is not None and any(d.key == key and d.is_worse for d in self.deviations)
        cells = (
            kronor_cell(initiative.allowed),
            kronor_cell(initiative.booked),
            Cell(_format_percent(share), share, Unit.PER_CENT, mark="warning" if is_flagged else ""),
            Cell(_format_percent(elapsed), elapsed, Unit.PER_CENT),
        )
        return Row(key, initiative.row.label, cells)

    def _iter_remarks(self) -> Iterator[str]:
        yield "Tiden räknas till den dagen, inom insatsens period under året."
        condition_by_remark: dict[str, Callable[[InitiativePace], object]] = {
            "Jämförs med det beviljade, eftersom egen rad i budgeten saknas": lambda pace: pace.is_held_to_grant,
            "Tiden räknas på hela året, eftersom period saknas": lambda pace: (
                pace.elapsed and pace.row.item.activity not in self.periods
            ),
            "Budget saknas": lambda pace: pace.allowed is None,
            "Kostnaden är okänd, eftersom en del är bokfört utan insats": lambda pace: pace.booked is None,
            "Tiden är okänd tills överenskommelsen är undertecknad": lambda pace: pace.elapsed is None,
        }
        for remark, applies in condition_by_remark.items():
            if names := join_words(initiative.row.label for initiative in filter(applies, self.initiatives)):
                yield f"{remark}: {names}."

    @cached_property
    def least_deviation(self) -> int:
        return compute_least_deviation(self.outlook)

    def _is_significant(self, difference: int, budget: int) -> bool:
        return abs(difference) >= self.least_deviation and abs(difference) * 100 >= abs(budget) * _PERCENT_OF_ROW

    @property
    def reassurance(self) -> str:
        """The text that is shown when there are no deviations."""
        return "Inga större avvikelser." if self.outlook.plan else ""

    @property
    def rule(self) -> str:
        """The text that explains which deviations are listed, or why none can be."""
        if self.outlook.plan is None:
            return "Året saknar budget att jämföra med."
        return (
            f"Här nämns varje avvikelse på minst {_PERCENT_OF_ROW}{NBSP}% av postens budget och minst "
            f"{format_whole_kronor(self.least_deviation)}, och varje insats som har överskridit sin budget. "
            f"För insatsernas summa räcker {_PERCENT_OF_SUM}{NBSP}%. "
            "Intäkter som släpar efter och kostnader som ligger före jämförs med den tid som har gått."
        )

    @cached_property
    def deviations(self) -> list[Deviation]:
        """The significant deviations, at most one for each row: the unfavourable ones first, and then by size."""
        if self.outlook.plan is None:
            return []
        other_rows = (row for row in self.outlook.rows if not (row.item.activity or row.is_unallocated))
        candidates = [
            *map(self._check_initiative, self.initiatives),
            self._check_sum(),
            self._check_unallocated(),
            *map(self._check_line, other_rows),
        ]
        return sorted(filter(None, candidates), key=lambda deviation: (not deviation.is_worse, -deviation.ore))

    def _check_initiative(self, initiative: InitiativePace) -> Deviation | None:
        """Check for an exceeded budget, then the forecast, then the time. Return the first deviation."""
        row, booked, allowed = initiative.row, initiative.booked, initiative.allowed or 0
        against = "det beviljade" if initiative.is_held_to_grant else self.outlook.budget_name
        forecast = row.sum(Stage.FORECAST)
        if initiative.allowed is None:
            return self._check_forecast(row.item.key, row.label, forecast, None)
        if booked is not None and whole_kronor(booked - allowed) > 0:
            text = f"{row.label} har överskridit {against} med {format_whole_kronor(booked - allowed)}"
            if forecast is not None and forecast > booked:
                text += f", och väntas göra det med {format_whole_kronor(forecast - allowed)}"
            return Deviation(row.item.key, max(booked, forecast or 0) - allowed, f"{text}.", is_worse=True)
        by_forecast = self._check_forecast(row.item.key, row.label, forecast, allowed, against=against)
        if by_forecast or booked is None or initiative.elapsed is None or not allowed:
            return by_forecast
        return self._check_time(row.item.key, row.label, booked, allowed, initiative.elapsed, against=against)

    def _check_sum(self) -> Deviation | None:
        """Check the sum of the initiatives that do not deviate one by one: by forecast, and then by time."""
        unlisted = [pace for pace in self.initiatives if pace.allowed and not self._check_initiative(pace)]
        if len(unlisted) <= 1:
            return None
        total_allowed = forecast_difference = time_difference = 0
        for pace in unlisted:
            allowed = pace.allowed or 0
            total_allowed += allowed
            if (forecast := pace.row.sum(Stage.FORECAST)) is not None:
                forecast_difference += forecast - allowed
            if pace.booked is not None and pace.elapsed:
                time_difference += pace.booked - allowed * pace.elapsed.days // pace.elapsed.of
        label = "Insatserna" if len(unlisted) == len(self.initiatives) else "Övriga insatser"
        budget = self.outlook.budget_name
        for ore, verb, against in (
            (forecast_difference, "kostade" if self.outlook.closed else "väntas kosta", budget),
            (time_difference, "har kostat", f"{budget} för den tid som har gått"),
        ):
            if abs(ore) >= max(self.least_deviation, total_allowed * _PERCENT_OF_SUM // 100):
                text = f"{label} {verb} sammanlagt {_format_more_or_less(ore)} än {against}."
                return Deviation("initiatives", abs(ore), text, is_worse=ore > 0)
        return None

    def _check_time(
        self, key: str, label: str, booked: int, allowed: int, elapsed: Elapsed, *, against: str, is_cost: bool = True
    ) -> Deviation | None:
        """Compare the booked amount with the budget's share of the elapsed time. ``against`` names that budget."""
        ahead = booked - allowed * elapsed.days // elapsed.of
        if not self._is_significant(ahead, allowed):
            return None
        share = _format_percent(compute_percent(booked, allowed))
        time = _format_percent(compute_percent(*elapsed))
        verb = "är redan" if ahead > 0 else "är bara"
        text = f"För {label} {verb} {share} av {against} bokfört, när {time} av tiden har gått."
        return Deviation(key, abs(ahead), text, is_worse=(ahead > 0) == is_cost)

    def _check_rows(
        self, key: str, label: str, rows: Sequence[LedgerRow], budget: int | None, *, is_cost: bool = True
    ) -> Deviation | None:
        """Check rows by their forecast, and by elapsed time only if that is unfavourable and the forecast is not.

        Few rows are booked evenly over the year, so a favourable deviation by time says little.
        """
        outlook = self.outlook
        by_forecast = self._check_forecast(key, label, _sum_stage(rows, Stage.FORECAST), budget, is_cost=is_cost)
        elapsed = None if outlook.closed else count_year_elapsed(outlook)
        if (by_forecast and by_forecast.is_worse) or elapsed is None or budget is None or budget <= 0:
            return by_forecast
        booked = _sum_stage(rows, Stage.BOOKED)
        by_time = self._check_time(key, label, booked, budget, elapsed, against=outlook.budget_name, is_cost=is_cost)
        return by_time if by_time and by_time.is_worse else by_forecast

    def _check_unallocated(self) -> Deviation | None:
        """Check the unallocated funds, together with the initiatives that are paid from them or not booked apart."""
        rows = [row for row in self.outlook.rows if row.is_unallocated]
        has_funds = any(row.budget for row in rows)
        unknown_count = 0
        for pace in self.initiatives:
            is_unknown = self.outlook.booked_to and (pace.booked is None or pace.row.sum(Stage.FORECAST) is None)
            is_paid_from_funds = pace.row.budget is None and (has_funds or pace.is_held_to_grant)
            if is_unknown:
                unknown_count += 1
            if is_unknown or is_paid_from_funds:
                rows.append(pace.row)
        if not unknown_count:
            label = "Insatser utan egen rad i budgeten"
        elif unknown_count == len(self.initiatives):
            label = "Insatserna"
        else:
            label = "Insatser utan egen bokföring"
        deviation = self._check_rows("unallocated", label, rows, sum(row.budget or 0 for row in rows) or None)
        if deviation and not deviation.is_worse and self.outlook.ungranted and not self.outlook.closed:
            return deviation._replace(text=f"{deviation.text.removesuffix('.')}, om inget mer beviljas.")
        return deviation

    def _check_line(self, row: LedgerRow) -> Deviation | None:
        return self._check_rows(row.item.key, row.label, [row], row.budget, is_cost=row.line.section.sign > 0)

    def _check_forecast(
        self, key: str, label: str, forecast: int | None, budget: int | None, *, is_cost: bool = True, against: str = ""
    ) -> Deviation | None:
        if forecast is None:
            return None
        difference = forecast - (budget or 0)
        if not self._is_significant(difference, budget or 0):
            return None
        expected, happened = ("väntas kosta", "kostade") if is_cost else ("väntas ge", "gav")
        verb = happened if self.outlook.closed else expected
        if budget is None:
            text = f"{label} {verb} {format_whole_kronor(forecast)}, men saknar budget."
        else:
            text = f"{label} {verb} {_format_more_or_less(difference)} än {against or self.outlook.budget_name}."
        return Deviation(key, abs(difference), text, is_worse=(difference > 0) == is_cost)


def _format_more_or_less(difference: int) -> str:
    return f"{format_whole_kronor(abs(difference))} {'mer' if difference > 0 else 'mindre'}"


def _sum_stage(rows: Sequence[LedgerRow], stage: Stage) -> int:
    return sum(row.sum(stage) or 0 for row in rows)
