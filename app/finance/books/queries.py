"""Queries for books: report lines, a year's amounts on them, and multi-year key figures."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cache
from itertools import product

from sqlalchemy import ColumnElement, Select, Text, cast, exists, func, literal, null, or_, select, union_all
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.models import MemberOrganisation
from app.association.organisation.queries import get_association
from app.finance.activities.domain import Activities
from app.finance.activities.queries import (
    list_counted_project_ids,
    list_granted_activities,
    list_projects,
    read_activities,
)
from app.finance.books.domain import charts_of_accounts, checks
from app.finance.books.domain.bookkeeping_file import Balances
from app.finance.books.domain.lines import (
    MEMBER_PREFIX,
    BookLine,
    StatementSection,
    all_lines,
    build_member_line,
    custom_line_key,
)
from app.finance.books.domain.outcome import BookMapping, BookOutcome, Contingencies, KeyFigures, LinePlacement
from app.finance.books.domain.states import PENDING_STATES, BookState
from app.finance.books.domain.suggestions import suggest_placement
from app.finance.books.models import Book, ContingencyRecord, OwnLine, Placement, TypedYear
from app.finance.budget.models import BudgetLine, Consultation, OwnForecast
from app.funding.ledger.domain.activities import Activity
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared


def load_lines(session: Session) -> dict[str, BookLine]:
    """Return all report lines by key, in print order, including member and own lines."""

    def iter_added_lines() -> Iterator[BookLine]:
        for row in db.fetch_rows(session, _select_added_lines()):
            custom_line = row.section and BookLine(custom_line_key(row.id), row.name, row.section, row.activity_id)
            yield custom_line or build_member_line(row.id, row.name, is_region=bool(row.is_region))

    return memo.memoize(session, "book lines", lambda: all_lines(iter_added_lines()))


def _is_member_line_used(member_id: ColumnElement[str]) -> ColumnElement[bool]:
    """Build a condition: a placement, budget, forecast or consultation uses a member's line."""
    key = MEMBER_PREFIX + member_id
    return or_(
        *(exists().where(model.line == key) for model in (Placement, BudgetLine, OwnForecast)),
        exists().where(cast(Consultation.amounts, Text).contains('"' + key + '"')),
    )


@prepared
def _select_added_lines() -> Statement:
    """Select the member lines, which have no section, followed by the own lines.

    A member that has become a state party keeps its line for as long as stored rows refer to it.
    """
    member = MemberOrganisation
    custom_lines = select(
        OwnLine.id,
        OwnLine.name,
        OwnLine.section,
        OwnLine.activity_id,
        literal(1).label("kind"),
        OwnLine.id.label("place"),
        literal(value=False).label("is_region"),
    )
    is_region = member.party_type == PartyType.REGION
    members = select(member.id, member.name, null(), null(), literal(0), member.position, is_region).where(
        member.party_type.in_([PartyType.REGION, PartyType.MUNICIPALITY]) | _is_member_line_used(cast(member.id, Text))
    )
    return union_all(custom_lines, members).order_by("kind", "place")


@dataclass(frozen=True, slots=True)
class _PlacedBook:
    """A book with its placements, which are faster to load in bulk than as entities."""

    book: Book
    places: Mapping[str, LinePlacement]
    activities: Activities
    # Cache of computed outcomes, keyed by the ``before`` argument.
    outcomes: dict[bool, BookOutcome | None] = field(default_factory=dict)


@prepared
def _select_books_in_use(*, first: date, last: date) -> Select[Book]:
    in_range = Book.ends_on.between(first, last)
    return select(Book).where(Book.state == BookState.IN_USE, in_range).order_by(Book.ends_on)


@prepared
def _select_placements(*, book_ids: Sequence[int]) -> Statement:
    columns = Placement.book_id, Placement.key, Placement.line, Placement.activity_id
    return select(*columns).where(Placement.book_id.in_(book_ids))


def _place_book(book: Book, activities: Activities) -> _PlacedBook:
    places = {row.key: LinePlacement(row.line, activities.get(row.activity_id)) for row in book.placements}
    return _PlacedBook(book, places, activities)


