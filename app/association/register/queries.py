"""Queries about cases and records, with a deterministic order."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Date, Select, false, func, or_, select
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.organisation.domain.charter import Charter
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain import case_numbers
from app.association.register.domain.records import CaseState, RecordDirection, count_days_late
from app.association.register.models import FOLLOWS_RECORD, Case, CaseLink, Record, RecordFile, RecordMove
from app.documents.files.domain import DOCX, EMAIL_ATTACHMENT_KIND, EMAIL_KIND, ERASED_SHA256, format_size
from app.documents.files.models import Document, FileVersion
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import audit_log, db, secrecy, text_search
from app.kernel.database.db import Base
from app.kernel.text import emails, search_terms

PAGE = 50
_FILED_BY_HAND = {"handling", EMAIL_KIND, EMAIL_ATTACHMENT_KIND}  # kinds of document
_CASE_NOT_VOIDED, _RECORD_NOT_VOIDED = Case.struck_at.is_(None), Record.struck_at.is_(None)


@dataclass(frozen=True, slots=True)
class CaseFilter:
    """What a list of cases is narrowed to; ``late`` keeps those with a late record (rule O1)."""

    text: str = ""
    year: int | None = None
    state: CaseState | None = None
    late: bool = False
    of_meetings: bool = False  # the cases that keep summonses and minutes


class CaseRow(NamedTuple):
    """One case in a list."""

    id: int
    number: str
    heading: str
    counterpart: str
    state: CaseState
    latest_on: date  # of its newest record, or else the day that it was opened
    provision: str
    late: int  # records that were registered too late (rule O1)


@dataclass(frozen=True, slots=True)
class FileRow:
    """One file of a record."""

    id: int
    filename: str
    size: int
    media_type: str
    sha256: str

    @property
    def is_erased(self) -> bool:
        return self.sha256 == ERASED_SHA256

    @property
    def is_word(self) -> bool:
        return self.media_type == DOCX

    @property
    def is_email(self) -> bool:
        return self.media_type in emails.MEDIA_TYPES

    @property
    def size_words(self) -> str:
        """Return the size in words: "120 kB"."""
        return format_size(self.size)


@dataclass(frozen=True, slots=True)
class RecordRow:
    """One record of a case with its files."""

    id: int
    serial: int
    direction: RecordDirection
    dated: date
    counterpart: str
    content: str
    registered_at: datetime
    registered_by: str
    provision: str
    authority: str
    marked_on: date | None
    files: tuple[FileRow, ...]
    moved_in: bool = False
    erased_at: datetime | None = None
    is_bound: bool = False  # to its case; only looked up ``with_bonds``

    @property
    def days_late(self) -> int:
        """Return how many working days too late the record was registered (rule O1)."""
        return 0 if self.moved_in else _count_days_late(self.direction, self.dated, self.registered_at)


def _count_days_late(direction: RecordDirection, dated: date, registered_at: datetime) -> int:
    registered_on = clock.local_date(registered_at)
    return count_days_late(direction, dated=dated, registered_on=registered_on)


def get_case(session: Session, case_id: int) -> Case:
    """Return one case with the person responsible; raises NotFound."""
    case = session.get(Case, case_id, options=[joinedload(Case.responsible)])
    if case is None or case.struck_at is not None:
        raise NotFound
    return case


def find_case(session: Session, number: str) -> Case | None:
    """Return the case with a number, or None."""
    return session.scalar(select(Case).where(Case.number == number, _CASE_NOT_VOIDED))


def find_cases(session: Session, numbers: Collection[str]) -> Sequence[Case]:
    """Return the cases that have one of some numbers."""
    return session.scalars(select(Case).where(Case.number.in_(numbers), _CASE_NOT_VOIDED)).all()


def list_case_numbers(session: Session) -> Sequence[str]:
    return session.scalars(select(Case.number).where(_CASE_NOT_VOIDED)).all()


def get_case_by_number(session: Session, number: str) -> Case:
    """Return the case with a number; raises NotFound."""
    return db.or_404(find_case(session, number))


def list_case_years(session: Session) -> tuple[int, ...]:
    """Return the years from the newest case to the oldest."""
    return db.list_years(session, Case.opened_on)


def list_cases(
    session: Session, case_filter: CaseFilter, *conditions: ColumnElement[bool], page: int = 1
) -> list[CaseRow]:
    """List one page of cases, newest first, plus one extra row if there are more."""
    statement = _select_cases(case_filter.year, case_filter.state, (page - 1) * PAGE, PAGE + 1).where(
        *conditions, *_build_filter_conditions(session, case_filter)
    )
    rows = db.fetch_rows(session, statement).mappings().all()
    late_counts = _count_late_records(session, [row["id"] for row in rows]) if rows else {}
    return [CaseRow(**row, late=late_counts.get(row["id"], 0)) for row in rows]


def case_in_any(id_selects: Iterable[Select[Any]]) -> ColumnElement[bool]:
    """Build the SQL condition that a case's id is in any of these subqueries."""
    return or_(false(), *map(Case.id.in_, id_selects))


