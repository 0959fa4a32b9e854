"""Import books, place their accounts, put them into use; edit own lines and key figures."""

import hashlib
import re
import zlib
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date
from functools import partial

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.documents.files.domain import clean_filename
from app.finance.activities.services import resolve_activity, set_direction, store_activity
from app.finance.books import documents, domain, queries
from app.finance.books.domain import AccountChart, BookEvent, BookState, charts, checks, outcome
from app.finance.books.domain.lines import SECTION_WORDS, StatementSection, as_read, own_key
from app.finance.books.domain.parsed import ParsedFile, dimension_of
from app.finance.books.domain.sie import LOST
from app.finance.books.models import Book, OwnLine, Placement, TypedYear
from app.finance.budget import queries as budget_queries
from app.funding.ledger.domain.activities import Activity
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, counters, editing
from app.kernel.text.swedish import join_words, pluralize

# used instead of a line key: create an own line named after the account or object
NEW_LINE = "new"
TYPED_WORDS = {
    "income": "Verksamhetens intäkter",
    "cost": "Verksamhetens kostnader",
    "result": "Årets resultat",
    "equity": "Eget kapital",
    "assets": "Summa tillgångar",
    "staff": "Antal anställda",
}

# Given a book's end date, returns the title of a locked document based on it, or "".
book_users: Hook[[Session, date], str] = Hook()
_note = audit_log.Recorder("book")


@dataclass(frozen=True, slots=True)
class Brought:
    """An uploaded file, parsed before any transaction starts so that nobody is blocked."""

    filename: str
    sha256: str
    parsed: ParsedFile
    packed: bytes | None


def read(filename: str, content: bytes, *, keep: bool = True) -> Brought:
    """Parse and hash an uploaded file; raises DomainError if it is unusable."""
    parsed = checks.to_keep(documents.read(content))
    packed = zlib.compress(content) if keep else None
    return Brought(clean_filename(filename), hashlib.sha256(content).hexdigest(), parsed, packed)


def _lock(session: Session, book: Book | None = None, version: int = 0) -> None:
    """Take the lock on all books, and reject a stale version of the given book."""
    counters.lock(session, "books")
    if book is not None and queries.version(session, book.id) != version:
        raise DomainError("books.changed")


def _advance(session: Session, actor: Actor, book: Book, event: BookEvent, did: str) -> None:
    audit_log.Transitioner(domain.BOOK)(session, actor, book, event, did, len(book.unplaced))


def add(session: Session, *, actor: Actor, brought: Brought) -> Book:
    """Store a parsed upload as a book, or return the pending book with the same content."""
    _lock(session)
    known = queries.books(session)
    same = [one for one in known if one.sha256 == brought.sha256 and one.state in domain.WAITING]
    if same:
        return same[0]
    parsed = replace(brought.parsed, names=_mended(brought.parsed.names, known))
    book = Book(
        filename=brought.filename,
        sha256=brought.sha256,
        content=parsed.stored(),
        packed=brought.packed,
        read_on=clock.today(),
        read_by=actor.name,
        chart=_confirmed_chart(parsed, known) or charts.chart_of(parsed),
        dimension=next(iter(parsed.used_dimensions()), ""),
    )
    if known and known[0].dimension in parsed.used_dimensions():
        book.dimension = known[0].dimension
    session.add(book)
    _note(session, actor, book, "read", f"läste in {book.filename}", sha256=book.sha256)
    return book


def _confirmed_chart(parsed: ParsedFile, known: list[Book]) -> AccountChart | None:
    """Return the chart of a book in use with the same accounts, so placements carry over."""
    in_use = (book for book in known if book.state is BookState.IN_USE)
    alike = (book for book in in_use if book.parsed.chart == parsed.chart)
    return next((book.chart for book in alike if charts.share_accounts(parsed, book.parsed)), None)


def _mended(names: dict[str, str], known: list[Book]) -> dict[str, str]:
    """Restore names with corrupted letters from the same names in earlier books."""

    def whole(key: str, name: str) -> str:
        pattern = re.escape(name).replace(LOST, f"[^{LOST}]")
        earlier = (one.parsed.names.get(key, "") for one in known)
        return next((one for one in earlier if re.fullmatch(pattern, one)), name)

    return {key: whole(key, name) if LOST in name else name for key, name in names.items()}


@dataclass(frozen=True, slots=True)
class Period:
    """The user's confirmation of a file's year, end date, chart and dimension."""

    ends_on: date
    chart: AccountChart
    dimension: str
    year_index: int = 0
    previous_year_confirmed: bool = False