def load_placements(session: Session, book: Book) -> dict[str, LinePlacement]:
    """Return the placements of a book's accounts and objects, by key."""
    return dict(_place_book(book, read_activities(session)).places)


def _load_books_in_use(session: Session, first_year: int, last_year: int) -> list[_PlacedBook]:
    """Return the books in use for a range of years, in order, memoized per year."""
    books_by_year: dict[int, list[_PlacedBook]] = memo.memoize(session, "books in use", dict)
    if uncached_years := [year for year in range(first_year, last_year + 1) if year not in books_by_year]:
        statement = _select_books_in_use(first=date(uncached_years[0], 1, 1), last=date(uncached_years[-1], 12, 31))
        books_in_use = execute(session, statement).scalars().all()
        placements_by_book: dict[int, dict[str, LinePlacement]] = {book.id: {} for book in books_in_use}
        activities = read_activities(session) if books_in_use else Activities({}, {})

        @cache  # most accounts share the same few lines
        def make_placement(line: str | None, activity_id: int | None) -> LinePlacement:
            return LinePlacement(line, activities.get(activity_id))

        for row in db.fetch_tuples(session, _select_placements(book_ids=[*placements_by_book])):
            placements_by_book[row.book_id][row.key] = make_placement(row.line, row.activity_id)
        for year in uncached_years:
            year_books = (book for book in books_in_use if book.ends_on.year == year)
            books_by_year[year] = [_PlacedBook(book, placements_by_book[book.id], activities) for book in year_books]
    return [placed_book for year in range(first_year, last_year + 1) for placed_book in books_by_year[year]]


def compute_book_outcome(
    book: Book, lines_by_key: dict[str, BookLine], activities: Activities, *, before: bool = False
) -> BookOutcome | None:
    """Compute a book's outcome for its year, or the year ``before``; None if it has none."""
    return _get_cached_outcome(_place_book(book, activities), lines_by_key, before=before)


def _get_cached_outcome(
    placed_book: _PlacedBook, lines_by_key: dict[str, BookLine], *, before: bool = False
) -> BookOutcome | None:
    if before not in placed_book.outcomes:
        placed_book.outcomes[before] = _compute_outcome(placed_book, lines_by_key, before=before)
    return placed_book.outcomes[before]


def find_line_activities(
    lines_by_key: Mapping[str, BookLine], activities: Activities, year: int
) -> dict[str, Activity]:
    """Map each own line that was created for an activity to that activity."""
    return {
        key: activity
        for key, line in lines_by_key.items()
        if line.activity_id and (activity := activities.resolve(line.activity_id, year))
    }


def _compute_outcome(
    placed_book: _PlacedBook, lines_by_key: dict[str, BookLine], *, before: bool
) -> BookOutcome | None:
    """Place one year's balances and opening on lines, following activity joins."""
    book = placed_book.book
    balances = book.parsed.years.get(book.year_index - before)
    if balances is None or book.ends_on is None:
        return None
    year, activities = book.ends_on.year - before, placed_book.activities
    resolved_activities = {
        activities.get(project_id): activities.resolve(project_id, year) for project_id in activities.joins
    }
    placements = dict(placed_book.places)
    if resolved_activities:
        for key, placement in placed_book.places.items():
            if placement.activity in resolved_activities:
                placements[key] = replace(placement, activity=resolved_activities[placement.activity])
    line_activities = find_line_activities(lines_by_key, activities, year)
    mapping = BookMapping(placements, lines_by_key, book.parsed.names, book.dimension, line_activities)
    ends_on = date(year, 12, 31) if before else book.ends_on
    opening = None
    if balances.opening:
        posts = mapping.build_posts(Balances(closing=balances.opening))
        opening = BookOutcome(year - 1, date(year - 1, 12, 31), book.id, compared=True, posts=posts)
    return BookOutcome(year, ends_on, book.id, before, mapping.build_posts(balances), opening, balances.starts_on)


