"""Plain SQLAlchemy for SQLite and PostgreSQL: own BEGIN, UTC times, one way to commit.

SQLite lets one write at a time, so the second request reads what the first one wrote, and answers
with both texts. On PostgreSQL both read first, and the second finds at its commit that the row has
changed. Done again from the start, it answers as on SQLite.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from datetime import UTC, date, datetime
from enum import Enum, StrEnum
from functools import lru_cache, wraps
from pathlib import Path
from typing import Any, NamedTuple, ParamSpec, TypeVar, cast

import sqlalchemy as sa
from flask import Flask, current_app, g, has_request_context, request
from flask.typing import ResponseReturnValue
from sqlalchemy import (
    ColumnElement,
    Connection,
    Dialect,
    Engine,
    Result,
    Select,
    Table,
    event,
    select,
)
from sqlalchemy.engine import make_url
from sqlalchemy.exc import DBAPIError, IntegrityError, OperationalError
from sqlalchemy.orm import DeclarativeBase, InstrumentedAttribute, Session
from sqlalchemy.orm.exc import StaleDataError
from sqlalchemy.types import TypeDecorator

from app.kernel import storage
from app.kernel.errors import NotFound
from app.kernel.occasion import Occasion, address_of

P = ParamSpec("P")

Statement = Select[*tuple[Any, ...]] | sa.CompoundSelect[*tuple[Any, ...]]


class Question(NamedTuple):
    """A statement that is the same every time, with the values of this time."""

    statement: Statement
    values: dict[str, Any]

    def where(self, *conditions: ColumnElement[bool]) -> Question:
        """Return the question with conditions of this time only; the statement stays without."""
        if not conditions or not isinstance(self.statement, Select):
            return self
        return Question(self.statement.where(*conditions), self.values)


def prepared(build: Callable[P, Statement]) -> Callable[P, Question]:
    """Let a function that returns a statement put it together once.

    What is named in the call is sent as a value, and compared with columns in the statement: it can
    be neither reckoned with nor tested there. What is not named decides the statement's shape; each
    shape is kept.
    """

    @lru_cache(maxsize=128)
    def statement(names: tuple[str, ...], *shape: Any) -> Statement:
        values: dict[str, Any] = {name: sa.bindparam(name) for name in names}
        return build(*shape, **values)

    @wraps(build)
    def asked(*shape: P.args, **values: P.kwargs) -> Question:
        return Question(statement(tuple(values), *shape), values)

    return asked


def ask(current: Session | Connection, asked: Statement | Question) -> Result[*tuple[Any, ...]]:
    """Ask a question, or a statement that was put together for this time only."""
    if isinstance(asked, Question):
        return current.execute(asked.statement, asked.values)
    return current.execute(asked)


R = TypeVar("R")

PRAGMAS = (
    "journal_mode=WAL",
    "synchronous=FULL",  # what has been answered "saved" stands after a power cut
    "foreign_keys=ON",
    "busy_timeout=10000",
    "temp_store=MEMORY",
)
COMPILED = 500  # statements that stay compiled: enough for the busy pages, and little memory
_SECONDS = "5"  # that a database server may take before we start without knowing
SAFE_METHODS = {"GET", "HEAD", "OPTIONS"}


class UTCDateTime(TypeDecorator[datetime]):
    """A timezone-aware moment; SQLite would lose the offset, so it stores UTC and gives it back."""

    impl = sa.DateTime(timezone=True)
    cache_ok = True

    def process_bind_param(self, value: datetime | None, dialect: Dialect) -> datetime | None:
        """Refuse naive moments and store UTC."""
        if value is None:
            return None
        if value.tzinfo is None:
            raise ValueError("a moment without a time zone cannot be stored")
        value = value.astimezone(UTC)
        return value if dialect.name == "postgresql" else value.replace(tzinfo=None)

    def process_result_value(self, value: datetime | None, dialect: Dialect) -> datetime | None:  # noqa: ARG002
        """Give back UTC with its time zone."""
        if value is None:
            return None
        return value.replace(tzinfo=UTC) if value.tzinfo is None else value.astimezone(UTC)


class OccasionType(TypeDecorator[Occasion]):
    """Stores an occasion as its address."""

    impl = sa.String
    cache_ok = True

    def process_bind_param(self, value: date | None, dialect: Dialect) -> str | None:  # noqa: ARG002
        """Write the address."""
        return None if value is None else address_of(value)

    def process_result_value(self, value: str | None, dialect: Dialect) -> Occasion | None:  # noqa: ARG002
        """Read the address."""
        return None if value is None else Occasion.read(value)


# An enum is text with its value, known by a CHECK (``in_enum``) rather than by a database type.
_ENUM = sa.Enum(
    Enum, native_enum=False, length=40, values_callable=lambda kind: [str(v.value) for v in kind]
)


class Base(DeclarativeBase):
    """Base of every mapped class; constraints get names so that migrations can find them."""

    metadata = sa.MetaData(
        naming_convention={
            "ix": "ix_%(table_name)s_%(column_0_N_name)s",
            "uq": "uq_%(table_name)s_%(column_0_N_name)s",
            "ck": "ck_%(table_name)s_%(constraint_name)s",
            "fk": "fk_%(table_name)s_%(column_0_N_name)s_%(referred_table_name)s",
            "pk": "pk_%(table_name)s",
        }
    )
    type_annotation_map = {  # noqa: RUF012 -- SQLAlchemy reads it from the class
        datetime: UTCDateTime(),
        str: sa.Text(),
        dict[str, Any]: sa.JSON(),
        list[Any]: sa.JSON(),
        Enum: _ENUM,
    }


def table_of(model: type[Base]) -> Table:
    """Return the table of a model."""
    return cast("Table", model.__table__)


def make_engine(url: str) -> Engine:
    """Return an engine with the project's own BEGIN and PRAGMAs on SQLite."""
    sqlite = make_url(url).get_backend_name() == "sqlite"
    engine = sa.create_engine(
        url, pool_pre_ping=not sqlite, hide_parameters=True, query_cache_size=COMPILED
    )
    event.listen(engine, "handle_error", _keep_rows_out_of_errors)
    if sqlite:
        event.listen(engine, "connect", _prepare_sqlite)
        event.listen(engine, "begin", _begin_sqlite)
    else:
        # Before the first query.
        event.listen(engine, "connect", _refuse_other_letters, insert=True)
    return engine