def confirm(session: Session, *, actor: Actor, book: Book, version: int, period: Period) -> None:
    """Save a book's period, and copy placements from the other books."""
    _lock(session, book, version)
    if book.state not in domain.WAITING or period.year_index not in book.parsed.years:
        raise DomainError("transition.not_allowed")
    checks.check_end(book.parsed.years[period.year_index], period.ends_on, clock.today())
    book.ends_on, book.year_index = period.ends_on, period.year_index
    book.chart, book.dimension = period.chart, period.dimension
    book.previous_year_confirmed = period.previous_year_confirmed and book.has_previous_year
    flag_modified(book, "state")
    earlier = queries.earlier_places(session, book)
    for key in book.new:
        if key in earlier:
            _put(session, book, key, earlier[key])
    also = ", med hela året före som jämförelsetal" if book.previous_year_confirmed else ""
    _note(session, actor, book, "confirm", f"angav att filen är {book.called}{also}")
    if book.state is BookState.PLACED and book.new:
        _advance(session, actor, book, BookEvent.REOPEN, "har fler konton eller objekt att koppla")
    _placed_if_done(session, actor, book)


def confirm_previous_year(
    session: Session, *, actor: Actor, book: Book, version: int, confirmed: bool
) -> None:
    """Save whether a book's comparison figures cover the whole previous year."""
    _lock(session, book, version)
    if book.ends_on is None or not book.has_previous_year:
        raise DomainError("transition.not_allowed")
    year = book.ends_on.year - 1
    if not confirmed:
        _refuse_under_document(session, _days_read_from_comparison(session, book))
    book.previous_year_confirmed = confirmed
    answer = "gäller" if confirmed else "inte gäller"
    _note(session, actor, book, "confirm", f"angav att jämförelsetalen {answer} hela {year}")


def _days_read_from_comparison(session: Session, book: Book) -> list[date]:
    """Return the last day of the year before, if that year is read from this book."""
    previous = queries.outcome(session, book.ends_on.year - 1) if book.ends_on else None
    return [previous.ends_on] if previous and previous.book_id == book.id else []


def _refuse_under_document(session: Session, days: list[date]) -> None:
    """Raise DomainError if a locked document is based on books ending on any of the days."""
    for day in days:
        for title in filter(None, book_users(session, day)):
            raise DomainError("books.under_document", title=title)


def _put(session: Session, book: Book, key: str, place: outcome.Belonging) -> None:
    activity_id = store_activity(session, place.activity)
    row = next((one for one in book.placements if one.key == key), None)
    if row is None:
        book.placements.append(row := Placement(key=key))
    row.line, row.activity_id = place.line, activity_id


def _placed_if_done(session: Session, actor: Actor, book: Book) -> None:
    if book.state is BookState.READ and not book.new:
        _advance(session, actor, book, BookEvent.PLACE, f"har kopplat allt i {book.called}")


def place(
    session: Session,
    *,
    actor: Actor,
    book: Book,
    version: int,
    places: Mapping[str, outcome.Belonging],
    everywhere: bool = False,
) -> list[Book]:
    """Save placements on lines and initiatives (rule PLACE); accounts without a line wait.

    ``everywhere`` applies the same changes to the other books with the same chart. The other books
    that changed are returned.
    """
    _lock(session, book, version)
    if book.ends_on is None:
        raise DomainError("books.unconfirmed")
    before, changed = queries.read_places(session, book), {}
    for key in book.to_place:
        wanted = places.get(key)
        if wanted is None or wanted == before.get(key):
            continue
        if wanted.line or dimension_of(key):
            changed[key] = _resolve(session, actor, book, key, wanted)
        elif key in before:
            raise DomainError("books.needs_line", key=key)
    others = [one for one in queries.books(session) if one is not book] if everywhere else []
    _move(session, actor, book, changed)
    book.places_reviewed = True
    session.flush()
    _placed_if_done(session, actor, book)
    return [
        one
        for one in others
        if _move(session, actor, one, {k: to for k, to in changed.items() if one.shares(book, k)})
    ]


def _resolve(
    session: Session, actor: Actor, book: Book, key: str, place: outcome.Belonging
) -> outcome.Belonging:
    """Validate a chosen placement, first creating any new project or line that it names."""
    activity = resolve_activity(session, place.activity) if place.activity else None
    line, lines = place.line, queries.lines(session)
    if line == NEW_LINE and (section := book.own_line_section(key)):
        name = book.parsed.names[key]
        owner = activity if section is StatementSection.COST else None
        line = next(iter(_namesakes(session, name, section)), None) or add_line(
            session, actor=actor, name=name, section=section, activity=owner
        )
    elif line and line not in {fit.key for fit in charts.fitting(book.parsed, key, lines)}:
        raise DomainError("books.wrong_line", key=book.parsed.called(key))
    set_direction(session, activity, line)
    return outcome.Belonging(line, activity)