def map_outcomes_by_end_date(session: Session, years: Collection[int]) -> dict[date, BookOutcome]:
    """Return the years' outcomes by end date, from their books or the next year's comparison.

    Comparison figures are used only for a year without any book of its own, and only if a person
    has confirmed that they cover the whole year.
    """
    placed_books = _load_books_in_use(session, min(years), max(years) + 1) if years else ()
    lines_by_key = load_lines(session) if placed_books else {}
    outcomes_by_end: dict[date, BookOutcome] = {}
    years_with_books = {db.require(placed_book.book.ends_on).year for placed_book in placed_books}
    for before, placed_book in product((False, True), reversed(placed_books)):
        ends_on = db.require(placed_book.book.ends_on)
        if before and (ends_on.year - 1 in years_with_books or not placed_book.book.previous_year_confirmed):
            continue
        day = date(ends_on.year - 1, 12, 31) if before else ends_on
        if (
            day.year in years
            and day not in outcomes_by_end
            and (period_outcome := _get_cached_outcome(placed_book, lines_by_key, before=before))
        ):
            outcomes_by_end[day] = period_outcome
    return dict(sorted(outcomes_by_end.items()))


def find_last_booked_day(session: Session, year: int) -> date | None:
    """Return the end date of a year's latest outcome, without loading any amounts."""
    in_year = Book.ends_on.between(date(year, 1, 1), date(year, 12, 31))
    in_next_year = Book.ends_on.between(date(year + 1, 1, 1), date(year + 1, 12, 31))
    days = session.scalars(
        select(Book.ends_on)
        .filter_by(state=BookState.IN_USE)
        .where(in_year | (in_next_year & Book.previous_year_confirmed))
    ).all()
    days_in_year = (day for day in days if day and day.year == year)
    return max(days_in_year, default=date(year, 12, 31) if days else None)


def map_outcomes_by_year(session: Session, years: Iterable[int]) -> dict[int, BookOutcome]:
    """Return the latest outcome of each given year, omitting years without books."""
    return {booked.year: booked for booked in map_outcomes_by_end_date(session, set(years)).values()}


def find_outcome(session: Session, year: int) -> BookOutcome | None:
    """Return a year's latest booked outcome (Bokfört), or None."""
    return map_outcomes_by_year(session, [year]).get(year)


def map_key_figures_by_year(session: Session, years: Iterable[int]) -> dict[int, KeyFigures]:
    """Return key figures per year; whole-year books override hand-entered figures."""
    figures_by_year = {year: KeyFigures(year) for year in years}
    for row in session.scalars(select(TypedYear).where(TypedYear.year.in_(figures_by_year))):
        figures_by_year[row.year] = db.from_row(KeyFigures, row)
    for year, year_outcome in map_outcomes_by_year(session, figures_by_year).items():
        if year_outcome.whole_year:
            figures_by_year[year] = replace(
                figures_by_year[year],
                income=year_outcome.total(StatementSection.INCOME),
                cost=year_outcome.total(StatementSection.COST),
                result=year_outcome.result,
                equity=year_outcome.equity,
                assets=year_outcome.assets,
                booked=True,
            )
    return figures_by_year


def find_typed_year(session: Session, year: int) -> TypedYear | None:
    """Return a year's hand-entered key figures, or None."""
    statement = select(TypedYear).filter_by(year=year).execution_options(populate_existing=True)
    return session.scalar(statement)


def find_latest_contingency_record(session: Session, day: date) -> ContingencyRecord | None:
    """Return the pledges and contingent liabilities of a day, or else the latest before it."""
    statement = select(ContingencyRecord).where(ContingencyRecord.day <= day).order_by(ContingencyRecord.day.desc())
    return session.scalar(statement.limit(1).execution_options(populate_existing=True))


def map_contingencies_by_day(session: Session, days: Collection[date]) -> dict[date, Contingencies]:
    """Return the pledges and contingent liabilities of those of the days that they are entered for."""
    records = execute(session, _select_contingencies(days=[*days])).scalars()
    return {record.day: db.from_row(Contingencies, record) for record in records}


@prepared
def _select_contingencies(*, days: Sequence[date]) -> Statement:
    return select(ContingencyRecord).where(ContingencyRecord.day.in_(days))


