"""Cache the expensive secrecy query's result on each connection, and pass it to statements as a parameter (ADR 71).

A statement that filters on secrecy has a ``Placeholder`` among its parameters. Just before the statement is sent, an
engine event replaces that with the secret rows as JSON. The rows are cached until the connection writes to a table that
the query reads.

Other connections write too. On SQLite a transaction sees no later commit, so the cache lasts for one transaction. On
PostgreSQL it lasts while the snapshot is the same, which is compared after each such statement. If the snapshot has
changed, the query runs again, and so does the statement if the rows differ. A check only beforehand would miss a secret
row that is committed between the check and the statement.
"""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import count
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy import Connection, Engine, event

MARKER = "/* secret rows */"
"""An SQL comment in every statement that has a placeholder, so that no other statement's parameters are searched."""
_KEY = "secret rows"
_serials = count()
# Includes the transaction's id once it has written, so that no later transaction reuses rows that may be rolled back.
_SELECT_SNAPSHOT = "SELECT concat(pg_current_snapshot(), ' ', pg_current_xact_id_if_assigned())"


class SecretRow(NamedTuple):
    id: int
    provision: str  # the legal provision that makes the row secret
    mark_table: str  # with ``mark_id``, the row that has the confidentiality mark
    mark_id: int


class Query:
    """SQL that selects (kind, *SecretRow) for every secret row of the ``kinds``. A kind is a type of row."""

    def __init__(self, sql: str, kinds: frozenset[str]) -> None:
        self.sql = sql
        self.kinds = kinds
        self.sql_words = frozenset(re.findall(r"\w+", sql))  # among them, every table that it reads


@dataclass(frozen=True, slots=True)
class Placeholder:
    """The parameter for the secret rows of a kind, or for their ids. No driver accepts it as it is."""

    kind: str
    only_ids: bool
    get_query: Callable[[str, str], Query]  # for a kind and a dialect


@dataclass(slots=True)
class Cache:
    """The secret rows by kind. The ``serial`` is new for each transaction, and after each write that concerns them."""

    serial: int = field(default_factory=lambda: next(_serials))
    rows: dict[str, list[SecretRow]] = field(default_factory=dict)
    sql_words: set[str] = field(default_factory=set)  # of the queries that have run, to recognise their tables
    snapshot: str = ""  # only on PostgreSQL
    is_checked: bool = False  # against the snapshot, in this transaction


def install(engine: Engine) -> None:
    event.listen(engine, "begin", _begin)
    event.listen(engine, "before_cursor_execute", _clear_on_write)
    event.listen(engine, "do_execute", _execute)


def get_cache(connection: Connection) -> Cache:
    """Return the connection's cache. Its rows are current only directly after a statement that has asked for them."""
    cache: Cache = connection.info.setdefault(_KEY, Cache())
    return cache


def _begin(connection: Connection) -> None:
    """Start a transaction with a new cache. On PostgreSQL it inherits the rows, to be checked against the snapshot."""
    earlier = connection.info.pop(_KEY, None)
    if earlier and earlier.snapshot:
        connection.info[_KEY] = Cache(rows=earlier.rows, sql_words=earlier.sql_words, snapshot=earlier.snapshot)


def _clear_on_write(connection: Connection, _cursor: Any, _sql: str, _values: Any, context: Any, _many: bool) -> None:  # noqa: FBT001
    cache = connection.info.get(_KEY)
    if cache is None:
        return
    statement = context.compiled.statement if context and context.compiled else None
    if isinstance(statement, sa.SelectBase | sa.SavepointClause | sa.ReleaseSavepointClause):
        return
    table = statement.table if isinstance(statement, sa.Insert | sa.Update) else None
    if isinstance(table, sa.Table) and table.name not in cache.sql_words:
        return
    # Anything else clears the cache: a DELETE may cascade, a savepoint may be rolled back, raw SQL may do anything.
    del connection.info[_KEY]


def _execute(cursor: Any, sql: str, parameters: Any, context: Any) -> bool:
    """Execute a statement that has placeholders, and return True. For any other, False lets SQLAlchemy execute it."""
    if MARKER not in sql:
        return False
    if context.is_crud:
        raise RuntimeError("a write cannot be run again, so it may not ask about secrecy: select the ids first")
    connection = context.root_connection
    if not get_cache(connection).is_checked:
        _clear_if_outdated(connection)
    values = _resolve_placeholders(connection, parameters)
    cursor.execute(sql, values)
    while _clear_if_outdated(connection):
        sent_values = values
        values = _resolve_placeholders(connection, parameters)
        if values == sent_values:
            break
        cursor.execute(sql, values)
    return True


def _clear_if_outdated(connection: Connection) -> bool:
    """Drop the rows and return True if a commit has become visible since the last call."""
    if connection.dialect.name == "sqlite":
        return False
    driver: Any = connection.connection.driver_connection
    (snapshot,) = driver.execute(_SELECT_SNAPSHOT).fetchone()
    cache = get_cache(connection)
    cache.is_checked = True
    if snapshot == cache.snapshot:
        return False
    cache.snapshot = snapshot
    cache.rows.clear()
    return True


def _resolve_placeholders(connection: Connection, parameters: Any) -> Any:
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
        cache.rows |= _run_query(connection, query)
        cache.sql_words |= query.sql_words
    rows = cache.rows[value.kind]
    return json.dumps([row.id for row in rows] if value.only_ids else rows)


def _run_query(connection: Connection, query: Query) -> dict[str, list[SecretRow]]:
    """Run the query. PostgreSQL takes far longer to plan it than to run it, so each connection prepares it once."""
    driver: Any = connection.connection.driver_connection
    options = {"prepare": True} if connection.dialect.name == "postgresql" else {}
    cursor = driver.execute(query.sql, (), **options)  # with parameters, psycopg reads %% as %
    rows: dict[str, list[SecretRow]] = {kind: [] for kind in query.kinds}
    for kind, *columns in sorted(cursor.fetchall()):  # sorted, so that equal results compare equal
        rows[kind].append(SecretRow(*columns))
    return rows
