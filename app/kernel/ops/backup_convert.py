"""Copy all rows between SQLite and PostgreSQL, and verify that the databases are then equal.

Rows bypass the models and are copied in the form SQLite stores them. The audit chain hashes the
same form, so its seals remain valid in the new database.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from sqlalchemy import Connection, Engine, Table, func, inspect, select, text

from app.kernel.database.audit_chain import hash_values, normalize_value, raw_column
from app.kernel.database.db import Base, UTCDateTime
from app.kernel.ops.backup_database import BackupError

_BATCH_SIZE = 1000  # rows
_HASH_MODULUS = 1 << 256  # for the sum of the row hashes
_FOREIGN_KEYS = """
SELECT conrelid::regclass::text AS of, quote_ident(conname) AS name,
       pg_get_constraintdef(oid) AS definition
FROM pg_constraint WHERE contype = 'f' AND connamespace = current_schema()::regnamespace
"""


@dataclass(frozen=True, slots=True)
class Fingerprint:
    """A table's row count and an order-independent hash of its rows."""

    rows: int
    sha256: str


def copy_rows(source: Engine, target: Engine) -> dict[str, Fingerprint]:
    """Copy every row into an empty database with the same schema, and return the fingerprints.

    Raises:
        BackupError: if a table differs afterwards. The caller must then empty the target.
    """
    with source.connect().execution_options(**_snapshot_options(source)) as reader:
        _reject_unknown_tables(reader)
        with target.begin() as writer, _constraints_suspended(writer):
            for table in Base.metadata.sorted_tables:
                _copy_table(reader, writer, table)
            _reset_sequences(writer)
    # Read the source again, to detect writes made during the copy.
    before, after = fingerprint_tables(source), fingerprint_tables(target)
    if unequal := [name for name in before if before[name] != after[name]]:
        raise BackupError(
            f"Databaserna är inte lika: {', '.join(unequal)}. Stoppa webben och worker, så att "
            "ingen skriver medan flytten pågår, och försök igen."
        )
    return after


def fingerprint_tables(engine: Engine) -> dict[str, Fingerprint]:
    """Return every table's fingerprint. Equal rows give equal fingerprints in both databases."""
    fingerprints = {}
    with engine.connect().execution_options(**_snapshot_options(engine)) as connection:
        for table in Base.metadata.sorted_tables:
            count, total = 0, 0
            for row in _read_raw_rows(connection, table):
                count += 1
                total = (total + int.from_bytes(hash_values(list(row)))) % _HASH_MODULUS
            fingerprints[table.name] = Fingerprint(count, f"{total:064x}")
    return fingerprints


def _snapshot_options(engine: Engine) -> dict[str, Any]:
    """Return execution options for a consistent read that does not block writers."""
    if engine.dialect.name == "sqlite":
        return {"readonly": True}
    return {"isolation_level": "REPEATABLE READ"}


def _reject_unknown_tables(connection: Connection) -> None:
    known_tables = {*Base.metadata.tables, "alembic_version"}
    if unknown := sorted(set(inspect(connection).get_table_names()) - known_tables):
        raise BackupError(f"Programmet känner inte tabellerna {', '.join(unknown)}.")


def _read_raw_rows(connection: Connection, table: Table) -> Iterator[tuple[Any, ...]]:
    """Stream a table's rows in the form SQLite stores them."""
    columns = [raw_column(column, connection.dialect.name) for column in table.columns]
    statement = select(*columns).execution_options(yield_per=_BATCH_SIZE)
    for row in connection.execute(statement):
        yield tuple(normalize_value(value) for value in row)


def _copy_table(reader: Connection, writer: Connection, table: Table) -> None:
    """Copy one table's raw rows from the reader's database to the writer's."""
    quote = writer.dialect.identifier_preparer
    columns = ", ".join(quote.format_column(column) for column in table.columns)
    target = f"{quote.format_table(table)} ({columns})"
    driver: Any = writer.connection.driver_connection
    if writer.dialect.name == "sqlite":
        placeholders = ", ".join("?" for _ in table.columns)
        statement = f"INSERT INTO {target} VALUES ({placeholders})"  # noqa: S608 -- names of the models
        driver.executemany(statement, _read_raw_rows(reader, table))
        return
    datetime_flags = [isinstance(column.type, UTCDateTime) for column in table.columns]
    try:
        with driver.cursor() as cursor, cursor.copy(f"COPY {target} FROM STDIN") as copy:
            for row in _read_raw_rows(reader, table):
                copy.write_row(
                    [
                        f"{value}+00" if is_datetime and value is not None else value
                        for value, is_datetime in zip(row, datetime_flags, strict=True)
                    ]
                )
    except writer.dialect.loaded_dbapi.Error as error:
        # SQLite accepts values that PostgreSQL rejects, such as NUL characters and invalid dates.
        message = " ".join(str(error).split())
        raise BackupError(f"PostgreSQL tar inte emot en rad i {table.name}: {message}") from error


@contextmanager
def _constraints_suspended(connection: Connection) -> Iterator[None]:
    """Disable triggers and defer foreign keys, so that rows load unchanged and in any order."""
    if connection.dialect.name == "sqlite":
        connection.execute(text("PRAGMA defer_foreign_keys = ON"))
        triggers = connection.execute(text("SELECT name, sql FROM sqlite_master WHERE type = 'trigger'")).all()
        for name, _ in triggers:
            connection.exec_driver_sql(f'DROP TRIGGER "{name}"')
        yield
        for _, statement in triggers:
            connection.exec_driver_sql(statement)
        return
    foreign_keys = connection.execute(text(_FOREIGN_KEYS)).all()
    tables = inspect(connection).get_table_names()
    quote = connection.dialect.identifier_preparer.quote
    for key in foreign_keys:
        connection.exec_driver_sql(f"ALTER TABLE {key.of} DROP CONSTRAINT {key.name}")
    for name in tables:
        connection.exec_driver_sql(f"ALTER TABLE {quote(name)} DISABLE TRIGGER USER")
    yield
    for name in tables:
        connection.exec_driver_sql(f"ALTER TABLE {quote(name)} ENABLE TRIGGER USER")
    for key in foreign_keys:
        add_constraint = f"ALTER TABLE {key.of} ADD CONSTRAINT {key.name} {key.definition}"
        connection.exec_driver_sql(add_constraint)


def _reset_sequences(connection: Connection) -> None:
    """Advance each PostgreSQL sequence past the copied rows."""
    if connection.dialect.name == "sqlite":
        return
    find_sequence = text("SELECT pg_get_serial_sequence(:table, :column)")
    for table in Base.metadata.sorted_tables:
        column = table.autoincrement_column
        if column is None:
            continue
        parameters = {"table": f'"{table.name}"', "column": column.name}
        sequence = connection.scalar(find_sequence, parameters)
        last = connection.scalar(select(func.max(column)))
        if sequence and last:
            set_sequence = text("SELECT setval(CAST(:sequence AS regclass), :last)")
            connection.execute(set_sequence, {"sequence": sequence, "last": last})