def _select_cases(year: int | None, state: CaseState | None, offset: int, limit: int) -> Select[*tuple[Any, ...]]:
    latest_on = select(func.max(Record.dated)).where(Record.case_id == Case.id, _RECORD_NOT_VOIDED)
    statement = (
        select(
            Case.id,
            Case.number,
            Case.heading,
            Case.counterpart,
            Case.state,
            func.coalesce(latest_on.scalar_subquery(), Case.opened_on).label("latest_on"),
            Case.confidentiality_provision.label("provision"),
        )
        .where(_CASE_NOT_VOIDED)
        .order_by(Case.opened_on.desc(), Case.id.desc())
        .offset(offset)
        .limit(limit)
    )
    if year is not None:
        statement = statement.where(Case.opened_on.between(date(year, 1, 1), date(year, 12, 31)))
    return statement if state is None else statement.where(Case.state == state)


def _build_filter_conditions(session: Session, case_filter: CaseFilter) -> Iterator[ColumnElement[bool]]:
    """Yield a condition per search word, on cases and records, and one for lateness."""
    for word in search_terms.split_query(resolve_search_text(session, case_filter.text)):
        in_record = text_search.contains_any_spelling(session, word, Record.content, Record.counterpart)
        yield or_(
            text_search.contains_any_spelling(session, word, Case.number, Case.heading, Case.counterpart),
            select(Record.id).where(Record.case_id == Case.id, _RECORD_NOT_VOIDED, in_record).exists(),
        )
    if case_filter.late:  # Lateness is counted in working days, which SQL cannot do.
        yield Case.id.in_(_count_late_records(session))


def resolve_search_text(session: Session, text: str) -> str:
    """Rewrite a case number in a search text to the form that the register stores."""
    if not any(char.isdigit() for char in text):
        return text
    pattern = settings_queries.get_charter(session).case_pattern
    by_own_pattern, by_default_pattern = (
        case_numbers.normalize_search_text(candidate, text) for candidate in (pattern, Charter().case_pattern)
    )
    if by_own_pattern == by_default_pattern:
        return by_own_pattern
    # A case keeps the number that it got, also when the pattern is changed.
    return (
        by_default_pattern
        if session.scalar(select(Case.id).where(Case.number == by_default_pattern))
        else by_own_pattern
    )


def _count_late_records(session: Session, case_ids: Sequence[int] | None = None) -> dict[int, int]:
    """Return {case id: number of records registered too late}, in all cases or in these."""
    statement = select(Record.case_id, Record.direction, Record.dated, Record.registered_at).where(
        # The database sorts out what cannot be late; working days are counted here.
        Record.direction != RecordDirection.INTERNAL,
        ~Record.moved_in,
        _RECORD_NOT_VOIDED,
        func.date(Record.registered_at, type_=Date) > Record.dated,
    )
    if case_ids is not None:
        statement = statement.where(Record.case_id.in_(case_ids))
    rows = db.fetch_rows(session, statement)
    return Counter(row.case_id for row in rows if _count_days_late(row.direction, row.dated, row.registered_at))


