"""Import books, place their accounts, put them into use; edit own lines and key figures."""

import hashlib
import re
import zlib
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from datetime import date
from functools import partial

from sqlalchemy import select
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.documents.files.domain import clean_filename
from app.finance.activities.services import resolve_activity, set_direction, store_activity
from app.finance.books import documents, queries
from app.finance.books.domain import charts_of_accounts, checks, outcome
from app.finance.books.domain.bookkeeping_file import ParsedFile, dimension_of
from app.finance.books.domain.lines import SECTION_LABELS, StatementSection, custom_line_key
from app.finance.books.domain.sie import REPLACEMENT_CHARACTER
from app.finance.books.domain.states import BOOK, PENDING_STATES, AccountChart, BookEvent, BookState
from app.finance.books.models import Book, ContingencyRecord, OwnLine, Placement, TypedYear
from app.finance.budget import queries as budget_queries
from app.funding.ledger.domain.activities import Activity
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import QuestionHook
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, counters, edit_conflicts
from app.kernel.text.cleaning import normalize_name
from app.kernel.text.swedish import join_words, pluralize

# used instead of a line key: create an own line named after the account or object
NEW_LINE = "new"
KEY_FIGURE_LABELS = {
    "income": "Verksamhetens intäkter",
    "cost": "Verksamhetens kostnader",
    "result": "Årets resultat",
    "equity": "Eget kapital",
    "assets": "Summa tillgångar",
    "staff": "Antal anställda",
}

# Given a book's end date, returns the title of a locked document based on it, or "".
book_users: QuestionHook[[Session, date], str] = QuestionHook()
_record_audit = audit_log.Recorder("book")


@dataclass(frozen=True, slots=True)
class ParsedUpload:
    """An uploaded file, parsed before any transaction starts so that nobody is blocked."""

    filename: str
    sha256: str
    parsed: ParsedFile
    packed: bytes | None


def parse_upload(filename: str, content: bytes, *, keep: bool = True) -> ParsedUpload:
    """Parse and hash an uploaded file; raises DomainError if it is unusable."""
    parsed = checks.trim_for_storage(documents.parse_books_file(content))
    packed = zlib.compress(content) if keep else None
    return ParsedUpload(clean_filename(filename), hashlib.sha256(content).hexdigest(), parsed, packed)


def _lock_books(session: Session, book: Book | None = None, version: int = 0) -> None:
    """Take the lock on all books, and reject a stale version of the given book."""
    counters.lock(session, "books")
    if book is not None and queries.find_book_version(session, book.id) != version:
        raise DomainError("books.changed")


def _transition_book(session: Session, actor: Actor, book: Book, event: BookEvent, audit_message: str) -> None:
    audit_log.Transitioner(BOOK)(session, actor, book, event, audit_message, len(book.unplaced))


def add_book(session: Session, *, actor: Actor, upload: ParsedUpload) -> Book:
    """Store a parsed upload as a book, or return the pending book with the same content."""
    _lock_books(session)
    existing_books = queries.list_books(session)
    for existing in existing_books:
        if existing.sha256 == upload.sha256 and existing.state in PENDING_STATES:
            return existing
    parsed = replace(upload.parsed, names=_repair_names(upload.parsed.names, existing_books))
    book = Book(
        filename=upload.filename,
        sha256=upload.sha256,
        content=parsed.to_json(),
        packed=upload.packed,
        read_on=clock.today(),
        read_by=actor.name,
        chart=_find_chart_of_similar_book(parsed, existing_books) or charts_of_accounts.detect_chart(parsed),
        dimension=next(iter(parsed.used_dimensions()), ""),
    )
    if existing_books and existing_books[0].dimension in parsed.used_dimensions():
        book.dimension = existing_books[0].dimension
    session.add(book)
    _record_audit(session, actor, book, "read", f"läste in {book.filename}", sha256=book.sha256)
    return book


def _find_chart_of_similar_book(parsed: ParsedFile, existing_books: list[Book]) -> AccountChart | None:
    """Return the chart of a book in use with the same accounts, so placements carry over."""
    in_use = (book for book in existing_books if book.state is BookState.IN_USE)
    similar_books = (book for book in in_use if book.parsed.chart == parsed.chart)
    return next(
        (book.chart for book in similar_books if charts_of_accounts.shares_most_accounts(parsed, book.parsed)), None
    )


