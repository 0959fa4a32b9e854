"""Load the data for a year's statements, with a fixed number of SQL statements."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session, selectinload

from app.association.organisation import queries as organisation
from app.finance.books import queries as books
from app.finance.books.domain.outcome import BookOutcome
from app.finance.budget import queries as budget
from app.finance.budget.domain.plan import BudgetPlan
from app.finance.ledger import queries as ledger
from app.finance.ledger.domain import budget_entries
from app.finance.statements import domain
from app.finance.statements.domain import (
    accounts,
    balance_requirement,
    checks,
    fields,
    notes,
    operations,
)
from app.finance.statements.domain.accounts import Books
from app.finance.statements.domain.initiatives import (
    Earlier,
    Participation,
    Reported,
    annex,
    unsettled,
)
from app.finance.statements.domain.operations import OVERVIEW_YEARS, Expected
from app.funding.figures.domain.exhibits import Chart, Table
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain import Stage
from app.funding.reports import queries as reports
from app.funding.reports.queries import load_situation
from app.kernel.core import clock
from app.kernel.core.hooks import Hook
from app.kernel.database import db
from app.kernel.text.swedish import format_day

# The tables of a year's signed årsredovisning (rule LAST).
signed_tables: Hook[[Session, int], Sequence[Table]] = Hook()
# Those of a frozen document that should agree with today's.
frozen_tables: Hook[[Session, domain.PaperKind, int], domain.Frozen | None] = Hook()


def statements(
    session: Session,
    kind: domain.PaperKind,
    year: int,
    *,
    signed: Sequence[Table] = (),
    until: date | None = None,
) -> domain.Statements:
    """Compute a document's tables, prose fields and failed checks.

    ``signed`` are the tables signed for last year; ``until`` picks a delårsrapport's books.
    """
    if kind is domain.PaperKind.PLAN:
        return _plan(session, year)
    made = of_money(session, kind, year, signed=signed, until=until)
    money = _books(session, year, until, whole=kind is domain.PaperKind.ANNUAL)
    as_of = money.now.ends_on if money else date(year, 12, 31)
    found = _participation(session, year, as_of)
    parts = annex(found)
    return replace(
        made,
        as_of=as_of,
        exhibits={**made.exhibits, "initiatives": parts} if parts else made.exhibits,
        fields={**made.fields, **_by_name(*fields.of_reports(found))},
        lacks=(*made.lacks, *(unsettled(found, money.now.ends_on) if money else ())),
    )


def closing(session: Session, year: int, *, overview: bool = True) -> domain.Statements:
    """Compute a year's financial tables and checks, for as much of it as is booked.

    A page that shows no tables does without the ``overview``, which reads five years' books.
    """
    found = booked(session, year)
    kind = domain.PaperKind.INTERIM if found and not found.whole_year else domain.PaperKind.ANNUAL
    signed = [table for tables in signed_tables(session, year - 1) for table in tables]
    made = of_money(session, kind, year, signed=signed, overview=overview)
    frozen = filter(None, frozen_tables(session, kind, year))
    since = [fault for one in frozen for fault in checks.overtaken(one, made.tables)]
    if not (found and found.whole_year):
        frozen = filter(None, frozen_tables(session, domain.PaperKind.ANNUAL, year))
        since = [*map(checks.without_books, frozen), *since]
    return replace(made, faults=(*since, *made.faults))


def list_overtaken(session: Session, year: int) -> list[domain.FailedCheck]:
    """Return a warning for each locked document of a year that the books no longer match."""
    kinds = domain.PaperKind.ANNUAL, domain.PaperKind.INTERIM
    if not any(any(frozen_tables(session, kind, year)) for kind in kinds):
        return []
    faults = closing(session, year, overview=False).faults
    return [fault for fault in faults if fault.key == checks.OVERTAKEN]


def of_money(
    session: Session,
    kind: domain.PaperKind,
    year: int,
    *,
    signed: Sequence[Table],
    overview: bool = True,
    until: date | None = None,
) -> domain.Statements:
    """Compute the financial part of an årsredovisning or delårsrapport."""
    whole = kind is domain.PaperKind.ANNUAL
    found = _books(session, year, until, whole=whole)
    plan = ledger.find_adopted_budget(session, year, found.now.ends_on if found else None)
    planned = _expected(plan, year) if plan else None
    # Without a budget the forecast would only be what is booked so far.
    forecast = _forecast(session, plan, found) if plan and not whole else None
    exhibits = _exhibits(found, planned, forecast) if found else {}
    if found and whole and overview:
        years = books.key_figures(session, range(year, year - OVERVIEW_YEARS, -1))
        exhibits["overview"] = (operations.overview([*years.values()]),)
    made = domain.Statements(
        kind, year, {key: exhibits[key] for key in domain.EXHIBITS[kind] if key in exhibits}
    )
    lines = books.lines(session)
    own = [*fields.of_books(made.tables)]
    own += fields.expected("Budget", planned.operations(lines) if planned else {})
    if whole:
        own += fields.of_whole_year(made.tables)
    else:
        period = f"1 januari–{format_day(found.now.ends_on)}" if found else None
        own.append(domain.ProseField("period", "Tiden som rapporten gäller", period))
        own += fields.expected("Prognos", forecast.operations(lines) if forecast else {})
    faults = _faults(session, found.now, made.tables, signed) if found else ()
    faults = (*faults, *_better_places(session, found)) if found else ()
    return replace(
        made,
        exhibits={key: tuple(map(_printed, parts)) for key, parts in made.exhibits.items()},
        fields=_by_name(*fields.of_year(year), *own),
        faults=tuple(sorted(faults, key=lambda one: not one.stops)),
        lacks=(
            *_lacks(session, year, found, planned, whole=whole),
            *_doubles(session, plan, found),
        ),
    )


def _printed(part: domain.Exhibit) -> domain.Exhibit:
    if isinstance(part, Chart):
        return replace(part, table=checks.with_rounding(part.table))
    return (
        part if isinstance(part, str) else accounts.without_second_sum(checks.with_rounding(part))
    )


def _by_name(*every: domain.ProseField) -> dict[str, domain.ProseField]:
    return {one.name: one for one in every}


def _periods(session: Session, year: int) -> dict[date, BookOutcome]:
    return db.memoize(session, f"periods {year}", lambda: books.periods(session, [year - 1, year]))


def _own(session: Session, year: int) -> list[BookOutcome]:
    return [one for one in _periods(session, year).values() if one.year == year]


def booked(session: Session, year: int) -> BookOutcome | None:
    """Return a year's latest booked outcome, which its tables are based on."""
    return next(reversed(_own(session, year)), None)