def list_records(session: Session, case_id: int, *, with_bonds: bool = False) -> list[RecordRow]:
    """Return a case's records with their files, in the order of registration; one statement."""
    rows = session.execute(
        select(
            Record, FileVersion.id, FileVersion.filename, FileVersion.size, FileVersion.media_type, FileVersion.sha256
        )
        .add_columns((_build_is_bound() if with_bonds else false()).label("is_bound"))
        .outerjoin(Record.files)
        .outerjoin(RecordFile.file_version)
        .where(Record.case_id == case_id, _RECORD_NOT_VOIDED)
        .order_by(Record.serial, RecordFile.id)
    )
    files: dict[tuple[Record, bool], list[FileRow]] = {}
    for row in rows:
        record_files = files.setdefault((row.Record, bool(row.is_bound)), [])
        if row.id is not None and row.Record.erased_at is None:
            record_files.append(db.from_row(FileRow, row))
    return [_build_record_row(row, tuple(held), is_bound=is_bound) for (row, is_bound), held in files.items()]


def _build_record_row(row: Record, files: tuple[FileRow, ...], *, is_bound: bool) -> RecordRow:
    mark = {name: getattr(row, f"confidentiality_{name}") for name in ("provision", "authority", "marked_on")}
    return db.from_row(RecordRow, row, files=files, is_bound=is_bound, **mark)


def get_record(session: Session, *, case_id: int, serial: int) -> Record:
    """Return one record with its case; raises NotFound, also for another case's record."""
    record = session.scalar(
        select(Record)
        .where(Record.case_id == case_id, Record.serial == serial, _RECORD_NOT_VOIDED)
        .options(joinedload(Record.case))
    )
    return db.or_404(record)


def get_record_file(session: Session, *, case_id: int, serial: int, file_version_id: int) -> FileVersion:
    """Return a file of one record; raises NotFound for any other file."""
    holder = get_record(session, case_id=case_id, serial=serial)
    files = () if holder.erased_at else holder.files  # another record may still hold them
    matches = (link.file_version for link in files if link.file_version_id == file_version_id)
    return db.or_404(next(matches, None))


def list_unvoided_cases(session: Session, *conditions: ColumnElement[bool]) -> Sequence[Case]:
    return session.scalars(select(Case).where(_CASE_NOT_VOIDED, *conditions).order_by(Case.id)).all()


def list_records_by_ids(session: Session, ids: Collection[int]) -> Sequence[Record]:
    """List the records with these ids that are not voided, with their cases."""
    statement = select(Record).where(Record.id.in_(ids), _RECORD_NOT_VOIDED).order_by(Record.id)
    return session.scalars(statement.options(joinedload(Record.case))).all()


def find_case_in_use(session: Session, case_ids: Collection[int], record_ids: Collection[int]) -> Case | None:
    """Return a case that blocks voiding: it has other records or is referenced."""
    others = select(Record.case_id).where(_RECORD_NOT_VOIDED, Record.id.not_in(record_ids))
    used = [others, *_select_references(Case)]
    cited = select(Record.case_id).where(
        Record.id.in_(record_ids), or_(*map(Record.id.in_, _select_references(Record)))
    )
    cases = list_unvoided_cases(session, (Case.id.in_(case_ids) & case_in_any(used)) | Case.id.in_(cited))
    return next(iter(cases), None)


def _select_references(model: type[Base], *ignored: type[Base]) -> Iterator[Select[Any]]:
    """Yield a select of each foreign key to the model from outside the register.

    Every table is inspected, so that one added later is not forgotten.
    """
    own_tables = [Record.__table__, RecordFile.__table__, *(other.__table__ for other in ignored)]
    for table in Base.metadata.tables.values():
        if table not in own_tables:
            for key in table.foreign_keys:
                if key.column.table is model.__table__ and FOLLOWS_RECORD not in key.parent.info:
                    yield select(key.parent)