def _repair_names(names: dict[str, str], existing_books: list[Book]) -> dict[str, str]:
    """Restore names with corrupted letters from the same names in earlier books."""

    def repair_name(key: str, name: str) -> str:
        pattern = re.escape(name).replace(REPLACEMENT_CHARACTER, f"[^{REPLACEMENT_CHARACTER}]")
        earlier_names = (book.parsed.names.get(key, "") for book in existing_books)
        return next((candidate for candidate in earlier_names if re.fullmatch(pattern, candidate)), name)

    return {key: repair_name(key, name) if REPLACEMENT_CHARACTER in name else name for key, name in names.items()}


@dataclass(frozen=True, slots=True)
class Period:
    """The user's confirmation of a file's year, end date, chart and dimension."""

    ends_on: date
    chart: AccountChart
    dimension: str
    year_index: int = 0
    previous_year_confirmed: bool = False


def confirm_period(session: Session, *, actor: Actor, book: Book, version: int, period: Period) -> None:
    """Save a book's period, and copy placements from the other books."""
    _lock_books(session, book, version)
    if book.state not in PENDING_STATES or period.year_index not in book.parsed.years:
        raise DomainError("transition.not_allowed")
    checks.require_valid_end_date(book.parsed.years[period.year_index], period.ends_on, clock.today())
    book.ends_on, book.year_index = period.ends_on, period.year_index
    book.chart, book.dimension = period.chart, period.dimension
    book.previous_year_confirmed = period.previous_year_confirmed and book.has_previous_year
    flag_modified(book, "state")
    inherited_placements = queries.find_inherited_placements(session, book)
    for key in book.new:
        if key in inherited_placements:
            _set_placement(session, book, key, inherited_placements[key])
    comparison_note = ", med hela året före som jämförelsetal" if book.previous_year_confirmed else ""
    _record_audit(session, actor, book, "confirm", f"angav att filen är {book.display_name}{comparison_note}")
    if book.state is BookState.PLACED and book.new:
        _transition_book(session, actor, book, BookEvent.REOPEN, "har fler konton eller objekt att koppla")
    _mark_placed_if_complete(session, actor, book)


def confirm_previous_year(session: Session, *, actor: Actor, book: Book, version: int, confirmed: bool) -> None:
    """Save whether a book's comparison figures cover the whole previous year."""
    _lock_books(session, book, version)
    if book.ends_on is None or not book.has_previous_year:
        raise DomainError("transition.not_allowed")
    year = book.ends_on.year - 1
    if not confirmed:
        _require_no_locked_document(session, _days_read_from_comparison(session, book))
    book.previous_year_confirmed = confirmed
    answer = "gäller" if confirmed else "inte gäller"
    _record_audit(session, actor, book, "confirm", f"angav att jämförelsetalen {answer} hela {year}")


def _days_read_from_comparison(session: Session, book: Book) -> list[date]:
    """Return the last day of the year before, if that year is read from this book."""
    previous = queries.find_outcome(session, book.ends_on.year - 1) if book.ends_on else None
    return [previous.ends_on] if previous and previous.book_id == book.id else []


def _require_no_locked_document(session: Session, days: list[date]) -> None:
    """Raise DomainError if a locked document is based on books ending on any of the days."""
    for day in days:
        if title := book_users(session, day):
            raise DomainError("books.under_document", title=title)


def _set_placement(session: Session, book: Book, key: str, placement: outcome.LinePlacement) -> None:
    """Create or update a key's placement, storing its activity if it is new."""
    activity_id = store_activity(session, placement.activity)
    row = next((existing for existing in book.placements if existing.key == key), None)
    if row is None:
        book.placements.append(row := Placement(key=key))
    row.line, row.activity_id = placement.line, activity_id


def _mark_placed_if_complete(session: Session, actor: Actor, book: Book) -> None:
    if book.state is BookState.READ and not book.new:
        _transition_book(session, actor, book, BookEvent.PLACE, f"har kopplat allt i {book.display_name}")


