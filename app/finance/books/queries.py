"""Queries for books: report lines, a year's amounts on them, and multi-year key figures."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cache
from itertools import product

from sqlalchemy import (
    ColumnElement,
    Select,
    Text,
    cast,
    exists,
    func,
    literal,
    null,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session

from app.association.organisation.domain import PartyType
from app.association.organisation.models import MemberOrganisation
from app.association.organisation.queries import get_association
from app.finance.activities.domain import Activities
from app.finance.activities.queries import list_granted, list_projects, read_activities
from app.finance.books.domain import WAITING, BookState, charts, checks
from app.finance.books.domain.lines import (
    MEMBER_PREFIX,
    BookLine,
    StatementSection,
    all_lines,
    member_line,
    own_key,
)
from app.finance.books.domain.outcome import Belonging, BookOutcome, KeyFigures, Placing
from app.finance.books.domain.parsed import Balances
from app.finance.books.domain.suggestions import suggest_place
from app.finance.books.models import Book, OwnLine, Placement, TypedYear
from app.finance.budget.models import BudgetLine, Consultation, OwnForecast
from app.funding.ledger.domain.activities import Activity
from app.kernel.database import db


def lines(session: Session) -> dict[str, BookLine]:
    """Return all report lines by key, in print order, including member and own lines."""

    def added() -> Iterator[BookLine]:
        for one in db.fetch_rows(session, _added_lines()):
            own = one.section and BookLine(own_key(one.id), one.name, one.section, one.activity_id)
            yield own or member_line(one.id, one.name)

    return db.memoize(session, "book lines", lambda: all_lines(added()))


def _is_line_used(key: ColumnElement[str]) -> ColumnElement[bool]:
    return or_(
        *(exists().where(model.line == key) for model in (Placement, BudgetLine, OwnForecast)),
        exists().where(cast(Consultation.amounts, Text).contains('"' + key + '"')),
    )


@db.prepared
def _added_lines() -> db.Statement:
    """Select the member lines, which have no section, followed by the own lines.

    A member that has become a state party keeps its line for as long as stored rows refer to it.
    """
    member = MemberOrganisation
    own = select(
        OwnLine.id,
        OwnLine.name,
        OwnLine.section,
        OwnLine.activity_id,
        literal(1).label("kind"),
        OwnLine.id.label("place"),
    )
    members = select(member.id, member.name, null(), null(), literal(0), member.position).where(
        member.party_type.in_([PartyType.REGION, PartyType.MUNICIPALITY])
        | _is_line_used(MEMBER_PREFIX + cast(member.id, Text))
    )
    return union_all(own, members).order_by("kind", "place")


@dataclass(frozen=True, slots=True)
class _Placed:
    """A book with its placements, which are faster to load in bulk than as entities."""

    book: Book
    places: Mapping[str, Belonging]
    activities: Activities
    outcomes: dict[bool, BookOutcome | None] = field(default_factory=dict)  # as read, by ``before``


@db.prepared
def _used(*, first: date, last: date) -> Select[Book]:
    within = Book.ends_on.between(first, last)
    return select(Book).where(Book.state == BookState.IN_USE, within).order_by(Book.ends_on)


@db.prepared
def _placements(*, book_ids: Sequence[int]) -> db.Statement:
    columns = Placement.book_id, Placement.key, Placement.line, Placement.activity_id
    return select(*columns).where(Placement.book_id.in_(book_ids))


def _to_places(book: Book, activities: Activities) -> dict[str, Belonging]:
    return {
        row.key: Belonging(row.line, activities.get(row.activity_id)) for row in book.placements
    }


def _load_placed(session: Session, book: Book) -> _Placed:
    activities = read_activities(session)
    return _Placed(book, _to_places(book, activities), activities)


def read_places(session: Session, book: Book) -> dict[str, Belonging]:
    """Return the placements of a book's accounts and objects, by key."""
    return dict(_load_placed(session, book).places)


