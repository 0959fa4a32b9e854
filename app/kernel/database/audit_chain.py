"""Tamper detection: a hash chain over append-only rows, and the packages' own checks (O4).

A seal covers the rows added to one table since that table's previous seal. It holds each row's
SHA-256, and a hash of them all together with the preceding seal. The worker creates seals a few
minutes after the rows, so that writers never wait for each other. ADR 30 describes what this
does and does not guarantee.
"""

import hashlib
import json
import logging
import struct
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from itertools import groupby
from time import monotonic
from typing import Any

from sqlalchemy import JSON, Table, Text, case, func, literal, or_, select, text, type_coerce, union_all
from sqlalchemy import cast as sql_cast
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Mapped, Session, defer, mapped_column
from sqlalchemy.sql.elements import ColumnElement

from app.kernel.core import clock
from app.kernel.core.hooks import Hook
from app.kernel.database import db, holds, write_lock
from app.kernel.database.append_only import ERASABLE_COLUMNS, REDACTED, SEALED_TABLES, append_only
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.audit_text import AuditText, hash_text
from app.kernel.database.db import Base, OccasionType
from app.kernel.database.encryption import EmailBody
from app.kernel.database.erasure_log import ErasedRow
from app.kernel.database.holds import Stays
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.database.storage import StorageUnavailableError
from app.kernel.text.swedish import format_datetime, pluralize


@dataclass(frozen=True, slots=True)
class Finding:
    """Something that has been altered: where, and what is wrong, in Swedish."""

    place: str  # "minutes_version 3"
    sentence: str


@dataclass(frozen=True, slots=True)
class Verification:
    """What one verification covered, such as "12 underskrifter", and what it found wrong."""

    scope: str
    findings: tuple[Finding, ...] = ()


verifications: Hook[[Session], Iterable[Verification]] = Hook()
"""Called by ``klubba audit verify``; subscribers must not write."""


SEAL_INTERVAL = timedelta(minutes=5)
MAX_ROWS_PER_SEAL = 1000  # they are hashed under the write lock
_ROW = struct.Struct(">q32s")


class AuditSeal(Base):
    """One link in the chain: the rows of one table that it covers, and their hashes."""

    __tablename__ = "audit_seal"

    id: Mapped[int] = mapped_column(primary_key=True)
    covers: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the name of the table
    columns: Mapped[list[Any]] = mapped_column(info=holds.NO_TEXT)  # the immutable ones, in the order they are hashed
    first_id: Mapped[int]
    last_id: Mapped[int]
    count: Mapped[int]
    row_hashes: Mapped[bytes] = mapped_column(info=holds.NO_TEXT)  # (id, SHA-256) of each row, 40 bytes
    sealed_at: Mapped[datetime]
    previous_sha256: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # so the chain cannot fork
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)


append_only(AuditSeal, sealed=False)


@dataclass(frozen=True, slots=True)
class ChainHead:
    """The newest seal. Worth recording somewhere that the database's owner cannot reach."""

    number: int
    sha256: str
    sealed_at: datetime


def get_head(session: Session) -> ChainHead | None:
    """Return the newest seal, or None before the first."""
    newest = select(AuditSeal.id.label("number"), AuditSeal.sha256, AuditSeal.sealed_at)
    return db.fetch_first(session, ChainHead, newest.order_by(AuditSeal.id.desc()))


def list_seals(session: Session) -> list[AuditSeal]:
    """Return the whole chain, oldest first. The row hashes are loaded lazily."""
    statement = select(AuditSeal).order_by(AuditSeal.id).options(defer(AuditSeal.row_hashes))
    return list(session.scalars(statement))


def seal_if_due(session: Session) -> None:
    """Seal new rows if ``SEAL_INTERVAL`` has passed since the last seal. Run by the worker.

    At an idle association it has always passed, so the tables are locked only if one of them has a new row.
    """
    newest = get_head(session)
    if newest and clock.now() - newest.sealed_at < SEAL_INTERVAL:
        return
    if _list_tables_to_seal(session):
        seal_new_rows(session)


