"""Load the data for a year's statements, with a fixed number of SQL statements."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session, selectinload

from app.association.organisation.queries import settings as settings_queries
from app.finance.books import queries as books
from app.finance.books.domain.outcome import BookOutcome, Contingencies
from app.finance.budget import queries as budget
from app.finance.budget.domain import ended_projects
from app.finance.budget.domain.analysis import list_grant_shortfalls
from app.finance.budget.domain.plan import BudgetPlan
from app.finance.ledger import queries as ledger
from app.finance.ledger.domain.budget_follow_up import map_grants_for_books
from app.finance.ledger.domain.history import OVERVIEW_YEARS, build_history_chart
from app.finance.ledger.domain.rows import budget_entries
from app.finance.statements.domain import (
    balance_requirement,
    balance_sheet,
    budget_comparison,
    cash_flow,
    checks,
    cost_breakdown,
    income_statement,
    notes,
)
from app.finance.statements.domain import prose_fields as field_rules
from app.finance.statements.domain.budget_comparison import Expected
from app.finance.statements.domain.cash_flow import Books
from app.finance.statements.domain.initiatives import (
    Participation,
    PreviousParticipation,
    ReportedInitiative,
    build_annex,
    list_incomplete_reports,
)
from app.finance.statements.domain.tables import (
    EXHIBITS,
    Exhibit,
    FailedCheck,
    Frozen,
    MissingInput,
    PaperKind,
    Statements,
)
from app.funding.figures.domain.exhibits import Chart, Table
from app.funding.figures.domain.prose import ProseField
from app.funding.figures.domain.small_groups import is_small
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain.entries import Ledger, Stage
from app.funding.ledger.queries import build_initiative_activity, read_entries
from app.funding.reports.queries import results
from app.funding.reports.queries.results import load_situation
from app.funding.reports.queries.schedules import Schedule, load_schedules
from app.kernel.core import clock
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import memo
from app.kernel.text.swedish import format_day

# The tables of a year's signed årsredovisning (rule LAST).
signed_tables: QuestionHook[[Session, int], Sequence[Table]] = QuestionHook()
# The tables of a frozen document, which should agree with today's.
frozen_tables: QuestionHook[[Session, PaperKind, int], Frozen | None] = QuestionHook()


def build_statements(
    session: Session, kind: PaperKind, year: int, *, signed: Sequence[Table] = (), until: date | None = None
) -> Statements:
    """Compute a document's tables, prose fields and failed checks.

    ``signed`` are the tables signed for last year; ``until`` picks a delårsrapport's books.
    """
    if kind is PaperKind.PLAN:
        return _build_plan_statements(session, year)
    money_statements = build_money_statements(session, kind, year, signed=signed, until=until)
    year_books = _load_books(session, year, until, whole=kind is PaperKind.ANNUAL)
    as_of = year_books.now.ends_on if year_books else date(year, 12, 31)
    initiatives = _list_initiatives(session, year, as_of)
    participation = _load_participation(session, initiatives, year, as_of)
    cost = _find_participant_cost(year_books, initiatives, participation)
    annex_parts = build_annex(participation, cost.sentence if cost else "")
    undescribed = {build_initiative_activity(row): row.id for row in initiatives if not row.is_described}
    prose_fields = [
        *field_rules.build_participation_fields(participation),
        *cost_breakdown.build_fields(money_statements.fields, cost),
    ]
    annex = {"initiatives": annex_parts} if annex_parts else {}
    return replace(
        money_statements,
        as_of=as_of,
        exhibits={**money_statements.exhibits, **annex},
        fields={**money_statements.fields, **_index_by_name(*prose_fields)},
        lacks=(
            *money_statements.lacks,
            *(cost_breakdown.list_undescribed(year_books.now, undescribed) if year_books else ()),
            *(list_incomplete_reports(participation, year_books.now.ends_on) if year_books else ()),
        ),
        attended=participation.attended,
    )


def build_closing_statements(session: Session, year: int, *, overview: bool = True) -> Statements:
    """Compute a year's financial tables and checks, for as much of it as is booked.

    A page that shows no tables does without the ``overview``, which reads five years' books.
    """
    outcome = find_latest_outcome(session, year)
    kind = PaperKind.INTERIM if outcome and not outcome.whole_year else PaperKind.ANNUAL
    signed = signed_tables(session, year - 1)
    statements = build_money_statements(session, kind, year, signed=signed, overview=overview)
    locked = frozen_tables(session, kind, year)
    outdated_checks: list[FailedCheck] = []
    if locked:
        # It is too late to print the pledges.
        missing_pledges = [_ask_for_contingencies(day, year) for day in statements.balance_days]
        statements = replace(statements, lacks=tuple(lack for lack in statements.lacks if lack not in missing_pledges))
        same_period = statements
        if outcome and locked.until not in {None, outcome.ends_on}:  # later months' books change nothing in it
            same_period = build_money_statements(session, kind, year, signed=signed, until=locked.until)
        outdated_checks += checks.check_frozen_is_current(locked, same_period.tables)
    if not (outcome and outcome.whole_year) and (annual := frozen_tables(session, PaperKind.ANNUAL, year)):
        outdated_checks.insert(0, checks.build_missing_books_warning(annual))
    return replace(statements, faults=(*outdated_checks, *statements.faults))


def list_outdated_documents(session: Session, year: int) -> list[FailedCheck]:
    """Return a warning for each locked document of a year that the books no longer match."""
    kinds = PaperKind.ANNUAL, PaperKind.INTERIM
    if not any(frozen_tables(session, kind, year) for kind in kinds):
        return []
    faults = build_closing_statements(session, year, overview=False).faults
    return [fault for fault in faults if fault.key == checks.OUTDATED_CHECK_KEY]


def build_money_statements(
    session: Session,
    kind: PaperKind,
    year: int,
    *,
    signed: Sequence[Table],
    overview: bool = True,
    until: date | None = None,
) -> Statements:
    """Compute the financial part of an årsredovisning or delårsrapport."""
    is_annual = kind is PaperKind.ANNUAL
    year_books = _load_books(session, year, until, whole=is_annual)
    plan = ledger.find_adopted_budget(session, year, year_books.now.ends_on if year_books else None)
    budgeted = _build_expected(plan, year) if plan else None
    if budgeted and year_books:
        booked_to = year_books.now.ends_on
        grants = Ledger.on(read_entries(session, [year]), None if is_annual else booked_to)
        budgeted = replace(budgeted, grants=map_grants_for_books(grants, year, booked_to))
    # Without a budget the forecast would only be what is booked so far.
    forecast = _build_forecast(session, plan, year_books) if plan and not is_annual else None
    balance_days = year_books.balance_days if year_books else ()
    contingencies = books.map_contingencies_by_day(session, balance_days) if year_books else {}
    exhibits = _build_exhibits(year_books, budgeted, forecast, contingencies) if year_books else {}
    if year_books and is_annual and overview:
        years = books.map_key_figures_by_year(session, range(year, year - OVERVIEW_YEARS, -1))
        history = build_history_chart(years.values())
        exhibits["overview"] = (budget_comparison.build_overview_table([*years.values()]), *filter(None, [history]))
    statements = Statements(kind, year, {key: exhibits[key] for key in EXHIBITS[kind] if key in exhibits})
    lines = books.load_lines(session)
    prose_fields = [
        *field_rules.build_book_fields(statements.tables, None if is_annual else _build_same_period(year_books))
    ]
    prose_fields += field_rules.build_expected_fields("Budget", budgeted.operations(lines) if budgeted else {})
    if is_annual:
        prose_fields += field_rules.build_annual_report_fields(statements.tables)
    else:
        period = f"1 januari–{format_day(year_books.now.ends_on)}" if year_books else None
        prose_fields.append(ProseField("period", "Tiden som rapporten gäller", period))
        prose_fields += field_rules.build_expected_fields("Prognos", forecast.operations(lines) if forecast else {})
    faults: tuple[FailedCheck, ...] = ()
    if year_books:
        faults = (*_run_checks(session, year_books, statements.tables, signed), *_check_placements(session, year_books))
    return replace(
        statements,
        exhibits={key: tuple(map(_prepare_for_print, parts)) for key, parts in statements.exhibits.items()},
        fields=_index_by_name(*field_rules.build_year_fields(year), *prose_fields),
        faults=tuple(sorted(faults, key=lambda check: not check.stops)),
        balance_days=balance_days,
        lacks=(
            *_list_missing_inputs(session, year, year_books, budgeted, whole=is_annual),
            *(_ask_for_contingencies(day, year) for day in balance_days if day not in contingencies),
            *_ask_for_own_forecasts(forecast),
            *_list_possible_duplicates(session, plan, year_books),
        ),
    )


def _build_same_period(year_books: Books | None) -> list[Table]:
    """Build the resultaträkning and the driftredovisning of the same part of last year, if it is imported."""
    if not (year_books and year_books.same_period):
        return []
    earlier = Books(year_books.same_period, None, year_books.lines)
    return [income_statement.build_table(earlier), budget_comparison.build_operating_table(earlier, None, None)]


def _prepare_for_print(exhibit: Exhibit) -> Exhibit:
    """Add any rounding note."""
    if isinstance(exhibit, Chart):
        return replace(exhibit, table=checks.add_rounding_note(exhibit.table))
    return exhibit if isinstance(exhibit, str) else checks.add_rounding_note(exhibit)


def _index_by_name(*prose_fields: ProseField) -> dict[str, ProseField]:
    return {prose_field.name: prose_field for prose_field in prose_fields}


def _load_periods(session: Session, year: int) -> dict[date, BookOutcome]:
    """Return the outcomes of a year and the one before, by end date; memoized."""
    return memo.memoize(session, f"periods {year}", lambda: books.map_outcomes_by_end_date(session, [year - 1, year]))


def _list_year_outcomes(session: Session, year: int) -> list[BookOutcome]:
    return [outcome for outcome in _load_periods(session, year).values() if outcome.year == year]


def find_latest_outcome(session: Session, year: int) -> BookOutcome | None:
    """Return a year's latest booked outcome, which its tables are based on."""
    return next(reversed(_list_year_outcomes(session, year)), None)