def _in_use(session: Session, first: int, last: int) -> list[_Placed]:
    """Return the books in use for a range of years, in order, memoized per year."""
    read: dict[int, list[_Placed]] = db.memoize(session, "books in use", dict)
    if unread := [year for year in range(first, last + 1) if year not in read]:
        asked = _used(first=date(unread[0], 1, 1), last=date(unread[-1], 12, 31))
        found = db.execute(session, asked).scalars().all()
        places: dict[int, dict[str, Belonging]] = {one.id: {} for one in found}
        activities = read_activities(session) if found else Activities({}, {})
        place = cache(Belonging)  # most accounts share the same few lines
        for one in db.fetch_rows(session, _placements(book_ids=[*places])):
            places[one.book_id][one.key] = place(one.line, activities.get(one.activity_id))
        for year in unread:
            own = (book for book in found if book.ends_on.year == year)
            read[year] = [_Placed(book, places[book.id], activities) for book in own]
    return [one for year in range(first, last + 1) for one in read[year]]


def of_book(
    book: Book,
    known: dict[str, BookLine],
    activities: Activities,
    *,
    before: bool = False,
) -> BookOutcome | None:
    """Compute a book's outcome for its year, or the year ``before``; None if it has none."""
    return _outcome(_Placed(book, _to_places(book, activities), activities), known, before=before)


def _outcome(
    placed: _Placed, known: dict[str, BookLine], *, before: bool = False
) -> BookOutcome | None:
    if before not in placed.outcomes:
        placed.outcomes[before] = _read(placed, known, before=before)
    return placed.outcomes[before]


def find_line_activities(
    known: Mapping[str, BookLine], activities: Activities, year: int
) -> dict[str, Activity]:
    """Map each own line that was created for an activity to that activity."""
    return {
        key: activity
        for key, line in known.items()
        if line.activity_id and (activity := activities.resolve(line.activity_id, year))
    }


def _read(placed: _Placed, known: dict[str, BookLine], *, before: bool) -> BookOutcome | None:
    book = placed.book
    balances = book.parsed.years.get(book.year_index - before)
    if balances is None or book.ends_on is None:
        return None
    year, activities = book.ends_on.year - before, placed.activities
    joined = {
        activities.get(project_id): activities.resolve(project_id, year)
        for project_id in activities.joins
    }
    places = {
        key: replace(place, activity=joined[place.activity]) if place.activity in joined else place
        for key, place in placed.places.items()
    }
    line_activities = find_line_activities(known, activities, year)
    placing = Placing(places, known, book.parsed.names, book.dimension, line_activities)
    ends_on = date(year, 12, 31) if before else book.ends_on
    opening = None
    if balances.opening:
        posts = placing.posts(Balances(closing=balances.opening))
        opening = BookOutcome(year - 1, date(year - 1, 12, 31), book.id, compared=True, posts=posts)
    return BookOutcome(
        year, ends_on, book.id, before, placing.posts(balances), opening, balances.starts_on
    )


def periods(session: Session, years: Collection[int]) -> dict[date, BookOutcome]:
    """Return every part-year and whole-year outcome of some years, ordered by end date.

    A year without any book of its own is read from the comparison figures of the next, if a
    person has confirmed that they are the whole year. They never displace its own books.
    """
    books = _in_use(session, min(years), max(years) + 1) if years else ()
    known = lines(session) if books else {}
    found: dict[date, BookOutcome] = {}
    own_years = {db.or_404(used.book.ends_on).year for used in books}
    for before, used in product((False, True), reversed(books)):
        own = db.or_404(used.book.ends_on)
        if before and (own.year - 1 in own_years or not used.book.previous_year_confirmed):
            continue
        day = date(own.year - 1, 12, 31) if before else own
        if day.year in years and day not in found and (one := _outcome(used, known, before=before)):
            found[day] = one
    return dict(sorted(found.items()))


def find_last_booked_day(session: Session, year: int) -> date | None:
    """Return the end date of a year's latest outcome, without loading any amounts."""
    own = Book.ends_on.between(date(year, 1, 1), date(year, 12, 31))
    following = Book.ends_on.between(date(year + 1, 1, 1), date(year + 1, 12, 31))
    days = session.scalars(
        select(Book.ends_on)
        .filter_by(state=BookState.IN_USE)
        .where(own | (following & Book.previous_year_confirmed))
    ).all()
    own_days = (day for day in days if day and day.year == year)
    return max(own_days, default=date(year, 12, 31) if days else None)


