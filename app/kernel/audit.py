"""What can be verified afterwards: a chain of seals, and what capabilities find wrong (O4).

A seal covers the rows of one table that came after its last seal: a SHA-256 of every row, and one
of them all together with the seal before. The worker makes them, a few minutes after the rows,
so that no writer waits for another; ADR 30 tells what that does and does not hold.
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

from sqlalchemy import JSON, Table, Text, func, select, text, type_coerce
from sqlalchemy import cast as in_sql
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Mapped, Session, defer, mapped_column
from sqlalchemy.sql.elements import ColumnElement

from app.kernel import clock, db
from app.kernel.append_only import SEALED, append_only
from app.kernel.db import Base
from app.kernel.hiding import LetterText
from app.kernel.hooks import Hook
from app.kernel.words import counted, moment_words


@dataclass(frozen=True, slots=True)
class Finding:
    """Something that is not as it was left: where, and in Swedish what is wrong."""

    place: str  # "minutes_version 3"
    sentence: str


@dataclass(frozen=True, slots=True)
class Verified:
    """What one subscriber looked at: "12 underskrifter", and what was wrong."""

    what: str
    findings: tuple[Finding, ...] = ()


verifications: Hook[[Session], Iterable[Verified]] = Hook("audit.verifications")
"""Called by ``flask audit verify``; subscribers only read."""


EVERY = timedelta(minutes=5)
MOST = 20_000  # rows in one seal, 40 bytes each
_ROW = struct.Struct(">q32s")


class AuditSeal(Base):
    """One link of the chain: which rows of which table it covers, and what they hashed to."""

    __tablename__ = "audit_seal"

    id: Mapped[int] = mapped_column(primary_key=True)
    covers: Mapped[str]  # the name of the table
    columns: Mapped[list[Any]]  # those that stand, in the order in which they are hashed
    first_id: Mapped[int]
    last_id: Mapped[int]
    count: Mapped[int]
    row_hashes: Mapped[bytes]  # (id, SHA-256) of each row, 40 bytes
    sealed_at: Mapped[datetime]
    previous_sha256: Mapped[str] = mapped_column(unique=True)  # two can never follow the same one
    sha256: Mapped[str]


append_only(AuditSeal, sealed=False)


@dataclass(frozen=True, slots=True)
class Head:
    """The newest seal: worth keeping where the one who owns the database cannot reach it."""

    number: int
    sha256: str
    sealed_at: datetime


def head(session: Session) -> Head | None:
    """Return the newest seal, or None before the first."""
    newest = select(AuditSeal.id.label("number"), AuditSeal.sha256, AuditSeal.sealed_at)
    return db.read_one(session, Head, newest.order_by(AuditSeal.id.desc()))


def seals(session: Session) -> list[AuditSeal]:
    """Return the whole chain, the oldest first; the hashes of the rows are read when needed."""
    statement = select(AuditSeal).order_by(AuditSeal.id).options(defer(AuditSeal.row_hashes))
    return list(session.scalars(statement))


def seal_now_and_then(session: Session) -> None:
    """Seal what has come since last time, when it is some minutes ago (the worker)."""
    newest = head(session)
    if newest is None or clock.now() - newest.sealed_at >= EVERY:
        seal(session)


def seal(session: Session) -> int:
    """Seal every row that is not sealed yet; return how many, or 0 when somebody is writing.

    Nothing that is written at this moment may get an earlier id afterwards: SQLite has one writer
    at a time, and on PostgreSQL the tables are locked against writers for as long as this takes.
    """
    sealed = 0
    if _nobody_writes(session):
        for name in sorted(SEALED):
            while count := _seal_table(session, name):
                sealed += count
    return sealed


def _nobody_writes(session: Session) -> bool:
    """Keep writers out until the commit, without waiting for those who are at it (PostgreSQL)."""
    if session.get_bind().dialect.name != "postgresql":
        return True
    names = ", ".join(sorted(SEALED))
    try:
        with session.begin_nested():
            session.execute(text("LOCK TABLE audit_seal IN EXCLUSIVE MODE NOWAIT"))
            session.execute(text(f"LOCK TABLE {names} IN SHARE MODE NOWAIT"))
    except OperationalError:
        return False
    return True


def _seal_table(session: Session, name: str) -> int:
    table, columns = SEALED[name]
    rows = list(hashed_rows(session, table, columns, after=last_sealed(session, name), most=MOST))
    if not rows:
        return 0
    before = head(session)
    made = AuditSeal(
        covers=name,
        columns=list(columns),
        first_id=rows[0][0],
        last_id=rows[-1][0],
        count=len(rows),
        row_hashes=b"".join(_ROW.pack(*row) for row in rows),
        sealed_at=clock.now(),
        previous_sha256=before.sha256 if before else "",
    )
    made.sha256 = seal_hash(made)
    session.add(made)
    session.flush()
    return len(rows)


def last_sealed(session: Session, name: str) -> int:
    """Return the id of the last sealed row of a table, or 0."""
    newest = select(func.max(AuditSeal.last_id)).where(AuditSeal.covers == name)
    return session.scalar(newest) or 0


def unsealed(session: Session) -> int:
    """Return how many rows no seal covers yet."""
    found = 0
    for name, (table, _) in sorted(SEALED.items()):
        rows = select(func.count()).select_from(table)
        found += session.scalar(rows.where(table.c.id > last_sealed(session, name))) or 0
    return found


def row_hashes(made: AuditSeal) -> dict[int, bytes]:
    """Return {id: SHA-256} of the rows of a seal; a broken list gives what can be read of it."""
    whole = len(made.row_hashes) // _ROW.size * _ROW.size
    return dict(_ROW.iter_unpack(made.row_hashes[:whole]))


def seal_hash(made: AuditSeal) -> str:
    """Return the SHA-256 in hex that a seal with these values has."""
    said = [
        made.previous_sha256,
        made.covers,
        list(made.columns),
        made.first_id,
        made.last_id,
        made.count,
        plain(made.sealed_at),
        hashlib.sha256(made.row_hashes).hexdigest(),
    ]
    return digest(said).hex()


def hashed_rows(
    session: Session,
    table: Table,
    columns: Sequence[str],
    *,
    after: int = 0,
    most: int | None = None,
) -> Iterator[tuple[int, bytes]]:
    """Give (id, SHA-256) of the rows after an id, in order; the same on both databases."""
    dialect = session.get_bind().dialect.name
    asked = [as_stored(table.c[name], dialect) for name in columns]
    statement = (
        select(table.c.id, *asked).where(table.c.id > after).order_by(table.c.id).limit(most)
    )
    for row_id, *values in session.connection().execute(statement):
        yield row_id, digest([plain(value) for value in values])


def as_stored(asked: ColumnElement[Any], dialect: str) -> ColumnElement[Any]:
    """Ask for what lies there, so that no value that the program refuses stops the check."""
    if isinstance(asked.type, JSON):
        return in_sql(asked, Text)
    kind = asked.type
    if dialect == "sqlite" or getattr(kind, "enums", None) or isinstance(kind, LetterText):
        return type_coerce(asked, Text)
    return asked


def plain(value: Any) -> Any:
    """Return a value as SQLite keeps it, so that both databases give the same hash."""
    if isinstance(value, bool):
        return int(value)
    if isinstance(value, datetime):
        return value.astimezone(UTC).strftime("%Y-%m-%d %H:%M:%S.%f")
    if isinstance(value, time):
        return value.strftime("%H:%M:%S.%f")
    return value.isoformat() if isinstance(value, date) else value


def digest(said: list[Any]) -> bytes:
    """Return the SHA-256 of plain values."""
    written = json.dumps(said, ensure_ascii=False, separators=(",", ":"), default=repr)
    return hashlib.sha256(written.encode("utf-8", "surrogatepass")).digest()


log = logging.getLogger(__name__)

NIGHT = 2  # the hour in Sweden from which the check of the day is made
SHOWN = 20  # rows of one table that are named one by one


class AuditCheck(Base):
    """One verification: when, what was looked at, what was wrong, and the newest seal then."""

    __tablename__ = "audit_check"

    id: Mapped[int] = mapped_column(primary_key=True)
    checked_at: Mapped[datetime] = mapped_column(index=True)
    milliseconds: Mapped[int]
    looked: Mapped[list[Any]]  # ["2 340 rader i loggen", …]
    findings: Mapped[list[Any]]  # [[place, sentence], …]
    seal_number: Mapped[int | None]
    seal_sha256: Mapped[str]


append_only(AuditCheck)


@dataclass(frozen=True, slots=True)
class AuditReport:
    """What a verification looked at and found, and the newest seal."""

    looked: tuple[str, ...]
    findings: tuple[Finding, ...]
    head: Head | None
    milliseconds: int


def verify(session: Session) -> AuditReport:
    """Verify the log and everything that capabilities subscribe; writes nothing."""
    begun = monotonic()
    found = [*verify_chain(session), *_verified_by_others(session)]
    return AuditReport(
        looked=tuple(one.what for one in found),
        findings=tuple(finding for one in found for finding in one.findings),
        head=head(session),
        milliseconds=round((monotonic() - begun) * 1000),
    )


def _verified_by_others(session: Session) -> Iterator[Verified]:
    """Ask every subscriber; one that cannot even read what it is to verify has found something."""
    for subscriber in verifications:
        try:
            with session.begin_nested():
                found = list(subscriber(session))
        except Exception as error:  # what was tampered with may raise anything
            place = subscriber.__module__.removeprefix("app.")
            log.warning("%s gick inte att kontrollera.", place, exc_info=error)
            sentence = f"Uppgifterna går inte att läsa: {type(error).__name__}."
            found = [Verified("en kontroll som inte gick att göra", (Finding(place, sentence),))]
        yield from found


def verify_chain(session: Session) -> list[Verified]:
    """Recompute every seal and every sealed row."""
    chain = seals(session)
    links = Verified(f"{len(chain)} förseglingar", tuple(_broken_links(chain)))
    sealed: dict[str, list[AuditSeal]] = {}
    for made in sorted(chain, key=lambda made: made.covers):
        sealed.setdefault(made.covers, []).append(made)
    tables = counted(len(sealed), "1 tabell", "tabeller")
    count = sum(made.count for made in chain)
    findings = [
        found for name, own in sealed.items() for found in _verify_table(session, name, own)
    ]
    return [
        links,
        Verified(f"{count} förseglade rader i {tables}", tuple(findings)),
        Verified(f"{unsealed(session)} rader som ännu inte är förseglade"),
    ]


def _broken_links(chain: Iterable[AuditSeal]) -> Iterator[Finding]:
    previous = ""
    for made in chain:
        place = f"audit_seal {made.id}"
        if made.sha256 != seal_hash(made):
            yield Finding(place, "Förseglingen är ändrad: den stämmer inte med sin kontrollsumma.")
        if made.previous_sha256 != previous:
            yield Finding(
                place, "Kedjan är bruten: förseglingen före den här är borttagen eller ändrad."
            )
        previous = made.sha256


def _verify_table(session: Session, name: str, chain: list[AuditSeal]) -> list[Finding]:
    if name not in SEALED:
        return [Finding(name, "Tabellen är förseglad men finns inte längre.")]
    findings = list(_changed_rows(session, SEALED[name][0], chain))
    more = len(findings) - SHOWN
    if more > 0:
        rest = Finding(name, f"Ytterligare {more} rader i tabellen är ändrade.")
        findings = [*findings[:SHOWN], rest]
    return findings


def _changed_rows(session: Session, table: Table, chain: list[AuditSeal]) -> Iterator[Finding]:
    """Name every row that is changed, taken away or put in among the sealed ones."""
    last = 0
    # A table may have got or lost a column between two seals.
    for columns, alike in groupby(chain, key=lambda made: made.columns):
        part = list(alike)
        sealed = {row: (digest, made) for made in part for row, digest in row_hashes(made).items()}
        present = hashed_rows(session, table, columns, after=last)
        last = max(last, *(made.last_id for made in part))
        for row_id, digest in present:
            if row_id > last:
                break
            wanted = sealed.pop(row_id, None)
            if wanted is None:
                yield _finding(table, row_id, "är inlagd bland rader som redan var förseglade.")
            elif wanted[0] != digest:
                yield _finding(table, row_id, f"är ändrad sedan den förseglades {_day(wanted[1])}.")
        for row_id, (_, made) in sealed.items():
            yield _finding(table, row_id, f"är borttagen sedan den förseglades {_day(made)}.")


def _finding(table: Table, row_id: int, what: str) -> Finding:
    return Finding(f"{table.name} {row_id}", f"Raden {what}")


def _day(made: AuditSeal) -> str:
    return moment_words(made.sealed_at)


def keep(session: Session, report: AuditReport) -> AuditCheck:
    """Keep the result of a verification, for the page and for the task of the office."""
    made = AuditCheck(
        checked_at=clock.now(),
        milliseconds=report.milliseconds,
        looked=list(report.looked),
        findings=[[finding.place, finding.sentence] for finding in report.findings],
        seal_number=report.head.number if report.head else None,
        seal_sha256=report.head.sha256 if report.head else "",
    )
    session.add(made)
    session.flush()
    return made


def last_check(session: Session) -> AuditCheck | None:
    """Return the newest kept verification, or None before the first."""
    return session.scalar(select(AuditCheck).order_by(AuditCheck.id.desc()).limit(1))


def check_at_night() -> None:
    """Verify everything once a night and keep the result (the worker)."""
    with db.new_session(read_only=True) as reading:
        if not _due(last_check(reading)):
            return
        report = verify(reading)
    for finding in report.findings:
        log.error("Kontrollen av loggen: %s: %s", finding.place, finding.sentence)
    with db.own_transaction() as session:
        keep(session, report)


def _due(last: AuditCheck | None) -> bool:
    if last is None:
        return True
    now = clock.local()
    return clock.day_of(last.checked_at) < now.date() and now.hour >= NIGHT