def list_part_year_end_dates(session: Session, year: int) -> list[date]:
    """Return the last days of the books that a delårsrapport can be made of, in order."""
    return [outcome.ends_on for outcome in _list_year_outcomes(session, year) if not outcome.whole_year]


def _load_books(session: Session, year: int, until: date | None, *, whole: bool) -> Books | None:
    """Load whole- or part-year books ending on ``until`` (else latest) with comparisons."""
    outcomes_by_end = _load_periods(session, year)
    candidates = [outcome for outcome in _list_year_outcomes(session, year) if outcome.whole_year is whole]
    candidates = [outcome for outcome in candidates if outcome.ends_on == until] or candidates
    if not candidates:
        return None
    month = None if whole else (year - 1, candidates[-1].ends_on.month)
    part_years = (outcome for outcome in outcomes_by_end.values() if not outcome.whole_year)
    same_period = next((outcome for outcome in part_years if (outcome.year, outcome.ends_on.month) == month), None)
    previous_year = outcomes_by_end.get(date(year - 1, 12, 31))
    needs_opening = whole and previous_year and not previous_year.opening
    earlier = _find_closing_balances(session, year - 2) if needs_opening else None
    return Books(candidates[-1], previous_year, books.load_lines(session), same_period, earlier)


def _find_closing_balances(session: Session, year: int) -> BookOutcome | None:
    """Return a whole year's books, unless they are comparison figures without a balansräkning."""
    outcome = books.find_outcome(session, year)
    return outcome if outcome and outcome.whole_year and outcome.assets else None