def seal_new_rows(session: Session) -> int:
    """Seal all unsealed rows and return their number, or 0 if another transaction is writing.

    No row with a lower id may be committed afterwards. SQLite has one writer at a time, and on
    PostgreSQL the tables are locked against writes meanwhile. On SQLite the worker commits as it goes.
    """
    total = 0
    if _try_lock_tables(session):
        for name in _list_tables_to_seal(session):
            while count := _seal_table(session, name):
                total += count
                if write_lock.is_batch_over(session):
                    with db.committing(session):
                        pass
    return total


def _list_tables_to_seal(session: Session) -> list[str]:
    """List the names of the tables that have an unsealed row, in alphabetical order."""
    last_sealed_ids = _map_last_sealed_ids(session)
    last_ids = execute(session, _select_last_ids(*SEALED_TABLES))
    return sorted(name for name, last_id in last_ids if last_id > last_sealed_ids[name])


@prepared
def _select_last_ids(*names: str) -> Statement:
    """Select each table's name and highest id, which is 0 if it is empty."""
    selects = []
    for name in names:
        table, _columns = SEALED_TABLES[name]
        selects.append(select(literal(name), func.coalesce(func.max(table.c.id), 0)))
    return union_all(*selects)


def _try_lock_tables(session: Session) -> bool:
    """Lock out writers until the commit (PostgreSQL). Return False rather than wait for one."""
    if session.get_bind().dialect.name != "postgresql":
        return True
    names = ", ".join(sorted(SEALED_TABLES))
    try:
        with session.begin_nested():
            session.execute(text("LOCK TABLE audit_seal IN EXCLUSIVE MODE NOWAIT"))
            session.execute(text(f"LOCK TABLE {names} IN SHARE MODE NOWAIT"))
    except OperationalError:
        return False
    return True


def _seal_table(session: Session, name: str) -> int:
    """Add one seal over a table's next batch of unsealed rows, and return their number."""
    table, columns = SEALED_TABLES[name]
    last_sealed_id = _map_last_sealed_ids(session)[name]
    rows = list(hash_rows(session, table, columns, after=last_sealed_id, limit=MAX_ROWS_PER_SEAL))
    if not rows:
        return 0
    previous = get_head(session)
    new_seal = AuditSeal(
        covers=name,
        columns=list(columns),
        first_id=rows[0][0],
        last_id=rows[-1][0],
        count=len(rows),
        row_hashes=b"".join(_ROW.pack(*row) for row in rows),
        sealed_at=clock.now(),
        previous_sha256=previous.sha256 if previous else "",
    )
    new_seal.sha256 = hash_seal(new_seal)
    session.add(new_seal)
    session.flush()
    return len(rows)


def _map_last_sealed_ids(session: Session) -> dict[str, int]:
    """Map each table's name to the id of its last sealed row, or to 0."""
    statement = select(AuditSeal.covers, func.max(AuditSeal.last_id)).group_by(AuditSeal.covers)
    return dict.fromkeys(SEALED_TABLES, 0) | dict(session.execute(statement).all())


def count_unsealed(session: Session) -> int:
    last_sealed_ids = _map_last_sealed_ids(session)
    total = 0
    for name, (table, _) in sorted(SEALED_TABLES.items()):
        statement = select(func.count()).select_from(table)
        total += session.scalar(statement.where(table.c.id > last_sealed_ids[name])) or 0
    return total


def unpack_row_hashes(seal: AuditSeal) -> dict[int, bytes]:
    """Return a seal's {row id: SHA-256}, ignoring a truncated last entry."""
    length = len(seal.row_hashes) // _ROW.size * _ROW.size
    return dict(_ROW.iter_unpack(seal.row_hashes[:length]))


def hash_seal(seal: AuditSeal) -> str:
    """Compute the SHA-256, in hex, that the seal should have."""
    values = [
        seal.previous_sha256,
        seal.covers,
        list(seal.columns),
        seal.first_id,
        seal.last_id,
        seal.count,
        normalize_value(seal.sealed_at),
        hashlib.sha256(seal.row_hashes).hexdigest(),
    ]
    return hash_values(values).hex()