def outcomes(session: Session, years: Iterable[int]) -> dict[int, BookOutcome]:
    """Return the latest outcome of each given year, omitting years without books."""
    return {one.year: one for one in periods(session, set(years)).values()}


def outcome(session: Session, year: int) -> BookOutcome | None:
    """Return a year's latest booked outcome (Bokfört), or None."""
    return outcomes(session, [year]).get(year)


def key_figures(session: Session, years: Iterable[int]) -> dict[int, KeyFigures]:
    """Return key figures per year; whole-year books override hand-entered figures."""
    found = {year: KeyFigures(year) for year in years}
    for row in session.scalars(select(TypedYear).where(TypedYear.year.in_(found))):
        found[row.year] = db.from_row(KeyFigures, row)
    for year, booked in outcomes(session, found).items():
        if booked.whole_year:
            found[year] = replace(
                found[year],
                income=booked.total(StatementSection.INCOME),
                cost=booked.total(StatementSection.COST),
                result=booked.result,
                equity=booked.equity,
                assets=booked.assets,
                booked=True,
            )
    return found


def typed_year(session: Session, year: int) -> TypedYear | None:
    """Return a year's hand-entered key figures, or None."""
    asked = select(TypedYear).filter_by(year=year).execution_options(populate_existing=True)
    return session.scalar(asked)


def first_years(session: Session) -> tuple[int | None, int | None]:
    """Return the earliest year with books in use, and the earliest with entered figures."""
    booked = session.scalar(select(func.min(Book.ends_on)).filter_by(state=BookState.IN_USE))
    typed = session.scalar(select(func.min(TypedYear.year)))
    return booked.year if booked else None, typed


def book(session: Session, book_id: int) -> Book:
    """Return one book; raises NotFound."""
    return db.or_404(session.get(Book, book_id))


def version(session: Session, book_id: int) -> int | None:
    """Return a book's current version number, or None if it was deleted."""
    return session.scalar(select(Book.version_id).filter_by(id=book_id))


def books(session: Session) -> list[Book]:
    """Return all books, most recently imported first."""
    return list(session.scalars(select(Book).order_by(Book.id.desc())))


def in_use_to(session: Session, day: date | None) -> Book | None:
    return session.scalar(select(Book).filter_by(state=BookState.IN_USE, ends_on=day))


def same_in_use(session: Session, found: Book) -> Book | None:
    """Return a book in use that was imported from an identical file."""
    return session.scalars(
        select(Book).filter_by(state=BookState.IN_USE, sha256=found.sha256)
    ).first()


def waiting(session: Session, year: int) -> Book | None:
    """Return a year's most recently imported book that is not yet in use."""
    asked = _waiting(first=date(year, 1, 1), last=date(year, 12, 31))
    return db.execute(session, asked).scalars().first()


@db.prepared
def _waiting(*, first: date, last: date) -> Select[Book]:
    asked = select(Book).where(Book.state.in_(WAITING), Book.ends_on.between(first, last))
    return asked.order_by(Book.id.desc()).limit(1)


def stranger(session: Session, found: Book) -> bool:
    """Return whether the file states an organisation number other than the association's."""
    numbers = found.parsed.organisation_number, get_association(session).organisation_number
    theirs, own = (re.sub(r"\D", "", one)[-10:] for one in numbers)
    return bool(found.parsed.organisation_number) and theirs != own


def earlier_places(session: Session, found: Book) -> dict[str, Belonging]:
    """Return placements from other books for a book's new keys, nearest book in use first."""
    day = found.ends_on or date.max
    others = [one for one in books(session) if one is not found]
    others.sort(
        key=lambda one: (one.state is not BookState.IN_USE, abs((one.ends_on or date.min) - day))
    )
    places: dict[str, Belonging] = {}
    wanted, activities = set(found.new), read_activities(session)
    for one in others:
        for key, place in _to_places(one, activities).items():
            if key in wanted and key not in places and one.shares(found, key):
                places[key] = place
    return places