def find_books_ending_on(session: Session, year: int, day: str) -> Books | None:
    """Return a year's books that end on an ISO date, or else its latest books."""
    outcomes_by_end = _load_periods(session, year)
    outcomes_by_day = {str(outcome.ends_on): outcome for outcome in _list_year_outcomes(session, year)}
    selected = outcomes_by_day.get(day) or find_latest_outcome(session, year)
    return Books(selected, outcomes_by_end.get(date(year - 1, 12, 31)), books.load_lines(session)) if selected else None


def _build_expected(plan: BudgetPlan, year: int) -> Expected:
    """Wrap a budget version's entries for one of its years as a comparison column."""
    prefix = "Budget" if year == plan.year else "Plan"
    entries = list(budget_entries(plan, year))
    return Expected(f"{prefix} {year}", entries, f"/budget/{plan.year}/{plan.number}")


def _build_forecast(session: Session, plan: BudgetPlan, books: Books | None) -> Expected:
    sources, as_of = ledger.Sources.read(session, plan.year), books.now.ends_on if books else None
    outlook = (sources.with_estimates_from(as_of) if as_of else sources).outlook(plan.year, as_of, plan=plan)
    entries = [entry for entry in outlook.ledger.entries if entry.stage is Stage.FORECAST]
    remark = budget_comparison.describe_unforecast(outlook.rows) if books else ""
    return Expected(f"Prognos {plan.year}", entries, f"/ekonomi/{plan.year}", remark)