def hash_rows(
    session: Session, table: Table, columns: Sequence[str], *, after: int = 0, limit: int | None = None
) -> Iterator[tuple[int, bytes]]:
    """Yield (id, SHA-256) for the rows after an id, in order. The same on both databases."""
    dialect = session.get_bind().dialect.name
    raw_columns = [raw_column(table.c[name], dialect) for name in columns]
    statement = select(table.c.id, *raw_columns).where(table.c.id > after).order_by(table.c.id).limit(limit)
    for row_id, *values in session.connection().execute(statement):
        yield row_id, hash_values([normalize_value(value) for value in values])


def raw_column(column: ColumnElement[Any], dialect: str) -> ColumnElement[Any]:
    """Select a column without type conversion, so that an invalid value cannot stop a check."""
    if isinstance(column.type, JSON):
        return sql_cast(column, Text)
    column_type = column.type
    if dialect == "sqlite" or getattr(column_type, "enums", None) or isinstance(column_type, EmailBody | OccasionType):
        return type_coerce(column, Text)
    return column


def normalize_value(value: Any) -> Any:
    """Convert a value to the form SQLite stores, so that both databases give the same hash."""
    if isinstance(value, bool):
        return int(value)
    if isinstance(value, datetime):
        return value.astimezone(UTC).strftime("%Y-%m-%d %H:%M:%S.%f")
    if isinstance(value, time):
        return value.strftime("%H:%M:%S.%f")
    return value.isoformat() if isinstance(value, date) else value


def hash_values(values: list[Any]) -> bytes:
    """Return the SHA-256 of a list of normalized values."""
    serialized = json.dumps(values, ensure_ascii=False, separators=(",", ":"), default=repr)
    return hashlib.sha256(serialized.encode("utf-8", "surrogatepass")).digest()


log = logging.getLogger(__name__)

NIGHTLY_CHECK_HOUR = 2  # Swedish time; the check runs at or after this hour
MAX_FINDINGS_PER_TABLE = 20  # the rest are only counted


class AuditCheck(Base):
    """A saved verification: when it ran, what it covered and found, and the newest seal then."""

    __tablename__ = "audit_check"

    id: Mapped[int] = mapped_column(primary_key=True)
    checked_at: Mapped[datetime] = mapped_column(index=True)
    milliseconds: Mapped[int]
    looked: Mapped[list[Any]] = mapped_column(info=holds.NO_TEXT)  # ["2 340 rader i loggen", …]
    # [[place, sentence], …]
    findings: Mapped[list[Any]] = mapped_column(info=holds.kept("Avvikelse i en kontroll av loggen", Stays.EVIDENCE))
    seal_number: Mapped[int | None]
    seal_sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)


append_only(AuditCheck)


@dataclass(frozen=True, slots=True)
class AuditReport:
    """What a verification covered and found, and the newest seal."""

    # A Swedish description of each thing that was checked.
    looked: tuple[str, ...]
    findings: tuple[Finding, ...]
    head: ChainHead | None
    milliseconds: int


def verify(session: Session) -> AuditReport:
    """Verify the chain and run every package's verifications. Read-only."""
    started = monotonic()
    verified = [*verify_chain(session), *_run_package_verifications(session)]
    return AuditReport(
        looked=tuple(check.scope for check in verified),
        findings=tuple(finding for check in verified for finding in check.findings),
        head=get_head(session),
        milliseconds=round((monotonic() - started) * 1000),
    )


def _run_package_verifications(session: Session) -> Iterator[Verification]:
    """Run every subscriber. One that fails to read its data counts as a finding."""
    for subscriber in verifications:
        try:
            with session.begin_nested():
                verified = list(subscriber(session))
        except StorageUnavailableError:
            raise  # an outage is no finding
        except Exception as error:  # tampered data may raise anything
            place = subscriber.__module__.removeprefix("app.")
            log.warning("%s gick inte att kontrollera.", place, exc_info=error)
            sentence = f"Uppgifterna går inte att läsa: {type(error).__name__}."
            verified = [Verification("en kontroll som inte gick att göra", (Finding(place, sentence),))]
        yield from verified