def list_choices(session: Session, book: Book) -> list[Activity]:
    """Return the activities that a book's costs can be placed on."""
    year = (book.ends_on or date.max).year
    return [*list_granted(session, year), *list_projects(session)]


def suggestions(session: Session, book: Book) -> dict[str, Belonging]:
    """Suggest a placement for each of a book's new accounts and objects."""
    if not book.new:
        return {}
    known, choices = lines(session), list_choices(session, book)
    return {key: suggest_place(book.parsed, book.chart, key, known, choices) for key in book.new}


def describe_place(place: Belonging, known: Mapping[str, BookLine]) -> str:
    line = known[place.line].name if place.line else "Samma rad som kontot"
    return f"{line}, {place.activity.name}" if place.activity else line


def own_lines(session: Session) -> Sequence[OwnLine]:
    """Return the lines that the association has added."""
    return session.scalars(select(OwnLine).order_by(OwnLine.id)).all()


def own_line(session: Session, line_id: int) -> OwnLine:
    """Return a line that the association has added; raises NotFound."""
    return db.or_404(session.get(OwnLine, line_id))


def breaks(session: Session, year: int) -> list[checks.OpeningGap]:
    """List the gaps between the year's latest book's opening and last year's closing."""
    found = _in_use(session, year, year)
    return _breaks(session, found[-1]) if found else []


def breaks_of(session: Session, found: Book) -> list[checks.OpeningGap]:
    """List the gaps between a book's opening and last year's closing (rule BOOKS).

    The list is empty when either side is unknown.
    """
    return _breaks(session, _load_placed(session, found))


def _breaks(session: Session, placed: _Placed) -> list[checks.OpeningGap]:
    found = placed.book
    opened = found.parsed.years[found.year_index].opening
    if not (found.ends_on and opened):
        return []
    end = date(found.ends_on.year - 1, 12, 31)
    earlier = [one for one in _in_use(session, end.year, end.year) if one.book.ends_on == end]
    if not earlier:
        return []
    last, known = earlier[0].book, lines(session)
    closed = last.parsed.years[last.year_index].closing
    if closed.keys() & opened.keys() and last.chart is found.chart:
        equity = [
            key
            for key, place in {**earlier[0].places, **placed.places}.items()
            if place.line and known[place.line].section is StatementSection.EQUITY
        ]
        return checks.breaks(closed, opened, last.parsed.names | found.parsed.names, equity)
    # Somebody else keeps the books now, on other accounts: only the sums can be compared.
    was, now = db.or_404(_outcome(earlier[0], known)), db.or_404(_outcome(placed, known))
    return checks.breaks_by_section(was, db.or_404(now.opening))


def list_better_places(session: Session, book: Book) -> list[charts.BetterPlace]:
    """Suggest moving accounts to lines that did not exist when they were placed.

    A placement that has been saved since, in any book, is deliberate and is not questioned.
    """
    return _list_better_places(session, _load_placed(session, book))


def find_books_to_review(
    session: Session, year: int, book_ids: Collection[int]
) -> list[tuple[Book, list[charts.BetterPlace]]]:
    """List the given books that have placement suggestions, each with its suggestions."""
    used = (one for one in _in_use(session, year - 1, year + 1) if one.book.id in book_ids)
    places = ((placed.book, _list_better_places(session, placed)) for placed in used)
    return [(book, better) for book, better in places if better]


def _list_better_places(session: Session, placed: _Placed) -> list[charts.BetterPlace]:
    book = placed.book
    if book.places_reviewed:
        return []
    on_lines = {key: place.line for key, place in placed.places.items() if place.line}
    better = [*charts.find_better_places(book.parsed, book.chart, on_lines, lines(session))]
    if not better:
        return []
    reviewed = (
        select(Placement.key, Placement.line)
        .join(Book)
        .where(Book.places_reviewed, Book.chart == book.chart)
        .where(Placement.key.in_([place.account for place in better]))
    )
    chosen = {(row.key, row.line) for row in session.execute(reviewed)}
    return [place for place in better if (place.account, place.current.key) not in chosen]