def _build_exhibits(
    year_books: Books, planned: Expected | None, forecast: Expected | None, contingencies: Mapping[date, Contingencies]
) -> dict[str, tuple[Exhibit, ...]]:
    numbered_notes = notes.build_notes(year_books)
    return {
        "balance_requirement": (balance_requirement.build_table(year_books),),
        "operating": (budget_comparison.build_operating_table(year_books, planned, forecast),),
        "investments": (cash_flow.build_investments(year_books),),
        "income_statement": (
            notes.add_references(income_statement.build_table(year_books, planned, forecast), numbered_notes),
        ),
        "balance_sheet": (notes.add_references(balance_sheet.build_table(year_books, contingencies), numbered_notes),),
        "cash_flow": (notes.add_references(cash_flow.build_cash_flow(year_books), numbered_notes),),
        "notes": numbered_notes,
        "costs": (
            budget_comparison.build_costs_chart(year_books, planned, forecast),
            *filter(
                None,
                [cost_breakdown.build_table(year_books), budget_comparison.build_project_results_table(year_books)],
            ),
        ),
    }


def _run_checks(
    session: Session, year_books: Books, tables: Sequence[Table], signed: Sequence[Table]
) -> Iterator[FailedCheck]:
    outcome = year_books.now
    year = outcome.year
    yield from checks.check_sums(tables)
    yield from checks.check_calendar_year(outcome)
    yield from checks.check_signs(outcome)
    if before := year_books.before:
        yield from (replace(fault, key=f"{fault.key}:{before.year}") for fault in checks.check_signs(before))
    yield from checks.check_fixed_assets_split(outcome)
    if pending_book := books.find_pending_book(session, year):
        yield checks.build_pending_file_check(
            [*map(pending_book.parsed.format_label, pending_book.unplaced)], pending_book.place
        )
    if not outcome.compared:
        yield from checks.report_opening_gaps(year, books.list_opening_gaps_for_year(session, year))
    yield from checks.check_against_signed(tables, signed, year)
    if not outcome.compared:  # the comparison figures of a file seldom have projects
        yield from checks.check_initiatives_booked(ledger.reconcile(session, outcome))
        yield from checks.check_unallocated_costs(tables, year)
    if outcome.whole_year:
        yield from checks.check_contributions_booked(outcome, budget.list_shares_for_year(session, year))
        yield from checks.check_equity_limit(tables, settings_queries.get_charter(session).equity_percent)


def _check_placements(session: Session, year_books: Books) -> Iterator[FailedCheck]:
    """Yield a warning for each of the two years' books that has placement suggestions."""
    book_ids = {outcome.book_id for outcome in (year_books.now, year_books.before) if outcome}
    for book, suggestions in books.find_books_to_review(session, year_books.now.year, book_ids):
        yield checks.build_placement_warning(book.display_name, f"{book.place}/konton", suggestions)