def verify_chain(session: Session) -> list[Verification]:
    """Verify every seal, sealed row and erased row, and count the unsealed rows."""
    chain = list_seals(session)
    links = Verification(f"{len(chain)} kontrollsummor", tuple(_find_broken_links(chain)))
    seals_by_table: dict[str, list[AuditSeal]] = {}
    for seal in sorted(chain, key=lambda seal: seal.covers):
        seals_by_table.setdefault(seal.covers, []).append(seal)
    tables = pluralize(len(seals_by_table), "1 tabell", "tabeller")
    count = sum(seal.count for seal in chain)
    findings = [
        finding for name, table_seals in seals_by_table.items() for finding in _verify_table(session, name, table_seals)
    ]
    reported = {finding.place for finding in findings}
    texts = [finding for finding in _find_changed_texts(session) if finding.place not in reported]
    findings += _cap(AuditText.__tablename__, texts)
    return [
        links,
        Verification(f"{count} rader med kontrollsumma i {tables}", tuple(findings)),
        *_verify_erased_rows(session),
        Verification(f"{count_unsealed(session)} rader som ännu inte har någon kontrollsumma"),
    ]


def _find_changed_texts(session: Session) -> Iterator[Finding]:
    """Report every log entry whose text is not the one that it, or its latest erasure, has the hash of."""
    entries, texts = db.get_table(AuditEntry), db.get_table(AuditText)
    erasures = _list_erasures(session, texts)
    # An entry with a sentence of its own is from before the hash, which its seal may not cover.
    first_sha256 = case((entries.c.sentence == "", entries.c.text_sha256))
    statement = select(entries.c.id, first_sha256, texts.c.salt, texts.c.sentence, sql_cast(texts.c.details, Text))
    rows = session.connection().execute(statement.outerjoin(texts, texts.c.id == entries.c.id).order_by(entries.c.id))
    for entry_id, first, salt, sentence, details in rows:
        text_sha256 = "" if salt is None else hash_text(salt, sentence, details)
        if _follow_erasures(erasures, entry_id, first or "") != text_sha256:
            change = "ändrad" if text_sha256 else "borttagen"
            yield Finding(f"{entries.name} {entry_id}", f"Händelsens text är {change} utan gallring.")


def _verify_erased_rows(session: Session) -> Iterator[Verification]:
    """Report the number of erased rows, and check that fixed blanks hold nothing else."""
    count = session.scalar(select(func.count(ErasedRow.id)))
    if not count:
        return
    findings: list[Finding] = []
    for name, blanks in ERASABLE_COLUMNS.items():
        if REDACTED not in blanks.values():
            table = SEALED_TABLES[name][0]
            erased_ids = select(ErasedRow.row_id).where(ErasedRow.table_name == name)
            # Who acted stays in an erased log entry, unless that login has been deleted.
            text_blanks = {key: blank for key, blank in blanks.items() if key != "actor_name"}
            has_text = or_(*(sql_cast(table.c[key], Text).not_in([blank, ""]) for key, blank in text_blanks.items()))
            row_ids = select(table.c.id).where(table.c.id.in_(erased_ids), has_text)
            findings += (
                _row_finding(table, row_id, "anges som gallrad men innehåller text.")
                for row_id in session.scalars(row_ids.order_by(table.c.id))
            )
    changes = pluralize(count, "1 ändring", "ändringar")
    yield Verification(f"{changes} av rader genom gallring", tuple(findings))


def _list_erasures(session: Session, table: Table) -> dict[tuple[int, str], str]:
    """Return {(row id, hash before an erasure): hash after it} for an erasable table."""
    if table.name not in ERASABLE_COLUMNS:
        return {}
    statement = select(ErasedRow.row_id, ErasedRow.sha256_before, ErasedRow.sha256_after)
    return {
        (row_id, before): after for row_id, before, after in session.execute(statement.filter_by(table_name=table.name))
    }


def _follow_erasures(erasures: dict[tuple[int, str], str], row_id: int, sha256: str) -> str:
    """Return the hash that a sealed row should have now. Consumes the erasures it follows."""
    while (row_id, sha256) in erasures:
        sha256 = erasures.pop((row_id, sha256))
    return sha256


def _find_broken_links(chain: Iterable[AuditSeal]) -> Iterator[Finding]:
    """Report seals whose own hash is wrong or that do not follow the preceding seal."""
    previous_sha256 = ""
    for seal in chain:
        place = f"audit_seal {seal.id}"
        if seal.sha256 != hash_seal(seal):
            yield Finding(place, "Kontrollsumman är ändrad: den stämmer inte med sitt underlag.")
        if seal.previous_sha256 != previous_sha256:
            yield Finding(place, "Kedjan är bruten: kontrollsumman före den här är borttagen eller ändrad.")
        previous_sha256 = seal.sha256