def find_first_years(session: Session) -> tuple[int | None, int | None]:
    """Return the earliest year with books in use, and the earliest with entered figures."""
    first_end_date = session.scalar(select(func.min(Book.ends_on)).filter_by(state=BookState.IN_USE))
    first_typed_year = session.scalar(select(func.min(TypedYear.year)))
    return first_end_date.year if first_end_date else None, first_typed_year


def get_book(session: Session, book_id: int) -> Book:
    """Return one book; raises NotFound."""
    return db.or_404(session.get(Book, book_id))


def find_book_version(session: Session, book_id: int) -> int | None:
    """Return a book's current version number, or None if it was deleted."""
    return session.scalar(select(Book.version_id).filter_by(id=book_id))


def list_books(session: Session) -> list[Book]:
    """Return all books, most recently imported first."""
    return list(session.scalars(select(Book).order_by(Book.id.desc())))


def find_book_in_use_ending_on(session: Session, day: date | None) -> Book | None:
    return session.scalar(select(Book).filter_by(state=BookState.IN_USE, ends_on=day))


def find_duplicate_in_use(session: Session, book: Book) -> Book | None:
    """Return a book in use that was imported from an identical file."""
    return session.scalars(select(Book).filter_by(state=BookState.IN_USE, sha256=book.sha256)).first()


def find_pending_book(session: Session, year: int) -> Book | None:
    """Return a year's most recently imported book that is not yet in use."""
    statement = _select_pending_book(first=date(year, 1, 1), last=date(year, 12, 31))
    return execute(session, statement).scalars().first()


@prepared
def _select_pending_book(*, first: date, last: date) -> Select[Book]:
    statement = select(Book).where(Book.state.in_(PENDING_STATES), Book.ends_on.between(first, last))
    return statement.order_by(Book.id.desc()).limit(1)


def has_other_organisation_number(session: Session, book: Book) -> bool:
    """Return whether the file states an organisation number other than the association's."""
    numbers = book.parsed.organisation_number, get_association(session).organisation_number
    file_number, association_number = (re.sub(r"\D", "", number)[-10:] for number in numbers)
    return bool(book.parsed.organisation_number) and file_number != association_number


def find_inherited_placements(session: Session, book: Book) -> dict[str, LinePlacement]:
    """Return placements from other books for a book's new keys, nearest book in use first."""
    day = book.ends_on or date.max
    other_books = [other for other in list_books(session) if other is not book]
    other_books.sort(key=lambda other: (other.state is not BookState.IN_USE, abs((other.ends_on or date.min) - day)))
    placements: dict[str, LinePlacement] = {}
    new_keys, activities = set(book.new), read_activities(session)
    for other_book in other_books:
        for key, placement in _place_book(other_book, activities).places.items():
            if key in new_keys and key not in placements and other_book.has_placed_same_account(book, key):
                placements[key] = placement
    return placements


def list_activity_choices(session: Session, book: Book) -> list[Activity]:
    """Return the activities that a book's costs can be placed on."""
    year = (book.ends_on or date.max).year
    return [*list_granted_activities(session, year), *list_projects(session)]


def suggest_placements(session: Session, book: Book) -> dict[str, LinePlacement]:
    """Suggest a placement for each of a book's new accounts and objects."""
    if not book.new:
        return {}
    lines_by_key, activities = load_lines(session), list_activity_choices(session, book)
    return {key: suggest_placement(book.parsed, book.chart, key, lines_by_key, activities) for key in book.new}


def describe_placement(placement: LinePlacement, lines_by_key: Mapping[str, BookLine]) -> str:
    line = lines_by_key[placement.line].name if placement.line else "Samma rad som kontot"
    return f"{line}, {placement.activity.name}" if placement.activity else line


def list_own_lines(session: Session) -> Sequence[OwnLine]:
    """Return the lines that the association has added."""
    return session.scalars(select(OwnLine).order_by(OwnLine.id)).all()


def get_own_line(session: Session, line_id: int) -> OwnLine:
    """Return a line that the association has added; raises NotFound."""
    return db.or_404(session.get(OwnLine, line_id))


def list_opening_gaps_for_year(session: Session, year: int) -> list[checks.OpeningGap]:
    """List the gaps between the year's latest book's opening and last year's closing."""
    placed_books = _load_books_in_use(session, year, year)
    return _list_opening_gaps(session, placed_books[-1]) if placed_books else []