def part_years(session: Session, year: int) -> list[date]:
    """Return the last days of the books that a delårsrapport can be made of, in order."""
    return [one.ends_on for one in _own(session, year) if not one.whole_year]


def _books(session: Session, year: int, until: date | None, *, whole: bool) -> Books | None:
    every = _periods(session, year)
    own = [one for one in _own(session, year) if one.whole_year is whole]
    own = [one for one in own if one.ends_on == until] or own
    if not own:
        return None
    month = None if whole else (year - 1, own[-1].ends_on.month)
    parts = (one for one in every.values() if not one.whole_year)
    same = next((one for one in parts if (one.year, one.ends_on.month) == month), None)
    before = every.get(date(year - 1, 12, 31))
    needs_opening = whole and before and not before.opening
    earlier = _closing_balances(session, year - 2) if needs_opening else None
    return Books(own[-1], before, books.lines(session), same, earlier)


def _closing_balances(session: Session, year: int) -> BookOutcome | None:
    """Return a whole year's books, unless they are comparison figures without a balansräkning."""
    outcome = books.outcome(session, year)
    return outcome if outcome and outcome.whole_year and outcome.assets else None


def ending_on(session: Session, year: int, day: str) -> Books | None:
    """Return a year's books that end on an ISO date, or else its latest books."""
    every = _periods(session, year)
    own = {str(one.ends_on): one for one in _own(session, year)}
    found = own.get(day) or booked(session, year)
    return Books(found, every.get(date(year - 1, 12, 31)), books.lines(session)) if found else None