def _verify_table(session: Session, name: str, chain: list[AuditSeal]) -> list[Finding]:
    if name not in SEALED_TABLES:
        return [Finding(name, "Tabellen har en kontrollsumma men finns inte längre.")]
    return _cap(name, list(_find_changed_rows(session, SEALED_TABLES[name][0], chain)))


def _cap(name: str, findings: list[Finding]) -> list[Finding]:
    omitted = len(findings) - MAX_FINDINGS_PER_TABLE
    if omitted > 0:
        summary = Finding(name, f"Ytterligare {omitted} rader i tabellen är ändrade.")
        findings = [*findings[:MAX_FINDINGS_PER_TABLE], summary]
    return findings


def _find_changed_rows(session: Session, table: Table, chain: list[AuditSeal]) -> Iterator[Finding]:
    """Report every row that was changed, deleted or inserted among the sealed ones."""
    last_id, erasures = 0, _list_erasures(session, table)
    # A table may have gained or lost a column between two seals.
    for columns, group in groupby(chain, key=lambda seal: seal.columns):
        group_seals = list(group)
        sealed_rows = {
            row: (row_hash, seal) for seal in group_seals for row, row_hash in unpack_row_hashes(seal).items()
        }
        current_hashes = hash_rows(session, table, columns, after=last_id)
        last_id = max(last_id, *(seal.last_id for seal in group_seals))
        for row_id, row_hash in current_hashes:
            if row_id > last_id:
                break
            expected = sealed_rows.pop(row_id, None)
            if expected is None:
                yield _row_finding(table, row_id, "är inlagd bland rader som redan hade en kontrollsumma.")
            elif _follow_erasures(erasures, row_id, expected[0].hex()) != row_hash.hex():
                yield _row_finding(
                    table, row_id, f"är ändrad sedan kontrollsumman beräknades {_format_sealed_at(expected[1])}."
                )
        for row_id, (_, seal) in sealed_rows.items():
            yield _row_finding(
                table, row_id, f"är borttagen sedan kontrollsumman beräknades {_format_sealed_at(seal)}."
            )


def _row_finding(table: Table, row_id: int, problem: str) -> Finding:
    return Finding(f"{table.name} {row_id}", f"Raden {problem}")


def _format_sealed_at(seal: AuditSeal) -> str:
    return format_datetime(seal.sealed_at)


def save_report(session: Session, report: AuditReport) -> AuditCheck:
    """Save a verification's result, for the status page and the office's task list."""
    check = AuditCheck(
        checked_at=clock.now(),
        milliseconds=report.milliseconds,
        looked=list(report.looked),
        findings=[[finding.place, finding.sentence] for finding in report.findings],
        seal_number=report.head.number if report.head else None,
        seal_sha256=report.head.sha256 if report.head else "",
    )
    session.add(check)
    session.flush()
    return check


def get_last_check(session: Session) -> AuditCheck | None:
    """Return the most recently saved verification, or None."""
    return execute(session, _select_last_check()).scalar()


@prepared
def _select_last_check() -> Statement:
    return select(AuditCheck).order_by(AuditCheck.id.desc()).limit(1)


def run_nightly_check() -> None:
    """Verify everything once a night and save the result. Run by the worker."""
    with db.new_session(read_only=True) as read_session:
        if not _is_check_due(get_last_check(read_session)):
            return
        report = verify(read_session)
    for finding in report.findings:
        log.error("Kontrollen av loggen: %s: %s", finding.place, finding.sentence)
    with db.new_transaction() as session:
        # Another worker may have checked at the same time.
        if db.try_lock(session, "nightly check") and _is_check_due(get_last_check(session)):
            save_report(session, report)


def _is_check_due(previous_check: AuditCheck | None) -> bool:
    if previous_check is None:
        return True
    now = clock.local_now()
    return clock.local_date(previous_check.checked_at) < now.date() and now.hour >= NIGHTLY_CHECK_HOUR
