"""Load a year's whole ledger, with a fixed number of SQL statements."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import Self

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.association.organisation.queries.settings import get_charter
from app.finance.activities.queries import read_activities
from app.finance.books import queries as books
from app.finance.books.domain.lines import BookLine, StatementSection
from app.finance.books.domain.outcome import BookOutcome, KeyFigures, find_purpose
from app.finance.budget import queries as budget
from app.finance.budget.domain.analysis import Equity
from app.finance.budget.domain.contribution_shares import EntryKind
from app.finance.budget.domain.plan import YEAR_OFFSETS, BudgetItem, BudgetPlan, is_contribution
from app.finance.ledger.domain import reconciliation
from app.finance.ledger.domain.budget_follow_up import Pace
from app.finance.ledger.domain.history import OVERVIEW_YEARS, build_history_chart, drop_missing_equity
from app.finance.ledger.domain.outlook import Outlook, build_outlook, describe_forecast_accuracy
from app.finance.ledger.domain.rows import LedgerRow, budget_entries, find_possible_duplicates, group_rows
from app.finance.ledger.domain.year_summary import Standing, compute_equity_limit
from app.funding.figures.domain.exhibits import Chart
from app.funding.initiatives.models import Initiative
from app.funding.ledger import queries as funding
from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Entry, Ledger, Measure, Stage
from app.funding.payments.queries.costs import add_line_facts
from app.funding.payments.queries.debts import map_possibly_owing
from app.funding.rulings.queries.frame import load_frame_year
from app.kernel.core import clock
from app.kernel.core.features import Feature
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared

_INTERIM_MONTH_DAY = (8, 31)  # the day whose forecast is judged, in a year that is not under way


def _read_estimates(session: Session, years: Sequence[int]) -> Iterator[Entry]:
    """Yield the office's own forecasts."""
    for forecast in budget.list_own_forecasts(session, *years):
        activity = read_activities(session).resolve(forecast.activity_id, forecast.year)
        purpose = find_purpose(books.load_lines(session)[forecast.line], activity)
        yield Entry(
            Stage.OFFICE_ESTIMATE,
            purpose,
            forecast.year,
            forecast.ore,
            forecast.why,
            forecast.made_on,
            line=forecast.line,
            known_on=forecast.made_on,
        )


def _read_contributions(session: Session, year: int) -> Iterator[Entry]:
    """Yield ledger entries for the members' decided and received contributions."""
    contribution_year = budget.find_contribution_year(session, year)
    if contribution_year is None:
        return
    for share in budget.list_member_shares(contribution_year):
        href, text = f"/bidrag/{year}/medlemmar/{share.member_id}", f"Beslutat bidrag, {share.name}"
        decided = Entry(Stage.GRANTED, None, year, share.decided, text, href=href, line=share.line)
        yield decided
        contribution = budget.get_contribution(contribution_year, share.member_id)
        for receipt in contribution.list_active_entries(EntryKind.RECEIVED):
            text = f"Inbetalt av {share.name}"
            yield decided._replace(stage=Stage.PAID, ore=receipt.ore, text=text, day=receipt.dated)


def find_budget(session: Session, year: int, as_of: date | None) -> BudgetPlan | None:
    """Return the budget in force on a day. A draft is used only for the present."""
    if as_of is None:
        return budget.find_plan(session, year)
    if version := budget.find_adopted_version(session, year, by=as_of):
        return budget.load_plan(session, version)
    is_present = as_of >= clock.today() and not budget.find_adopted_version(session, year)
    return budget.find_plan(session, year) if is_present else None


def find_adopted_budget(session: Session, year: int, as_of: date | None) -> BudgetPlan | None:
    """Return the adopted budget in force on a day, or else one adopted later."""
    version = budget.find_adopted_version(session, year, by=as_of or date.max)
    version = version or budget.find_adopted_version(session, year)
    return budget.load_plan(session, version) if version else None


