"""Moving between SQLite and PostgreSQL: every row as it is stored, with proof that all is equal.

The rows go past the models, in the form in which SQLite keeps them; that is also the form in which
the log is sealed, so that its seals hold on the other side.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from sqlalchemy import Connection, Engine, Table, func, inspect, select, text

from app.kernel.audit import as_stored, digest, plain
from app.kernel.backup_database import BackupRefused
from app.kernel.db import Base, UTCDateTime

_AT_ONCE = 1000  # rows
_SIZE = 1 << 256  # of the sum of the rows' hashes
_FOREIGN_KEYS = """
SELECT conrelid::regclass::text AS of, quote_ident(conname) AS name,
       pg_get_constraintdef(oid) AS definition
FROM pg_constraint WHERE contype = 'f' AND connamespace = current_schema()::regnamespace
"""


@dataclass(frozen=True, slots=True)
class Print:
    """The fingerprint of a table: its rows, and a hash of them all that knows no order."""

    rows: int
    sha256: str


def move(source: Engine, target: Engine) -> dict[str, Print]:
    """Copy every row to an empty database that has the same schema; return what both hold.

    Raises:
        BackupRefused: when a table is not equal afterwards; the target is empty again then.
    """
    with source.connect().execution_options(**_reading(source)) as reading:
        _refuse_unknown(reading)
        with target.begin() as writing, _unguarded(writing):
            for table in Base.metadata.sorted_tables:
                _copy(reading, writing, table)
            _count_on(writing)
    # Asked anew: what somebody wrote meanwhile is missed in the copy, and must be told.
    before, after = prints(source), prints(target)
    if unequal := [name for name in before if before[name] != after[name]]:
        raise BackupRefused(
            f"Databaserna är inte lika: {', '.join(unequal)}. Stoppa webben och worker, så att "
            "ingen skriver medan flytten pågår, och försök igen."
        )
    return after


def prints(engine: Engine) -> dict[str, Print]:
    """Return the fingerprint of every table, the same for the same rows in both databases."""
    found = {}
    with engine.connect().execution_options(**_reading(engine)) as connection:
        for table in Base.metadata.sorted_tables:
            number, total = 0, 0
            for row in _stored(connection, table):
                number += 1
                total = (total + int.from_bytes(digest(list(row)))) % _SIZE
            found[table.name] = Print(number, f"{total:064x}")
    return found


def _reading(engine: Engine) -> dict[str, Any]:
    """Return what makes a connection see one moment, and keep nobody from writing."""
    if engine.dialect.name == "sqlite":
        return {"readonly": True}
    return {"isolation_level": "REPEATABLE READ"}


def _refuse_unknown(reading: Connection) -> None:
    known = {*Base.metadata.tables, "alembic_version"}
    if unknown := sorted(set(inspect(reading).get_table_names()) - known):
        raise BackupRefused(f"Programmet känner inte tabellerna {', '.join(unknown)}.")


def _stored(connection: Connection, table: Table) -> Iterator[tuple[Any, ...]]:
    """Give the rows of a table as SQLite keeps them, a little at a time."""
    asked = [as_stored(column, connection.dialect.name) for column in table.columns]
    statement = select(*asked).execution_options(yield_per=_AT_ONCE)
    for row in connection.execute(statement):
        yield tuple(plain(value) for value in row)


def _copy(reading: Connection, writing: Connection, table: Table) -> None:
    quote = writing.dialect.identifier_preparer
    columns = ", ".join(quote.format_column(column) for column in table.columns)
    into = f"{quote.format_table(table)} ({columns})"
    driver: Any = writing.connection.driver_connection
    if writing.dialect.name == "sqlite":
        places = ", ".join("?" for _ in table.columns)
        statement = f"INSERT INTO {into} VALUES ({places})"  # noqa: S608 -- names of the models
        driver.executemany(statement, _stored(reading, table))
        return
    moments = [isinstance(column.type, UTCDateTime) for column in table.columns]
    try:
        with driver.cursor() as cursor, cursor.copy(f"COPY {into} FROM STDIN") as copy:
            for row in _stored(reading, table):
                copy.write_row(
                    [
                        f"{value}+00" if is_moment and value is not None else value
                        for value, is_moment in zip(row, moments, strict=True)
                    ]
                )
    except writing.dialect.loaded_dbapi.Error as error:
        # SQLite takes what PostgreSQL refuses: the character NUL, a day that does not exist.
        said = " ".join(str(error).split())
        raise BackupRefused(f"PostgreSQL tar inte emot en rad i {table.name}: {said}") from error


@contextmanager
def _unguarded(connection: Connection) -> Iterator[None]:
    """Take rows in any order and as they are: triggers and foreign keys are asked afterwards."""
    if connection.dialect.name == "sqlite":
        connection.execute(text("PRAGMA defer_foreign_keys = ON"))
        triggers = connection.execute(
            text("SELECT name, sql FROM sqlite_master WHERE type = 'trigger'")
        ).all()
        for name, _ in triggers:
            connection.exec_driver_sql(f'DROP TRIGGER "{name}"')
        yield
        for _, statement in triggers:
            connection.exec_driver_sql(statement)
        return
    keys = connection.execute(text(_FOREIGN_KEYS)).all()
    tables = inspect(connection).get_table_names()
    quote = connection.dialect.identifier_preparer.quote
    for key in keys:
        connection.exec_driver_sql(f"ALTER TABLE {key.of} DROP CONSTRAINT {key.name}")
    for name in tables:
        connection.exec_driver_sql(f"ALTER TABLE {quote(name)} DISABLE TRIGGER USER")
    yield
    for name in tables:
        connection.exec_driver_sql(f"ALTER TABLE {quote(name)} ENABLE TRIGGER USER")
    for key in keys:
        added = f"ALTER TABLE {key.of} ADD CONSTRAINT {key.name} {key.definition}"
        connection.exec_driver_sql(added)


def _count_on(connection: Connection) -> None:
    """Let every series go on after the rows that came (PostgreSQL)."""
    if connection.dialect.name == "sqlite":
        return
    series = text("SELECT pg_get_serial_sequence(:table, :column)")
    for table in Base.metadata.sorted_tables:
        column = table.autoincrement_column
        if column is None:
            continue
        place = {"table": f'"{table.name}"', "column": column.name}
        sequence = connection.scalar(series, place)
        last = connection.scalar(select(func.max(column)))
        if sequence and last:
            going_on = text("SELECT setval(CAST(:sequence AS regclass), :last)")
            connection.execute(going_on, {"sequence": sequence, "last": last})