def place_accounts(
    session: Session,
    *,
    actor: Actor,
    book: Book,
    version: int,
    places: Mapping[str, outcome.LinePlacement],
    everywhere: bool = False,
) -> list[Book]:
    """Save placements (rule PLACE) and mark the book reviewed, and placed if complete.

    ``everywhere`` applies the same changes to the other books with the same chart. The other books
    that changed are returned.
    """
    _lock_books(session, book, version)
    if book.ends_on is None:
        raise DomainError("books.unconfirmed")
    saved_placements, changed = queries.load_placements(session, book), {}
    for key in book.keys_to_place:
        placement = places.get(key)
        if placement is None or placement == saved_placements.get(key):
            continue
        if placement.line or dimension_of(key):
            changed[key] = _resolve_placement(session, actor, book, key, placement)
        elif key in saved_placements:
            raise DomainError("books.needs_line", key=key)
    other_books = [other for other in queries.list_books(session) if other is not book] if everywhere else []
    _apply_placements(session, actor, book, changed)
    book.places_reviewed = True
    session.flush()
    _mark_placed_if_complete(session, actor, book)
    changed_books = []
    for other in other_books:
        shared = {key: placement for key, placement in changed.items() if other.has_placed_same_account(book, key)}
        if _apply_placements(session, actor, other, shared):
            changed_books.append(other)
    return changed_books


def _resolve_placement(
    session: Session, actor: Actor, book: Book, key: str, placement: outcome.LinePlacement
) -> outcome.LinePlacement:
    """Validate a placement, create its new project or line, set the project's direction."""
    activity = resolve_activity(session, placement.activity) if placement.activity else None
    line, lines = placement.line, queries.load_lines(session)
    if line == NEW_LINE and (section := book.own_line_section(key)):
        name = book.parsed.names[key]
        owner = activity if section is StatementSection.COST else None
        line = next(iter(_list_same_name_line_keys(session, name, section)), None) or add_line(
            session, actor=actor, name=name, section=section, activity=owner
        )
    elif line and line not in {
        allowed_line.key for allowed_line in charts_of_accounts.list_allowed_lines(book.parsed, key, lines)
    }:
        raise DomainError("books.wrong_line", key=book.parsed.format_label(key))
    set_direction(session, activity, line)
    return outcome.LinePlacement(line, activity)


def _apply_placements(
    session: Session, actor: Actor, book: Book, placements: Mapping[str, outcome.LinePlacement]
) -> bool:
    """Save and audit the placements that differ; return whether there were any."""
    saved_placements = queries.load_placements(session, book)
    placements = {key: placement for key, placement in placements.items() if placement != saved_placements.get(key)}
    if not placements:
        return False
    describe = partial(queries.describe_placement, lines_by_key=queries.load_lines(session))
    replaced = [
        (book.parsed.format_label(key), describe(saved_placements[key]))
        for key in placements
        if key in saved_placements
    ]
    for key, placement in placements.items():
        _set_placement(session, book, key, placement)
    flag_modified(book, "state")  # bump the version, so that open pages become stale
    subject = pluralize(len(placements), book.parsed.format_label(next(iter(placements))), "konton och objekt")
    new_labels = {key: describe(placement) for key, placement in placements.items()}
    _record_audit(session, actor, book, "placed", f"kopplade {subject}", replaced=replaced, now=new_labels)
    return True