@dataclass(frozen=True, slots=True)
class Sources:
    """The financial data of some years, loaded once and then queried as of any day."""

    session: Session
    lines: Mapping[str, BookLine]
    entries: Sequence[Entry]  # those that come from neither the budget nor the books
    periods: Mapping[date, BookOutcome]  # by the last day, in order

    @classmethod
    def read(cls, session: Session, *years: int) -> Self:
        periods = books.map_outcomes_by_end_date(session, years)

        def decides_forecast(entry: Entry) -> bool:  # the books decide a wholly booked year
            last_day = date(entry.year, 12, 31)
            return last_day not in periods and (entry.covers_to or last_day) >= last_day

        grants = add_line_facts(session, funding.read_entries(session, years), decides_forecast)
        entries = [*grants, *_read_estimates(session, years)]
        entries += [entry for year in years for entry in _read_contributions(session, year)]
        return cls(session, books.load_lines(session), entries, periods)

    def find_books(self, year: int, as_of: date | None) -> BookOutcome | None:
        """Return the latest books of a year that do not reach past a day."""
        days = [day for day in self.periods if day.year == year and day <= (as_of or day)]
        return self.periods[days[-1]] if days else None

    def outlook(self, year: int, as_of: date | None = None, *, plan: BudgetPlan | None = None) -> Outlook:
        """Build a year's outlook as of a day. ``plan`` overrides the budget in force."""
        plan, booked = plan or find_budget(self.session, year, as_of), self.find_books(year, as_of)
        entries = [*(budget_entries(plan, year) if plan else ()), *self.entries, *(booked.entries if booked else ())]
        booked_to = booked.ends_on if booked else None
        return build_outlook(year, Ledger.on(entries, as_of), self.lines, booked_to, plan)

    def with_estimates_from(self, day: date) -> Self:
        """Return a copy with every office forecast dated on the given day.

        Forecasts for a delårsrapport are made after its last day.
        """
        entries = [entry._replace(day=day) if entry.stage is Stage.OFFICE_ESTIMATE else entry for entry in self.entries]
        return replace(self, entries=entries)

    def hindsight(self, year: int) -> str:
        """Describe how accurate last year's forecast was at this time of year.

        Returns "" until the whole year is booked: payments through Klubba may be a small part.
        """
        today, previous_year = clock.today(), year - 1
        booked = self.periods.get(date(previous_year, 12, 31))
        if previous_year >= today.year or booked is None:
            return ""
        is_leap_day = (today.month, today.day) == (2, 29)
        day = date(
            previous_year, *((today.month, today.day - is_leap_day) if year == today.year else _INTERIM_MONTH_DAY)
        )
        return describe_forecast_accuracy(self.outlook(previous_year, day), booked.total(StatementSection.COST))


def read_outlook(session: Session, year: int, as_of: date | None = None, *, plan: BudgetPlan | None = None) -> Outlook:
    return Sources.read(session, year).outlook(year, as_of, plan=plan)


def read_ledger(session: Session, year: int, as_of: date | None = None) -> Ledger:
    """Return a year's ledger with every measure."""
    return read_outlook(session, year, as_of).ledger


def map_project_ledgers(session: Session, project: Activity) -> dict[int, tuple[Ledger, int]]:
    """Map each year in which an own project has money to its ledger and its booked income, in order.

    Grants and contributions are left out, since they change no amount of an own project.
    """
    known_years = budget.list_years(session)
    years = range(min(known_years) - 1, max(known_years) + 1)  # the first books may have comparison figures
    plans = budget.map_plans_by_year(session)
    latest_books = books.map_outcomes_by_year(session, years)
    estimates = list(_read_estimates(session, list(years)))
    ledgers = {}
    for year in years:
        plan = plans.get(year)
        booked = latest_books.get(year)
        entries = [*(budget_entries(plan, year) if plan else ()), *estimates, *(booked.entries if booked else ())]
        own_posts = [post for post in booked.posts if post.activity == project] if booked else []
        income = sum(post.ore for post in own_posts if post.line.section is StatementSection.INCOME)
        if income or any(entry.ore and entry.year == year and entry.activity == project for entry in entries):
            booked_to = booked.ends_on if booked else None
            outlook = build_outlook(year, Ledger.on(entries, None), books.load_lines(session), booked_to, plan)
            ledgers[year] = outlook.ledger, income
    return ledgers


def read_ledger_known_on(session: Session, year: int, as_of: date | None, known_on: date) -> Ledger:
    """Return a year's ledger as Klubba knew it when a day ended.

    A past day has no budget, books or forecast: those are edited in place, and keep no history.
    """
    if known_on >= clock.today():
        return read_ledger(session, year, as_of)
    return Ledger.on(funding.read_entries(session, [year]), as_of or known_on, known_on)


