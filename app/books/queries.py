"""What the books say: the lines, a year's öre on them, and the key figures of many years."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.association.domain.charter import PartyType
from app.association.models import MemberOrganisation
from app.books.domain import BookState
from app.books.domain.ledger import Balances
from app.books.domain.lines import Line, Section, all_lines, member_line, own_key
from app.books.domain.outcome import KeyFigures, Outcome, Placing
from app.books.models import Book, OwnLine, TypedYear
from app.kernel import db


def lines(session: Session) -> dict[str, Line]:
    """Return every line by its key, in the order of print: the members' and the own ones too."""
    return db.remembered(session, "book lines", lambda: _lines(session))


def _lines(session: Session) -> dict[str, Line]:
    members = session.execute(
        select(MemberOrganisation.id, MemberOrganisation.name)
        .where(MemberOrganisation.party_type.in_([PartyType.REGION, PartyType.MUNICIPALITY]))
        .order_by(MemberOrganisation.position)
    )
    added = [member_line(member_id, name) for member_id, name in members]
    own = session.scalars(select(OwnLine).order_by(OwnLine.id))
    return all_lines([*added, *(Line(own_key(one.id), one.name, one.section) for one in own)])


def _in_use(session: Session, first: int, last: int) -> Sequence[Book]:
    asked = (
        select(Book)
        .where(Book.state == BookState.IN_USE)
        .where(Book.ends_on.between(date(first, 1, 1), date(last, 12, 31)))
        .options(joinedload(Book.placements))
        .order_by(Book.ends_on)
    )
    return session.scalars(asked).unique().all()


def of_book(book: Book, known: dict[str, Line], *, before: bool = False) -> Outcome | None:
    """Return what a book says of its year, or of the year ``before``; None if it says nothing."""
    balances = book.ledger.years.get(book.year_index - before)
    if balances is None or book.ends_on is None:
        return None
    placing = Placing(book.places, known, book.ledger.names, book.dimension)
    year = book.ends_on.year - before
    ends_on = date(year, 12, 31) if before else book.ends_on
    opening = None
    if balances.opening:
        posts = placing.posts(Balances(closing=balances.opening))
        opening = Outcome(year - 1, date(year - 1, 12, 31), book.id, compared=True, posts=posts)
    return Outcome(year, ends_on, book.id, before, placing.posts(balances), opening)


def periods(session: Session, years: Collection[int]) -> dict[date, Outcome]:
    """Return all that is known of some years, by last day and in that order: parts and wholes.

    A year without a whole book of its own is read from the comparison figures of the next.
    """
    books = _in_use(session, min(years), max(years) + 1) if years else ()
    known = lines(session) if books else {}
    found = [of_book(book, known, before=before) for before in (True, False) for book in books]
    by_day = {one.ends_on: one for one in found if one and one.year in years}
    return dict(sorted(by_day.items()))


def outcomes(session: Session, years: Iterable[int]) -> dict[int, Outcome]:
    """Return the books of some years, each as far as they go; a year without any is left out."""
    return {one.year: one for one in periods(session, set(years)).values()}


def outcome(session: Session, year: int) -> Outcome | None:
    """Return the books of one year as far as they go: Bokfört."""
    return outcomes(session, [year]).get(year)


def key_figures(session: Session, years: Iterable[int]) -> dict[int, KeyFigures]:
    """Return the overview of every year asked for: whole books count before what is typed."""
    found = {year: KeyFigures(year) for year in years}
    for row in session.scalars(select(TypedYear).where(TypedYear.year.in_(found))):
        found[row.year] = db.part(KeyFigures, row)
    for year, booked in outcomes(session, found).items():
        if booked.whole_year:
            found[year] = replace(
                found[year],
                income=booked.total(Section.INCOME),
                cost=booked.total(Section.COST),
                result=booked.result,
                equity=booked.equity,
                assets=booked.assets,
                booked=True,
            )
    return found