def use_book(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Put a book into use, replacing any other in use that ends on the same day."""
    _lock_books(session, book, version)
    BOOK.next_state(book.state, BookEvent.USE, len(book.unplaced))
    if replaced_book := queries.find_book_in_use_ending_on(session, book.ends_on):
        _transition_book(session, actor, replaced_book, BookEvent.REPLACE, f"ersatte filen med {book.filename}")
    _transition_book(session, actor, book, BookEvent.USE, f"började använda {book.display_name}")


def withdraw_book(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Take a book out of use. One that a locked document is based on can only be replaced."""
    _lock_books(session, book, version)
    days = [book.ends_on or date.min, *_days_read_from_comparison(session, book)]
    _require_no_locked_document(session, days)
    _transition_book(session, actor, book, BookEvent.WITHDRAW, f"slutade använda {book.display_name}")


def remove_book(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Remove a file that is not used and has not been replaced."""
    _lock_books(session, book, version)
    if book.state not in PENDING_STATES:
        raise DomainError("transition.not_allowed")
    _record_audit(session, actor, book, "remove", f"tog bort filen {book.filename}", gone=True)
    session.delete(book)


def delete_original_file(session: Session, *, actor: Actor, book: Book, version: int) -> None:
    """Delete the stored original file with its vouchers, and keep the balances."""
    _lock_books(session, book, version)
    book.packed = None
    _record_audit(session, actor, book, "forget", f"gallrade filen {book.filename}; saldona finns kvar")


def _list_same_name_line_keys(session: Session, name: str, section: StatementSection) -> list[str]:
    """Return the keys of a section's lines that have the same normalized name."""
    lines = [line for line in queries.load_lines(session).values() if line.section is section]
    return [line.key for line in lines if normalize_name(line.name) == normalize_name(name)]


def _require_unique_line_name(session: Session, name: str, section: StatementSection, ignored_key: str = "") -> None:
    """Take the books lock, and reject a name that the section already has."""
    _lock_books(session)
    if set(_list_same_name_line_keys(session, name, section)) - {ignored_key}:
        raise DomainError("books.line_twice", field="name")


def add_line(
    session: Session, *, actor: Actor, name: str, section: StatementSection, activity: Activity | None = None
) -> str:
    """Add a line of the association's own to a note, and return its key."""
    _require_unique_line_name(session, name, section)
    row = OwnLine(name=name, section=section, activity_id=store_activity(session, activity))
    session.add(row)
    audit_message = f"lade till raden {name} under {SECTION_LABELS[section]}"
    _record_audit(session, actor, row, "line_added", audit_message)
    return custom_line_key(row.id)


def rename_line(session: Session, *, actor: Actor, own_line: OwnLine, name: str) -> None:
    """Rename an own line, in every year."""
    _require_unique_line_name(session, name, own_line.section, custom_line_key(own_line.id))
    if name != own_line.name:
        _record_audit(session, actor, own_line, "line_renamed", f"döpte om raden {own_line.name} till {name}")
        own_line.name = name


def rename_project_lines(session: Session, actor: Actor, project: Activity) -> None:
    """Give a project's new name to the lines that were made for it and named after it, unless a line has that name."""
    for own_line in session.scalars(
        select(OwnLine).filter_by(activity_id=project.project_id).order_by(OwnLine.id)
    ).all():
        if project.is_called(own_line.name) and not _list_same_name_line_keys(session, project.name, own_line.section):
            rename_line(session, actor=actor, own_line=own_line, name=project.name)


def remove_line(session: Session, *, actor: Actor, row: OwnLine) -> None:
    """Remove an own line, unless a book or a budget uses it."""
    _lock_books(session)
    key = custom_line_key(row.id)
    books = [book for book in queries.list_books(session) if key in {placement.line for placement in book.placements}]
    used_in = [book.display_name for book in books]
    if budget := budget_queries.name_budget_using_line(session, key):
        used_in.append(budget)
    if used_in:
        raise DomainError("books.line_used", where=join_words(dict.fromkeys(used_in)))
    _record_audit(session, actor, row, "line_removed", f"tog bort raden {row.name}", gone=True)
    session.delete(row)


def save_key_figures(
    session: Session, *, actor: Actor, year: int, version: int, figures: Mapping[str, int | None]
) -> None:
    """Save key figures that were entered by hand from an årsredovisning."""
    _lock_books(session)
    checks.require_consistent_key_figures(outcome.KeyFigures(year, **figures, booked=False))
    row = queries.find_typed_year(session, year)
    if row is None:
        session.add(row := TypedYear(year=year))
    texts = [
        (name, KEY_FIGURE_LABELS[name], _format_key_figure(name, figure), _format_key_figure(name, getattr(row, name)))
        for name, figure in figures.items()
    ]
    if changes := edit_conflicts.save(session, row, figures, version=version, texts=texts):
        replaced = [(label, old) for label, old in changes["replaced"] if old]
        _record_audit(session, actor, row, "typed", f"registrerade nyckeltal för {year}", replaced=replaced)


def _format_key_figure(name: str, figure: int | None) -> str:
    return (
        edit_conflicts.format_value(figure) if figure is None or name == "staff" else format_kronor(figure, unit=False)
    )


def save_contingencies(
    session: Session, *, actor: Actor, day: date, version: int, amounts: outcome.Contingencies
) -> None:
    """Save the pledges and contingent liabilities of a balance day."""
    _lock_books(session)
    record = queries.find_latest_contingency_record(session, day)
    if record is None or record.day != day:
        session.add(record := ContingencyRecord(day=day))
    values = asdict(amounts)
    texts = [
        (name, label, _format_key_figure(name, values[name]), _format_key_figure(name, getattr(record, name)))
        for name, label in outcome.CONTINGENCY_LABELS.items()
    ]
    if changes := edit_conflicts.save(session, record, values, version=version, texts=texts):
        replaced = [(label, old) for label, old in changes["replaced"] if old]
        message = f"registrerade panter och ansvarsförbindelser den {day}"
        _record_audit(session, actor, record, "contingencies", message, replaced=replaced)