def read_cost_entries(session: Session, year: int) -> list[Entry]:
    """Load a year's entries, with all that the cost of a wholly reported year depends on."""
    last_day = date(year, 12, 31)
    entries = funding.read_entries(session, [year])
    return add_line_facts(session, entries, lambda entry: (entry.covers_to or last_day) >= last_day)


def reconcile(session: Session, booked: BookOutcome) -> reconciliation.Reconciliation:
    """Compare each initiative's booked cost with its payments and reports (rule PAID)."""
    if booked.whole_year:
        return reconciliation.reconcile(booked, read_cost_entries(session, booked.year))
    return reconciliation.reconcile(booked, funding.read_entries(session, [booked.year]))


def list_possible_duplicates(
    session: Session, plan: BudgetPlan, booked: BookOutcome
) -> list[tuple[LedgerRow, Activity]]:
    """Pair budgeted own projects with similarly named activities that lack a budget."""
    grants = Ledger.on(funding.read_entries(session, [plan.year]), None)
    entries = [*budget_entries(plan, plan.year), *grants.list_entries(Measure.GRANTED, plan.year), *booked.entries]
    return find_possible_duplicates(group_rows(entries, plan.lines))


def list_accruals(session: Session, year: int) -> list[reconciliation.Accrual]:
    """List the grants' balances at a year's end. Those that were even before it began need no accounts loaded."""
    entries = funding.read_entries(session)
    ids = {accrual.activity.initiative_id for accrual in reconciliation.list_accruals(year, entries)}
    ids.update(initiative.id for initiative in map_possibly_owing(session))
    for entry in entries:
        if entry.stage is Stage.PAID and entry.activity and entry.day and entry.day.year > year:
            ids.add(entry.activity.initiative_id)
    entries = [entry for entry in entries if entry.activity and entry.activity.initiative_id in ids]
    return list(reconciliation.list_accruals(year, add_line_facts(session, entries, lambda entry: entry.year <= year)))


def map_committed_by_item(session: Session, year: int) -> dict[BudgetItem, tuple[int, ...]]:
    """Map each initiative within the frame to its grants less returns, for a budget's three years."""
    years = [year + year_offset for year_offset in YEAR_OFFSETS]
    ledger = funding.read_grants(session, years).within_frame()
    granted = (activity for budget_year in years for activity in ledger.list_activities(budget_year, [Measure.GRANTED]))
    amounts = {
        BudgetItem.of(activity): tuple(ledger.committed(budget_year, activity) for budget_year in years)
        for activity in granted
    }
    return {item: ore for item, ore in amounts.items() if any(ore)}


def project_equity(session: Session, plan: BudgetPlan) -> Equity | None:
    """Project the equity under a budget version; None if last year's cannot be estimated."""
    previous_year = plan.year - 1
    figures_by_year = books.map_key_figures_by_year(session, (previous_year - 1, previous_year))
    if (closing_equity := figures_by_year[previous_year].equity) is not None:
        return Equity(plan, closing_equity, expected=False)
    booked = books.find_outcome(session, previous_year)
    opening_equity = booked.equity - booked.result if booked else figures_by_year[previous_year - 1].equity
    if opening_equity is None:
        return None
    forecast_equity = opening_equity + read_outlook(session, previous_year).result()
    return Equity(plan, forecast_equity, expected=True, booked_to=booked.ends_on if booked else None)


def read_standing(session: Session, year: int, sources: Sources | None = None) -> Standing:
    """Return how a year stands, for Ekonomi, Översikt and the annex. ``sources`` must cover the year before too."""
    this_year = sources or Sources.read(session, year)
    outlook = this_year.outlook(year)
    opening_equity = _find_opening_equity(session, year, this_year)
    is_forecast = False
    if opening_equity is None and outlook.expected_result is not None:
        last_year = sources or Sources.read(session, year - 1)
        earlier_equity = _find_opening_equity(session, year - 1, last_year)
        if earlier_equity is not None and (result := last_year.outlook(year - 1).expected_result) is not None:
            opening_equity = earlier_equity + result
            is_forecast = True
    frame = None if Feature.APPLICATIONS in get_hidden_features(session) else load_frame_year(session, year)
    return Standing(outlook, clock.today(), opening_equity, is_forecast, get_charter(session).equity_percent, frame)