def _list_missing_inputs(
    session: Session, year: int, year_books: Books | None, planned: Expected | None, *, whole: bool
) -> Iterator[MissingInput]:
    """Yield what is missing of books, budget, opening balances and last year's books."""
    if year_books is None and (pending_book := books.find_pending_book(session, year)):
        yield MissingInput(f"En fil för {year} är inläst, men den används inte ännu.", pending_book.place)
    elif year_books is None:
        part = "hela" if whole else "en del av"
        yield MissingInput(f"Bokföringen för {part} {year} är inte inläst.", "/bokforing")
    if planned is None:
        purpose = "att jämföra med" if whole else "att jämföra med och göra en prognos av"
        text = f"Det finns ingen fastställd budget för {year} {purpose}."
        yield MissingInput(text, f"/budget/{year}", stops=False)
    if year_books and whole and year_books.opening(year_books.now) is None:
        text = f"Kassaflödet kan inte räknas ut, eftersom ingående balanser för {year} saknas."
        yield MissingInput(text, "/bokforing", stops=False)
    if year_books and year_books.before is None:
        subject = "resultaträkningens jämförelsetal" if year_books.now.opening else "jämförelsetalen"
        text = f"Bokföringen för {year - 1} saknas, så {subject} är tomma."
        yield MissingInput(text, "/bokforing", stops=False)
    if year_books and not whole and year_books.same_period is None:
        period = income_statement.format_same_period(year_books)
        text = f"Bokföringen för {period} är inte inläst, så resultaträkningen saknar jämförelsetal för perioden."
        yield MissingInput(text, "/bokforing", stops=False)


def _ask_for_contingencies(day: date, year: int) -> MissingInput:
    text = f"Panter och ansvarsförbindelser den {format_day(day)} är inte angivna."
    return MissingInput(text, f"/bokforing/panter?till={day}&ar={year}", stops=False)


def _ask_for_own_forecasts(forecast: Expected | None) -> Iterator[MissingInput]:
    if forecast and forecast.remark:
        yield MissingInput(forecast.remark, forecast.href, stops=False)


def _list_possible_duplicates(session: Session, plan: BudgetPlan | None, books: Books | None) -> Iterator[MissingInput]:
    """Yield a question for each budget row that may be the same activity as another row."""
    if plan is None or books is None:
        return
    for row, other in ledger.list_possible_duplicates(session, plan, books.now):
        case = f" ({other.case_number})" if other.case_number else ""
        text = f"Är budgetens rad {row.item.name} samma insats som {other.name}{case}?"
        yield MissingInput(text, f"/ekonomi/{plan.year}/rader/{row.item.key}#samma", stops=False)


def _list_initiatives(session: Session, year: int, as_of: date) -> list[Initiative]:
    """List by name the initiatives of a year and the one before, and the own projects that have no period."""
    statement = (
        select(Initiative)
        .where(Initiative.starts_on <= as_of)
        .where((Initiative.ends_on >= date(year - 1, 1, 1)) | Initiative.case_id.is_(None))
        .options(selectinload(Initiative.extensions))
    )
    return sorted(session.scalars(statement), key=lambda initiative: (initiative.name.casefold(), initiative.id))


def _find_participant_cost(
    year_books: Books | None, initiatives: Sequence[Initiative], participation: Participation
) -> cost_breakdown.ParticipantCost | None:
    lines = participation.results.lines  # a hidden count is None, and is somebody
    counted = {key for key, line in lines.items() if line["participants"] != 0 or line["volume"] != 0}
    activities = [build_initiative_activity(initiative) for initiative in initiatives if initiative.id in counted]
    return cost_breakdown.find_participant_cost(year_books.now, activities) if year_books else None