def list_log_entries(session: Session, *, year: int) -> Sequence[audit_log.AuditEntry]:
    """Return everything that was done in the register during a year, oldest first (rule O4)."""
    is_register_entry = audit_log.AuditEntry.subject_type.in_([Case.__tablename__, Record.__tablename__])
    statement = select(audit_log.AuditEntry).where(is_register_entry, *audit_log.in_year(year))
    return session.scalars(statement.order_by(audit_log.AuditEntry.id)).all()


def is_bound_to_case(session: Session, record: Record) -> bool:
    """Tell whether Klubba builds on the record: it has made its files, cites it, or has imported it as minutes."""
    return session.scalar(select(Record.id).where(Record.id == record.id, _build_is_bound())) is not None


@cache
def _build_is_bound() -> ColumnElement[bool]:
    made_files = select(RecordFile.id).join(FileVersion).join(Document).where(Document.kind.not_in(_FILED_BY_HAND))
    return or_(
        made_files.where(RecordFile.record_id == Record.id).correlate(Record).exists(),
        *map(Record.id.in_, _select_references(Record, RecordMove)),
        Record.moved_in & or_(*map(Record.case_id.in_, _select_references(Case, CaseLink))),
    )


class Move(NamedTuple):
    from_case_id: int
    from_case_number: str
    from_serial: int
    to_case_id: int
    to_case_number: str
    to_serial: int
    moved_at: datetime

    @property
    def from_number(self) -> str:
        return f"{self.from_case_number}-{self.from_serial}"

    @property
    def to_number(self) -> str:
        return f"{self.to_case_number}-{self.to_serial}"


def list_moves(session: Session, case_id: int) -> list[Move]:
    """List the moves of records to and from a case."""
    old, new = aliased(Record), aliased(Record)
    columns = [
        column.label(f"{side}_{name}")
        for side, record in (("from", old), ("to", new))
        for name, column in (
            ("case_id", record.case_id),
            ("case_number", select(Case.number).where(Case.id == record.case_id).scalar_subquery()),
            ("serial", record.serial),
        )
    ]
    statement = (
        select(*columns, old.struck_at.label("moved_at"))
        .join_from(RecordMove, old, old.id == RecordMove.from_record_id)
        .join(new, new.id == RecordMove.to_record_id)
        .where((old.case_id == case_id) | (new.case_id == case_id))
    )
    return db.fetch_all(session, Move, statement.order_by(RecordMove.id))


class CaseChoice(NamedTuple):
    id: int
    number: str
    heading: str
    state: CaseState


def list_case_choices(session: Session) -> list[CaseChoice]:
    """List every case, the newest first."""
    statement = select(Case.id, Case.number, Case.heading, Case.state).where(_CASE_NOT_VOIDED)
    return db.fetch_all(session, CaseChoice, statement.order_by(Case.opened_on.desc(), Case.id.desc()))


def list_cases_in_text(session: Session, text: str) -> list[Case]:
    """List the cases whose numbers a text has."""
    return sorted(find_cases(session, case_numbers.list_possible_numbers(text)), key=lambda case: case.id)


class LinkedCase(NamedTuple):
    """``heading`` is None for a case with a mark, which a link must not reveal (rule O3)."""

    id: int
    number: str
    heading: str | None


def list_linked_cases(session: Session, case_id: int) -> list[LinkedCase]:
    later = select(CaseLink.second_case_id).filter_by(first_case_id=case_id)
    earlier = select(CaseLink.first_case_id).filter_by(second_case_id=case_id)
    cases = list_unvoided_cases(session, Case.id.in_(later.union(earlier)))
    secret = secrecy.map_grounds(session, Case, [case.id for case in cases])
    return [LinkedCase(case.id, case.number, None if case.id in secret else case.heading) for case in cases]


def lock_link(session: Session, case_id: int, other_id: int) -> CaseLink | None:
    """Return the link between two cases, and keep others from changing it, also if there is none."""
    first, second = sorted((case_id, other_id))
    session.execute(select(Case.id).filter_by(id=first).with_for_update())
    return session.scalar(select(CaseLink).filter_by(first_case_id=first, second_case_id=second))