def _refuse_other_letters(dbapi: Any, _record: object) -> None:
    """Refuse a database whose encoding lacks signs that Swedish minutes are written with."""
    try:
        "–”".encode(dbapi.info.encoding)
    except UnicodeEncodeError:
        import psycopg  # noqa: PLC0415 -- SQLite does without it

        encoding = dbapi.info.parameter_status("server_encoding")
        raise psycopg.OperationalError(f"server_encoding={encoding}") from None


def _keep_rows_out_of_errors(context: sa.ExceptionContext) -> None:
    """Keep what people have written out of logs: PostgreSQL tells the whole row in its DETAIL."""
    for error in filter(None, (context.original_exception, context.sqlalchemy_exception)):
        error.args = tuple(
            one.partition("\nDETAIL:")[0] if isinstance(one, str) else one for one in error.args
        )


def _prepare_sqlite(dbapi: Any, _record: object) -> None:
    # The driver's own transaction handling hides foreign keys and leaks savepoints.
    dbapi.isolation_level = None
    file = Path(dbapi.execute("PRAGMA database_list").fetchone()[2])
    if file.is_file() and not file.stat().st_size:
        storage.close_to_others(file)  # the journals beside it take after it
    for pragma in PRAGMAS:
        dbapi.execute(f"PRAGMA {pragma}").fetchall()


def _begin_sqlite(connection: Any) -> None:
    read_only = connection.get_execution_options().get("readonly")
    connection.exec_driver_sql("BEGIN" if read_only else "BEGIN IMMEDIATE")


def init_app(app: Flask, url: str) -> None:
    """Give the application its engine and close the request's session when it ends."""
    app.extensions["engine"] = make_engine(url)
    app.extensions["reading_engine"] = app.extensions["engine"].execution_options(readonly=True)
    app.teardown_appcontext(lambda _error: forget_session())


def forget_session() -> None:
    """Close the request's session; who asks for it next gets a new one."""
    opened = g.pop("db_session", None)
    if opened is not None:
        opened.close()


def engine() -> Engine:
    """Return the current application's engine."""
    return cast("Engine", current_app.extensions["engine"])


def sqlite_file(database: Engine | str) -> Path | None:
    """Return where a SQLite database lies, by its engine or address; None for another kind."""
    url = make_url(database) if isinstance(database, str) else database.url
    return Path(url.database) if url.get_backend_name() == "sqlite" and url.database else None


def missing_file(database: Engine | str) -> Path | None:
    """Return SQLite's file when it is not there: merely connecting would make an empty one."""
    file = sqlite_file(database)
    return file if file and not file.exists() else None


@contextmanager
def engine_at_start(address: str) -> Iterator[Engine]:
    """Read with little patience, by connections that no process made later inherits."""
    url = make_url(address)
    if url.get_backend_name() == "postgresql":
        url = url.set(query={"connect_timeout": _SECONDS, **url.query})
    made = make_engine(url.render_as_string(hide_password=False))
    try:
        yield made.execution_options(readonly=True)
    finally:
        made.dispose()


def forget_earlier_versions() -> None:
    """Empty SQLite's write-ahead file, which holds rows as they were. Commit first."""
    if sqlite_file(engine()):
        with closing(engine().raw_connection()) as connection:
            connection.cursor().execute("PRAGMA wal_checkpoint(TRUNCATE)")


def new_session(*, read_only: bool = False) -> Session:
    """Return a session of its own, for workers and for short writes beside a request's."""
    name = "reading_engine" if read_only else "engine"
    bound = current_app.extensions[name]
    return Session(bound, expire_on_commit=False, info={"remembered": {}} if read_only else None)