def list_opening_gaps_for_book(session: Session, book: Book) -> list[checks.OpeningGap]:
    """List the gaps between a book's opening and last year's closing (rule BOOKS).

    The list is empty when either side is unknown.
    """
    return _list_opening_gaps(session, _place_book(book, read_activities(session)))


def _list_opening_gaps(session: Session, placed_book: _PlacedBook) -> list[checks.OpeningGap]:
    """Compare with last year's closing: by account, or by section if accounts differ."""
    book = placed_book.book
    opening_balances = book.parsed.years[book.year_index].opening
    if not (book.ends_on and opening_balances):
        return []
    previous_year_end = date(book.ends_on.year - 1, 12, 31)
    previous_books = _load_books_in_use(session, previous_year_end.year, previous_year_end.year)
    previous = next((placed for placed in previous_books if placed.book.ends_on == previous_year_end), None)
    if previous is None:
        return []
    previous_book, lines_by_key = previous.book, load_lines(session)
    closing_balances = previous_book.parsed.years[previous_book.year_index].closing
    if closing_balances.keys() & opening_balances.keys() and previous_book.chart is book.chart:
        equity_keys = [
            key
            for key, placement in {**previous.places, **placed_book.places}.items()
            if placement.line and lines_by_key[placement.line].section is StatementSection.EQUITY
        ]
        return checks.list_opening_gaps(
            closing_balances, opening_balances, previous_book.parsed.names | book.parsed.names, equity_keys
        )
    # The accounts differ (a new bookkeeper), so only the section totals can be compared.
    previous_outcome = db.require(_get_cached_outcome(previous, lines_by_key))
    current_outcome = db.require(_get_cached_outcome(placed_book, lines_by_key))
    return checks.list_opening_gaps_by_section(previous_outcome, db.require(current_outcome.opening))


def list_placement_suggestions(session: Session, book: Book) -> list[charts_of_accounts.PlacementSuggestion]:
    """Suggest moving accounts to lines that did not exist when they were placed.

    A placement that has been saved since, in any book, is deliberate and is not questioned.
    """
    return _list_placement_suggestions(session, _place_book(book, read_activities(session)))


def find_books_to_review(
    session: Session, year: int, book_ids: Collection[int]
) -> list[tuple[Book, list[charts_of_accounts.PlacementSuggestion]]]:
    """List the given books that have placement suggestions, each with its suggestions."""
    used_books = (placed for placed in _load_books_in_use(session, year - 1, year + 1) if placed.book.id in book_ids)
    suggestions_by_book = ((placed.book, _list_placement_suggestions(session, placed)) for placed in used_books)
    return [(book, book_suggestions) for book, book_suggestions in suggestions_by_book if book_suggestions]


def _list_placement_suggestions(
    session: Session, placed_book: _PlacedBook
) -> list[charts_of_accounts.PlacementSuggestion]:
    """Suggest detail lines, except for placements that were reviewed in any book."""
    book = placed_book.book
    if book.places_reviewed:
        return []
    line_by_account = {key: place.line for key, place in placed_book.places.items() if place.line}
    candidates = [
        *charts_of_accounts.suggest_detail_lines(book.parsed, book.chart, line_by_account, load_lines(session))
    ]
    if not candidates:
        return []
    statement = (
        select(Placement.key, Placement.line)
        .join(Book)
        .where(Book.places_reviewed, Book.chart == book.chart)
        .where(Placement.key.in_([place.account for place in candidates]))
    )
    reviewed_placements = {(row.key, row.line) for row in session.execute(statement)}
    return [place for place in candidates if (place.account, place.current.key) not in reviewed_placements]


def list_booked_project_ids(session: Session, first_year: int) -> list[int]:
    """List the own projects that something is placed on in the books from a year on."""
    rows = (
        select(Placement.activity_id, Book.ends_on)
        .join_from(Placement, Book)
        .where(Book.ends_on >= date(first_year, 1, 1))
    )
    return list_counted_project_ids(
        session, [(row.activity_id, row.ends_on.year) for row in session.execute(rows.distinct())]
    )