def _find_opening_equity(session: Session, year: int, sources: Sources) -> int | None:
    """Return the equity that a year began with, by its own books or else by last year's."""
    booked = sources.find_books(year, None)
    if booked and (booked.assets or booked.equity):
        return booked.equity - booked.result
    return drop_missing_equity(books.map_key_figures_by_year(session, [year - 1])[year - 1]).equity


@dataclass(frozen=True, slots=True)
class FollowUp:
    """All that Ekonomi and its annex show of a year."""

    standing: Standing
    pace: Pace
    history: Chart | None
    sources: Sources


def read_follow_up(session: Session, year: int) -> FollowUp:
    years = books.map_key_figures_by_year(session, range(year - OVERVIEW_YEARS + 1, year + 1))  # loads all the books
    sources = Sources.read(session, year - 1, year)
    standing = read_standing(session, year, sources)
    forecast_years: list[int] = []
    if standing.is_past and not standing.outlook.closed and years[year].result is not None:
        standing = replace(standing, entered=years[year], is_opening_forecast=False)
    if year > standing.today.year and standing.opening_equity is None:
        forecast_years = _fill_with_forecasts(session, years, range(standing.today.year - 1, year))
        opening_equity = years[year - 1].equity
        standing = replace(standing, opening_equity=opening_equity, is_opening_forecast=opening_equity is not None)
    elif standing.is_opening_forecast:
        result = sources.outlook(year - 1).expected_result
        years[year - 1] = replace(years[year - 1], result=result, equity=standing.opening_equity, booked=False)
        forecast_years.append(year - 1)
    if standing.result is not None and not standing.is_final:
        years[year] = replace(years[year], result=standing.result, equity=standing.equity)
        forecast_years.append(year)
    pace = Pace(standing.outlook, _map_periods(session, [*standing.outlook.labels]))
    history = build_history_chart(years.values(), forecast_years, _map_equity_limits(session, standing, list(years)))
    return FollowUp(standing, pace, history, sources)


def _map_equity_limits(session: Session, standing: Standing, years: Sequence[int]) -> dict[int, int]:
    """Map the standing's year, and those that are wholly booked, to their limits by today's percentage."""
    limits = {}
    for booked in books.map_outcomes_by_end_date(session, years).values():
        contributions = sum(ore for line, ore in booked.lines.items() if is_contribution(line))
        if booked.whole_year and contributions > 0:
            limits[booked.year] = compute_equity_limit(contributions, standing.equity_percent)
    if standing.equity_limit:
        limits[standing.outlook.year] = standing.equity_limit
    return limits


def _fill_with_forecasts(session: Session, figures: dict[int, KeyFigures], years: range) -> list[int]:
    """Give each of the years that has no result its forecast, carrying the equity on; return those that got one."""
    filled: list[int] = []
    for year in years:
        if year not in figures or figures[year].result is not None:
            continue
        standing = read_standing(session, year)
        if standing.opening_equity is None and year - 1 in filled:
            standing = replace(standing, opening_equity=figures[year - 1].equity)
        if standing.result is not None:
            figures[year] = replace(figures[year], result=standing.result, equity=standing.equity)
            filled.append(year)
    return filled


def _map_periods(session: Session, activities: Sequence[Activity]) -> dict[Activity, tuple[date, date]]:
    """Map each signed initiative and each described own project to its first and last day."""
    grants = {activity.initiative_id: activity for activity in activities if activity.is_funded}
    projects = {activity.project_id: activity for activity in activities if not activity.is_funded}
    statement = _select_periods(initiative_ids=[*filter(None, grants)], project_ids=[*filter(None, projects)])
    return {
        projects[row.activity_id] if row.activity_id else grants[row.id]: (row.starts_on, row.ends_on)
        for row in db.fetch_rows(session, statement)
    }


@prepared
def _select_periods(*, initiative_ids: Sequence[int], project_ids: Sequence[int]) -> Statement:
    is_listed = or_(Initiative.id.in_(initiative_ids), Initiative.activity_id.in_(project_ids))
    columns = Initiative.id, Initiative.activity_id, Initiative.starts_on, Initiative.ends_on
    return select(*columns).where(is_listed, Initiative.case_id.is_not(None))