def _expected(plan: BudgetPlan, year: int) -> Expected:
    word = "Budget" if year == plan.year else "Plan"
    entries = list(budget_entries(plan, year))
    return Expected(f"{word} {year}", entries, f"/budget/{plan.year}/{plan.number}")


def _forecast(session: Session, plan: BudgetPlan, books: Books | None) -> Expected:
    sources, as_of = ledger.Sources.read(session, plan.year), books.now.ends_on if books else None
    outlook = (sources.with_estimates_from(as_of) if as_of else sources).outlook(
        plan.year, as_of, plan=plan
    )
    entries = [entry for entry in outlook.ledger.entries if entry.stage is Stage.FORECAST]
    return Expected(f"Prognos {plan.year}", entries, f"/ekonomi/{plan.year}")


def _exhibits(
    found: Books,
    planned: Expected | None,
    forecast: Expected | None,
) -> dict[str, tuple[domain.Exhibit, ...]]:
    numbered = notes.build_notes(found)
    return {
        "balance_requirement": (balance_requirement.build_table(found),),
        "operating": (operations.operating(found, planned, forecast),),
        "investments": (accounts.investments(found),),
        "income_statement": (notes.add_references(accounts.income_statement(found), numbered),),
        "balance_sheet": (notes.add_references(accounts.balance_sheet(found), numbered),),
        "cash_flow": (notes.add_references(accounts.cash_flow(found), numbered),),
        "notes": numbered,
        "costs": (
            operations.costs(found, planned, forecast),
            *filter(None, [operations.project_results(found)]),
        ),
    }


def _faults(
    session: Session,
    outcome: BookOutcome,
    tables: Sequence[Table],
    signed: Sequence[Table],
) -> Iterator[domain.FailedCheck]:
    year = outcome.year
    yield from checks.added(tables)
    yield from checks.odd_year(outcome)
    yield from checks.wrong_side(outcome)
    if waiting := books.waiting(session, year):
        yield checks.unplaced([*map(waiting.parsed.called, waiting.unplaced)], waiting.place)
    if not outcome.compared:
        yield from checks.broken(year, books.breaks(session, year))
    yield from checks.changed(tables, signed, year)
    if not outcome.compared:  # the comparison figures of a file seldom have projects
        yield from checks.unbooked(ledger.reconcile(session, outcome))
        yield from checks.unsplit(tables, year)
    if outcome.whole_year:
        yield from checks.unreceived(outcome, budget.contributions(session, year))
        yield from checks.large_equity(tables, organisation.get_charter(session).equity_percent)


def _better_places(session: Session, used: Books) -> Iterator[domain.FailedCheck]:
    book_ids = {outcome.book_id for outcome in (used.now, used.before) if outcome}
    for book, places in books.find_books_to_review(session, used.now.year, book_ids):
        yield checks.misplaced(book.called, f"{book.place}/konton", places)