def _build_reported_initiative(
    initiative_year: results.InitiativeYear, schedule: Schedule, as_of: date
) -> ReportedInitiative:
    initiative, goals, today = initiative_year.initiative, initiative_year.goals, clock.today()
    period_ends = (period.ends_on for period in schedule.periods if date(as_of.year, 1, 1) <= period.ends_on <= as_of)
    return ReportedInitiative(
        initiative.id,
        initiative.name,
        initiative_year.reporting,
        goals,
        has_reported=bool(initiative_year.latest),
        settled_to=initiative_year.settled_to,
        reportable_to=max(period_ends, default=date.min),
        goal_notes=results.describe_goal_reporting(schedule, goals, as_of.year, today) if goals else "",
        agreed_goals=[goal for goal in initiative.goals if goal.get("goal")],
        report_to_come=results.find_report_to_come(schedule, as_of, today),
    )


def _load_participation(
    session: Session, active_initiatives: Sequence[Initiative], year: int, as_of: date
) -> Participation:
    """Load the year's reported participants and goals, hiding small groups (rule SMALL)."""
    min_group_size = settings_queries.get_charter(session).smallest_group
    schedules = [schedule.until(as_of) for schedule in load_schedules(session, active_initiatives)]
    year_situation = load_situation(session, schedules, year=year, today=clock.today(), least=min_group_size)
    schedule_by_id = {schedule.initiative.id: schedule for schedule in schedules}
    initiatives = [
        _build_reported_initiative(initiative_year, schedule_by_id[initiative_year.initiative.id], as_of)
        for initiative_year in year_situation.initiative_years
    ]
    names = {initiative.id: initiative.name for initiative in active_initiatives}
    previous_results = year_situation.before
    previous = PreviousParticipation(names, previous_results) if previous_results and previous_results.lines else None
    summary = f"{year_situation.summary} {results.describe_reach(schedules, year, as_of)}".strip()
    unaccepted = results.describe_unaccepted(schedules, year)
    attended = {
        row.initiative.id: None if is_small(row.attended, min_group_size) else row.attended
        for row in year_situation.initiative_years
    }
    return Participation(
        year,
        initiatives,
        year_situation.results,
        summary,
        year_situation.outside,
        previous,
        unaccepted,
        attended,
        late_start_note=results.describe_late_starts(schedules, year),
    )


def _build_plan_statements(session: Session, year: int) -> Statements:
    """Compute a verksamhetsplan's tables from the newest budget version."""
    plan = budget.find_plan(session, year, newest=True)
    exhibits: dict[str, tuple[Exhibit, ...]] = {}
    missing_inputs: list[MissingInput] = []
    ore = {}
    if plan:
        years = {plan_year: _build_expected(plan, plan_year) for plan_year in plan.years}
        exhibits = {
            # The front page says whether it is adopted; the table stays as it was frozen.
            "budget": (plan.table if plan.adopted else replace(plan.table, remark=""),),
            "planned": (budget_comparison.describe_planned_funds(years),),
        }
        ore = years[year].operations(plan.lines)
        shortfalls = list_grant_shortfalls(plan, ledger.map_committed_by_item(session, year))
        warnings = [*(text for _, text in shortfalls), *ended_projects.list_warnings(plan, plan.years)]
        missing_inputs += [MissingInput(text, f"/budget/{year}", stops=False) for text in warnings]
        if equity := ledger.project_equity(session, plan):
            exhibits["budget"] += (equity.words,)
            if equity.warning:
                missing_inputs.append(MissingInput(equity.warning, f"/budget/{year}", stops=False))
    else:
        missing_inputs.append(MissingInput(f"Det finns ingen budget för {year}.", f"/budget/{year}"))
    if contributions := budget.build_contributions_table(session, year):
        exhibits["contributions"] = (contributions,)
    else:
        text = f"Medlemmarnas bidrag för {year} är inte fördelade."
        missing_inputs.append(MissingInput(text, f"/bidrag/{year}", stops=False))
    prose_fields = _index_by_name(
        *field_rules.build_year_fields(year), *field_rules.build_expected_fields("Budget", ore)
    )
    statements = Statements(PaperKind.PLAN, year, exhibits, prose_fields, lacks=tuple(missing_inputs))
    return replace(statements, faults=tuple(checks.check_sums(statements.tables)))
