"""Runs the secrecy query once for a transaction, and hands its result to the statements that ask (ADR 71).

A statement names the secret rows by a ``Placeholder`` among its parameters, which is replaced with JSON as the
statement is sent. The result is kept on the connection until the transaction ends or writes to a table that the query
reads. On SQLite that is enough, since a transaction sees no later commit. On PostgreSQL it does, so the snapshot is
compared after each such statement. If it has changed, the query runs again, and so does the statement if the result
differs. A check beforehand would miss a secret row that is committed between the two.
"""

import hashlib
import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import count
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy import Connection, Engine, event

MARKER = "/* secret rows */"
"""Stands in the SQL of a statement with a placeholder, so that the parameters of the others need not be searched."""
_KEY = "secret rows"
_serials = count()


class SecretRow(NamedTuple):
    id: int
    provision: str
    mark_table: str
    mark_id: int


class Query:
    """SQL that selects a kind and a ``SecretRow`` for every secret row of the ``kinds``."""

    def __init__(self, sql: str, kinds: frozenset[str]) -> None:
        self.sql = sql
        self.kinds = kinds
        self.words = frozenset(re.findall(r"\w+", sql))  # among them, every table that it reads
        self.name = f"secrecy_{hashlib.sha256(sql.encode()).hexdigest()[:16]}"


@dataclass(frozen=True, slots=True)
class Placeholder:
    """The parameter for the secret rows of a kind, or for their ids. No driver accepts it as it is."""

    kind: str
    only_ids: bool
    get_query: Callable[[str, str], Query]  # for a kind and a dialect


@dataclass(slots=True)
class Cache:
    """The secret rows by kind, as one transaction has read them since its last write that could change them."""

    serial: int = field(default_factory=lambda: next(_serials))
    rows: dict[str, list[SecretRow]] = field(default_factory=dict)
    words: set[str] = field(default_factory=set)
    snapshot: str | None = None


def install(engine: Engine) -> None:
    event.listen(engine, "begin", lambda connection: connection.info.pop(_KEY, None))
    event.listen(engine, "checkin", lambda _driver, record: record.info.pop(_KEY, None))
    event.listen(engine, "before_cursor_execute", _forget_at_write)
    event.listen(engine, "do_execute", _execute)


def get_cache(connection: Connection) -> Cache:
    """Return the connection's cache. Its rows are current only directly after a statement that has asked for them."""
    cache: Cache = connection.info.setdefault(_KEY, Cache())
    return cache


def _forget_at_write(connection: Connection, _cursor: Any, _sql: str, _values: Any, context: Any, _many: bool) -> None:  # noqa: FBT001
    cache = connection.info.get(_KEY)
    if cache is None:
        return
    statement = context.compiled.statement if context and context.compiled else None
    if isinstance(statement, sa.SelectBase | sa.SavepointClause | sa.ReleaseSavepointClause):
        return
    table = statement.table if isinstance(statement, sa.Insert | sa.Update) else None
    if isinstance(table, sa.Table) and table.name not in cache.words:
        return
    # All else counts: a DELETE may cascade, a savepoint may be rolled back, and plain SQL may do anything.
    del connection.info[_KEY]


def _execute(cursor: Any, sql: str, parameters: Any, context: Any) -> bool:
    """Execute a statement that asks about secrecy. False leaves any other to SQLAlchemy."""
    if MARKER not in sql:
        return False
    if context.is_crud:
        raise RuntimeError("a write cannot be run again, so it may not ask about secrecy: select the ids first")
    connection = context.root_connection
    cache = get_cache(connection)
    if cache.snapshot is None:
        cache.snapshot = _read_snapshot(connection)
    values = _fill_in(connection, parameters)
    while True:
        cursor.execute(sql, values)
        snapshot = _read_snapshot(connection)
        if snapshot == cache.snapshot:
            return True
        cache.snapshot = snapshot
        cache.rows.clear()
        sent_values = values
        values = _fill_in(connection, parameters)
        if values == sent_values:
            return True


def _read_snapshot(connection: Connection) -> str:
    """Return a text that changes whenever another connection's commit becomes visible."""
    if connection.dialect.name == "sqlite":
        return ""
    driver: Any = connection.connection.driver_connection
    return str(driver.execute("SELECT CAST(pg_current_snapshot() AS text)").fetchone()[0])


def _fill_in(connection: Connection, parameters: Any) -> Any:
    if isinstance(parameters, dict):
        return {name: _resolve(connection, value) for name, value in parameters.items()}
    return [_resolve(connection, value) for value in parameters]


def _resolve(connection: Connection, value: object) -> object:
    """Return the JSON for a placeholder, and any other parameter as it is."""
    if not isinstance(value, Placeholder):
        return value
    cache = get_cache(connection)
    if value.kind not in cache.rows:
        query = value.get_query(value.kind, connection.dialect.name)
        cache.rows |= _run(connection, query)
        cache.words |= query.words
    rows = cache.rows[value.kind]
    return json.dumps([row.id for row in rows] if value.only_ids else rows)


def _run(connection: Connection, query: Query) -> dict[str, list[SecretRow]]:
    """Run the query. PostgreSQL takes far longer to plan it than to run it, so each connection prepares it once."""
    driver: Any = connection.connection.driver_connection
    sql = query.sql
    if connection.dialect.name == "postgresql":
        if query.name not in connection.info:
            driver.execute(f"PREPARE {query.name} AS {sql}", ())  # with parameters, psycopg reads %% as %
            connection.info[query.name] = True
        sql = f"EXECUTE {query.name}"
    rows: dict[str, list[SecretRow]] = {kind: [] for kind in query.kinds}
    for kind, *columns in sorted(driver.execute(sql).fetchall()):  # sorted, so that equal results compare equal
        rows[kind].append(SecretRow(*columns))
    return rows