def _lacks(
    session: Session, year: int, found: Books | None, planned: Expected | None, *, whole: bool
) -> Iterator[domain.MissingInput]:
    if found is None and (waiting := books.waiting(session, year)):
        yield domain.MissingInput(
            f"En fil för {year} är inläst, men den används inte ännu.", waiting.place
        )
    elif found is None:
        part = "hela" if whole else "en del av"
        yield domain.MissingInput(f"Bokföringen för {part} {year} är inte inläst.", "/bokforing")
    if planned is None:
        why = "att jämföra med" if whole else "att jämföra med och göra en prognos av"
        text = f"Det finns ingen fastställd budget för {year} {why}."
        yield domain.MissingInput(text, f"/budget/{year}", stops=False)
    if found and whole and found.opening(found.now) is None:
        text = f"Kassaflödet kan inte räknas ut, eftersom ingående balanser för {year} saknas."
        yield domain.MissingInput(text, "/bokforing", stops=False)
    if found and found.before is None:
        what = "resultaträkningens jämförelsetal" if found.now.opening else "jämförelsetalen"
        text = f"Bokföringen för {year - 1} saknas, så {what} är tomma."
        yield domain.MissingInput(text, "/bokforing", stops=False)


def _doubles(
    session: Session, plan: BudgetPlan | None, books: Books | None
) -> Iterator[domain.MissingInput]:
    """Yield a question for each budget row that may be the same activity as another row."""
    if plan is None or books is None:
        return
    for row, other in ledger.list_doubles(session, plan, books.now):
        case = f" ({other.case_number})" if other.case_number else ""
        text = f"Är budgetens rad {row.item.name} samma insats som {other.name}{case}?"
        yield domain.MissingInput(
            text, f"/ekonomi/{plan.year}/rader/{row.item.key}#samma", stops=False
        )


def _participation(session: Session, year: int, as_of: date) -> Participation:
    """Load the year's reported participants and goals, hiding small groups (rule SMALL)."""
    near = (
        select(Initiative)
        .where(Initiative.starts_on <= as_of)
        .where(Initiative.ends_on >= date(year - 1, 1, 1))
        .options(selectinload(Initiative.extensions))
    )
    found = sorted(session.scalars(near), key=lambda one: (one.name.casefold(), one.id))
    least = organisation.get_charter(session).smallest_group
    schedules = [schedule.until(as_of) for schedule in reports.load_schedules(session, found)]
    said = load_situation(session, schedules, year=year, today=clock.today(), least=least)
    initiatives = [
        Reported(
            one.initiative.id,
            one.initiative.name,
            one.reporting,
            one.goals,
            bool(one.latest),
            one.settled_to,
        )
        for one in said.standings
    ]
    names, last = {one.id: one.name for one in found}, said.before
    before = Earlier(names, last) if last and last.lines else None
    return Participation(year, initiatives, said.results, said.summary, said.outside, before)


def _plan(session: Session, year: int) -> domain.Statements:
    """Compute a verksamhetsplan's tables from the newest budget version."""
    plan = budget.plan(session, year, newest=True)
    exhibits: dict[str, tuple[domain.Exhibit, ...]] = {}
    lacks, ore = [], {}
    if plan:
        years = [_expected(plan, one) for one in plan.years]
        exhibits = {
            # The front page says whether it is adopted; the table stays as it was frozen.
            "budget": (plan.table if plan.adopted else replace(plan.table, remark=""),),
            "planned": (operations.planned(years),),
        }
        ore = years[0].operations(plan.lines)
        if left := ledger.equity(session, plan):
            exhibits["budget"] += (left.words,)
            if left.warning:
                lacks.append(domain.MissingInput(left.warning, f"/budget/{year}", stops=False))
    else:
        lacks.append(domain.MissingInput(f"Det finns ingen budget för {year}.", f"/budget/{year}"))
    if contributions := budget.contributions_table(session, year):
        exhibits["contributions"] = (contributions,)
    else:
        text = f"Medlemmarnas bidrag för {year} är inte fördelade."
        lacks.append(domain.MissingInput(text, f"/bidrag/{year}", stops=False))
    named = _by_name(*fields.of_year(year), *fields.expected("Budget", ore))
    made = domain.Statements(domain.PaperKind.PLAN, year, exhibits, named, lacks=tuple(lacks))
    return replace(made, faults=tuple(checks.added(made.tables)))