def _move(
    session: Session, actor: Actor, book: Book, places: Mapping[str, outcome.Belonging]
) -> bool:
    """Save and audit the placements that differ; return whether there were any."""
    before = queries.read_places(session, book)
    places = {key: to for key, to in places.items() if to != before.get(key)}
    if not places:
        return False
    names = partial(queries.describe_place, known=queries.lines(session))
    replaced = [(book.parsed.called(key), names(before[key])) for key in places if key in before]
    for key, to in places.items():
        _put(session, book, key, to)
    flag_modified(book, "state")  # bump the version, so that open pages become stale
    what = pluralize(len(places), book.parsed.called(next(iter(places))), "konton och objekt")
    now = {key: names(to) for key, to in places.items()}
    _note(session, actor, book, "placed", f"kopplade {what}", replaced=replaced, now=now)
    return True


def use(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Put a book into use, replacing any other in use that ends on the same day."""
    _lock(session, book, version)
    domain.BOOK.next_state(book.state, BookEvent.USE, len(book.unplaced))
    if former := queries.in_use_to(session, book.ends_on):
        _advance(session, actor, former, BookEvent.REPLACE, f"ersatte filen med {book.filename}")
    _advance(session, actor, book, BookEvent.USE, f"började använda {book.called}")


def withdraw(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Take a book out of use. One that a locked document is based on can only be replaced."""
    _lock(session, book, version)
    days = [book.ends_on or date.min, *_days_read_from_comparison(session, book)]
    _refuse_under_document(session, days)
    _advance(session, actor, book, BookEvent.WITHDRAW, f"slutade använda {book.called}")


def remove(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Remove a file that is not used and has not been replaced."""
    _lock(session, book, version)
    if book.state not in domain.WAITING:
        raise DomainError("transition.not_allowed")
    _note(session, actor, book, "remove", f"tog bort filen {book.filename}", gone=True)
    session.delete(book)


def forget_file(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Delete the stored original file with its vouchers, and keep the balances."""
    _lock(session, book, version)
    book.packed = None
    _note(session, actor, book, "forget", f"gallrade filen {book.filename}; saldona finns kvar")


def _namesakes(session: Session, name: str, section: StatementSection) -> list[str]:
    """Return the keys of a section's lines that have the same normalized name."""
    lines = [one for one in queries.lines(session).values() if one.section is section]
    return [one.key for one in lines if as_read(one.name) == as_read(name)]


def _refuse_twice(session: Session, name: str, section: StatementSection, own: str = "") -> None:
    _lock(session)
    if set(_namesakes(session, name, section)) - {own}:
        raise DomainError("books.line_twice", field="name")


def add_line(
    session: Session,
    *,
    actor: Actor,
    name: str,
    section: StatementSection,
    activity: Activity | None = None,
) -> str:
    """Add a line of the association's own to a note, and return its key."""
    _refuse_twice(session, name, section)
    row = OwnLine(name=name, section=section, activity_id=store_activity(session, activity))
    session.add(row)
    sentence = f"lade till raden {name} under {SECTION_WORDS[section]}"
    _note(session, actor, row, "line_added", sentence)
    return own_key(row.id)


def rename_line(session: Session, *, actor: Actor, row: OwnLine, name: str) -> None:
    """Rename an own line, in every year."""
    _refuse_twice(session, name, row.section, own_key(row.id))
    if name != row.name:
        _note(session, actor, row, "line_renamed", f"döpte om raden {row.name} till {name}")
        row.name = name


def remove_line(session: Session, *, actor: Actor, row: OwnLine) -> None:
    """Remove an own line, unless a book or a budget uses it."""
    _lock(session)
    key = own_key(row.id)
    books = [one for one in queries.books(session) if key in {p.line for p in one.placements}]
    users = [book.called for book in books]
    if budget := budget_queries.name_budget_using_line(session, key):
        users.append(budget)
    if users:
        raise DomainError("books.line_used", where=join_words(dict.fromkeys(users)))
    _note(session, actor, row, "line_removed", f"tog bort raden {row.name}", gone=True)
    session.delete(row)


def type_year(
    session: Session, *, actor: Actor, year: int, version: int, figures: Mapping[str, int | None]
) -> None:
    """Save key figures that were entered by hand from an årsredovisning."""
    _lock(session)
    checks.check_typed(outcome.KeyFigures(year, **figures, booked=False))
    row = queries.typed_year(session, year)
    if row is None:
        session.add(row := TypedYear(year=year))
    texts = [
        (name, TYPED_WORDS[name], _typed(name, mine), _typed(name, getattr(row, name)))
        for name, mine in figures.items()
    ]
    if earlier := editing.save(session, row, figures, version=version, texts=texts):
        replaced = [(label, old) for label, old in earlier["replaced"] if old]
        _note(session, actor, row, "typed", f"registrerade nyckeltal för {year}", replaced=replaced)


def _typed(name: str, value: int | None) -> str:
    return (
        editing.format_value(value)
        if value is None or name == "staff"
        else format_kronor(value, unit=False)
    )