def remembered(current: Session, name: str, ask: Callable[[], R]) -> R:
    """Return what ``ask`` answers, asked once in a session that only reads.

    A session that may write asks every time, since it may itself have changed the answer.
    """
    kept = current.info.get("remembered")
    if kept is None:
        return ask()
    if name not in kept:
        kept[name] = ask()
    return cast("R", kept[name])


def session() -> Session:
    """Return the request's session; reads take no write lock, and closing rolls back."""
    if "db_session" not in g:
        g.db_session = new_session(read_only=_reading())
    return cast("Session", g.db_session)


def _reading() -> bool:
    return has_request_context() and request.method in SAFE_METHODS


@contextmanager
def transaction() -> Iterator[Session]:
    """Commit what the block did in the request's session.

    Raises:
        RuntimeError: inside GET, HEAD or OPTIONS, which never write.
    """
    if _reading():
        raise RuntimeError("a safe request never writes")
    with committing(session()) as current:
        yield current


@contextmanager
def own_transaction() -> Iterator[Session]:
    """Commit what the block did in a session of its own: a worker's, or beside a request's."""
    with new_session() as current, committing(current):
        yield current


@contextmanager
def committing(current: Session) -> Iterator[Session]:
    """Commit the session at the end of the block, or roll everything back."""
    try:
        yield current
        current.commit()
    except BaseException:
        current.rollback()
        for action in current.info.pop("after_rollback", []):
            action()
        raise
    current.info.pop("after_rollback", None)


def rows(current: Session, asked: Statement | Question) -> Result[*tuple[Any, ...]]:
    """Ask; a prepared question that comes here is for columns, never for entities.

    Where nothing waits to be written they need nothing of the session, which takes its time.
    """
    alone = isinstance(asked, Question) and "remembered" in current.info
    return ask(current.connection() if alone else current, asked)


def read(current: Session, kind: type[R], asked: Statement | Question) -> list[R]:
    """Return the rows as things of a kind, whose fields are called as the statement's columns."""
    found = rows(current, asked)
    columns = tuple(found.keys())
    if columns == getattr(kind, "__match_args__", None):  # in the same order: no need of the names
        return [kind(*row) for row in found]
    return [kind(**dict(zip(columns, row, strict=True))) for row in found]


def read_one(current: Session, kind: type[R], asked: Statement | Question) -> R | None:
    """Return the first row in the same way, or None when there is none."""
    first = asked.limit(1) if isinstance(asked, Select) else asked
    return next(iter(read(current, kind, first)), None)


def required(found: R | None) -> R:
    """Return what a query found; raises NotFound when it found nothing."""
    if found is None:
        raise NotFound
    return found


def part(kind: type[R], row: Any, **rest: Any) -> R:
    """Return those columns of a row that a kind has, as a thing of it; ``rest`` fills it up."""
    fields = [name for name in getattr(kind, "__match_args__", ()) if name not in rest]
    return kind(**{name: getattr(row, name) for name in fields if hasattr(row, name)}, **rest)


def years(current: Session, moment: InstrumentedAttribute[Any]) -> tuple[int, ...]:
    """Return the years from the newest day in a column to the oldest."""
    first, last = ask(current, _ends(moment)).one()
    return tuple(range(last.year, first.year - 1, -1)) if first else ()


@prepared
def _ends(moment: InstrumentedAttribute[Any]) -> Statement:
    # Asked for together, SQLite would go through all of them instead of looking at the ends.
    return select(*(select(end(moment)).scalar_subquery() for end in (sa.func.min, sa.func.max)))


def after_rollback(current: Session, action: Callable[[], None]) -> None:
    """Run ``action`` if the transaction is rolled back: what must be kept though the rest failed.

    The action opens a session of its own; nothing is locked any longer when it runs.
    """
    current.info.setdefault("after_rollback", []).append(action)


def in_enum(column: str, values: type[StrEnum]) -> sa.CheckConstraint:
    """Return a CHECK that the column holds one of the enum's values."""
    allowed = ", ".join(f"'{value}'" for value in values)
    return sa.CheckConstraint(f"{column} IN ({allowed})", name=f"{column}_known")


TRIES = 3
_LOST = {"40001", "40P01"}  # PostgreSQL: serialization failure, deadlock


class PatientFlask(Flask):
    """Does a request again when another one came between."""

    def dispatch_request(self) -> ResponseReturnValue:
        """Answer the request; its transaction was rolled back whole when it is tried again."""
        for _ in range(TRIES - 1):
            try:
                return super().dispatch_request()
            except (StaleDataError, IntegrityError, OperationalError) as error:
                if not _lost_a_race(error):
                    raise
            forget_session()
            for file in request.files.values():
                file.seek(0)
        return super().dispatch_request()


def _lost_a_race(error: StaleDataError | DBAPIError) -> bool:
    if isinstance(error, OperationalError):
        return getattr(error.orig, "sqlstate", None) in _LOST
    return True
