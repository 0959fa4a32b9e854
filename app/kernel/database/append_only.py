"""Database triggers that forbid changing or deleting rows. They are off only during migrations.

Each migration lists in ``TRIGGERS`` the statements for the triggers and functions it adds or
changes, and ``DROP TRIGGER name`` or ``DROP FUNCTION name`` for those it removes. A revision's
triggers are defined by the migrations up to it, not by the current models.
"""

import re
from collections.abc import Iterable, Mapping, Sequence

from sqlalchemy import DDL, JSON, Connection, Executable, MetaData, Table, create_mock_engine, event, text

from app.kernel.database.db import Base, get_table

DRIVERS = {"sqlite": "sqlite", "postgresql": "postgresql+psycopg"}
_CALL_REFUSE_FUNCTION = "EXECUTE FUNCTION klubba_refuse()"
_REFUSE_FUNCTION = """
CREATE OR REPLACE FUNCTION klubba_refuse() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE EXCEPTION 'append-only: %', TG_TABLE_NAME USING ERRCODE = 'restrict_violation'; END $$
"""


TRIGGER_NAMES: dict[str, set[str]] = {"sqlite": set(), "postgresql": set()}
"""The names of the triggers that the models declare, by dialect."""

SEALED_TABLES: dict[str, tuple[Table, tuple[str, ...]]] = {}
"""The tables that ``audit_chain`` seals, by name, each with its immutable columns."""


ERASABLE_COLUMNS: dict[str, Mapping[str, str | None]] = {}
"""By table, the immutable columns that an erasure may overwrite, each with its blank."""

REDACTED = None
"""In place of a blank: the column keeps other facts too, so its new value is not fixed."""


ERASABLE_ONCE_SET: dict[str, set[str]] = {}
"""By table, the unsealed columns that are frozen at some point, and that an erasure may still change."""


def list_fixed_blanks(table_name: str) -> dict[str, str]:
    """Return the table's sealed columns that an erasure can only blank whole, each with its blank."""
    return {name: blank for name, blank in ERASABLE_COLUMNS.get(table_name, {}).items() if blank is not REDACTED}


def append_only(
    model: type[Base],
    *,
    mutable: Iterable[str] = (),
    sealed: bool = True,
    erasable: Mapping[str, str | None] | None = None,
) -> None:
    """Forbid deleting a model's rows, and updating any column that is not ``mutable``.

    The immutable columns are also sealed, so that a change that bypasses the triggers is detected
    (ADR 30). That requires an increasing ``id``. ``sealed`` is False for the seals themselves.

    An ``erasable`` column may change in a row that an erasure names, and only to its blank, which
    is given as the database stores it (ADR 58).
    """
    table, mutable_columns = get_table(model), set(mutable)
    frozen = [column.name for column in table.columns if column.name not in mutable_columns]
    if sealed:
        if "id" not in frozen:
            raise TypeError(f"{table.name} cannot be sealed without an id")
        SEALED_TABLES[table.name] = (table, tuple(frozen))
    message = f"append-only: {table.name}"
    if erasable:
        ERASABLE_COLUMNS[table.name] = erasable
        frozen = [name for name in frozen if name not in erasable]
        update = f"UPDATE OF {', '.join(erasable)}"
        condition = _erasure_condition(table, erasable)
        reject_unless(model, "only_erased", condition, operation=update, message=message)
    for dialect in DRIVERS:
        _add_rejecting_trigger(table, dialect, "no_delete", "DELETE", message=message)
        _add_rejecting_trigger(table, dialect, "no_update", f"UPDATE OF {', '.join(frozen)}", message=message)
    _register_ddl(table, "postgresql", f"{_trigger_header(table, 'no_truncate', 'TRUNCATE')} {_CALL_REFUSE_FUNCTION}")


def _erasure_condition(table: Table, blanks: Mapping[str, str | None]) -> str:
    """Build the SQL condition that an erasure names the row and only writes blanks."""
    conditions = [_is_named_by_erasure(table)]
    conditions += [
        f"CAST(NEW.{name} AS TEXT) IN (CAST(OLD.{name} AS TEXT), '{blank}')"
        for name, blank in blanks.items()
        if blank is not REDACTED
    ]
    return " AND ".join(conditions)


def _is_named_by_erasure(table: Table) -> str:
    is_named = f"table_name = '{table.name}' AND row_id = OLD.id"
    return f"EXISTS (SELECT 1 FROM erased_row WHERE {is_named})"  # noqa: S608 -- no input


def allow_erasure(model: type[Base], *columns: str) -> str:
    """Register frozen columns as erasable, and return the SQL condition under which their trigger must let go."""
    table = get_table(model)
    ERASABLE_ONCE_SET.setdefault(table.name, set()).update(columns)
    return _is_named_by_erasure(table)


def freeze_once_set(model: type[Base], key: str, *others: str, unless: str = "", erasable: Sequence[str] = ()) -> None:
    """Once ``key`` is set, forbid deleting the row or changing ``key`` or ``others`` (rule NUM).

    ``unless`` names a boolean column that exempts a row. It cannot be set on a frozen row. The ``erasable``
    columns are frozen too, except in a row that an erasure names.
    """
    table, columns, is_set = get_table(model), [key, *others], f"OLD.{key} IS NOT NULL"
    if unless:
        is_set, columns = f"{is_set} AND NOT OLD.{unless}", [*columns, unless]
    update, message = f"UPDATE OF {', '.join(columns)}", f"stays once set: {table.name}"
    for dialect, differs in (("sqlite", "IS NOT"), ("postgresql", "IS DISTINCT FROM")):
        values = [_as_comparable(table, name, dialect) for name in columns]
        changed = " OR ".join(f"NEW.{value} {differs} OLD.{value}" for value in values)
        _add_rejecting_trigger(table, dialect, f"{key}_kept", update, f"{is_set} AND ({changed})", message=message)
        _add_rejecting_trigger(table, dialect, f"{key}_stays", "DELETE", is_set, message=message)
    if erasable:
        is_same = " AND ".join(
            f"COALESCE(CAST(NEW.{name} AS TEXT), '') = COALESCE(CAST(OLD.{name} AS TEXT), '')" for name in erasable
        )
        condition = f"NOT ({is_set}) OR ({is_same}) OR {allow_erasure(model, *erasable)}"
        reject_unless(
            model, f"{key}_only_erased", condition, operation=f"UPDATE OF {', '.join(erasable)}", message=message
        )


def _as_comparable(table: Table, column: str, dialect: str) -> str:
    """Return the column as SQL, cast to text if JSON, which PostgreSQL cannot compare."""
    is_json = isinstance(table.c[column].type, JSON)
    return f"{column}::text" if is_json and dialect == "postgresql" else column


def reject_unless(
    model: type[Base], name: str, condition: str, *, operation: str = "INSERT", message: str = ""
) -> None:
    """Declare triggers that reject an operation unless a condition on NEW and OLD holds."""
    table = get_table(model)
    _add_rejecting_trigger(table, "sqlite", name, operation, f"NOT ({condition})", message=message)
    exception = f"'{message}'" if message else "'refused: %', TG_NAME"
    # PostgreSQL allows no subquery in a trigger's WHEN clause, so the check needs a function.
    function = f"klubba_{table.name}_{name}()"
    body = f"""
CREATE OR REPLACE FUNCTION {function} RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT ({condition}) THEN RAISE EXCEPTION {exception}
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$
"""
    trigger = f"{_trigger_header(table, name, operation)} FOR EACH ROW EXECUTE FUNCTION {function}"
    _register_ddl(table, "postgresql", body, trigger)


def reject_when(model: type[Base], name: str, operation: str, conditions: Mapping[str, str]) -> None:
    """Reject an ``operation`` ("INSERT", "UPDATE OF last_day") on rows that match a condition.

    ``conditions`` gives the same SQL condition on NEW and OLD for each dialect.
    """
    for dialect, condition in conditions.items():
        _add_rejecting_trigger(get_table(model), dialect, name, operation, condition)


def _add_rejecting_trigger(
    table: Table, dialect: str, name: str, operation: str, condition: str = "", *, message: str = ""
) -> None:
    """Declare a rejecting trigger for one dialect. Only SQLite uses ``message``."""
    head = _trigger_header(table, name, operation)
    if dialect == "postgresql":
        when = f" WHEN ({condition})" if condition else ""
        _register_ddl(table, dialect, _REFUSE_FUNCTION, f"{head} FOR EACH ROW{when} {_CALL_REFUSE_FUNCTION}")
    else:
        when = f" WHEN {condition}" if condition else ""
        message = message or f"refused: {table.name}_{name}"
        _register_ddl(table, dialect, f"{head}{when} BEGIN SELECT RAISE(ABORT, '{message}'); END")


def _trigger_header(table: Table, name: str, operation: str) -> str:
    return f"CREATE TRIGGER {table.name}_{name} BEFORE {operation} ON {table.name}"


def _register_ddl(table: Table, dialect: str, *statements: str) -> None:
    """Run the statements after the table is created in that dialect; record the trigger names."""
    for statement in statements:
        TRIGGER_NAMES[dialect].update(re.findall(r"CREATE TRIGGER (\w+)", statement))
        ddl = DDL(statement.replace("%", "%%"))  # type: ignore[no-untyped-call]
        event.listen(table, "after_create", ddl.execute_if(dialect=dialect))


_DDL_NAME = re.compile(r"\s*(CREATE|DROP)(?: OR REPLACE)? (TRIGGER|FUNCTION) (\w+)")
LIST_TRIGGERS_SQL = {  # selects each trigger's name and table
    "sqlite": "SELECT name, tbl_name FROM sqlite_master WHERE type = 'trigger'",
    "postgresql": (
        "SELECT t.tgname, t.tgrelid::regclass::text FROM pg_trigger AS t "
        "JOIN pg_class AS c ON c.oid = t.tgrelid "
        "WHERE NOT t.tgisinternal AND c.relnamespace = current_schema()::regnamespace"
    ),
}

MigrationTriggers = Mapping[str, Iterable[str]]
"""The type of a migration's ``TRIGGERS``: SQL statements by dialect."""


def ddl_from_models(metadata: MetaData, dialect: str) -> dict[str, str]:
    """Return the trigger and function DDL that the models declare, by name, in creation order."""
    ddl_by_name: dict[str, str] = {}

    def collect(statement: Executable, *_: object) -> None:
        if isinstance(statement, DDL):
            sql = str(statement.compile(dialect=engine.dialect)).replace("%%", "%").strip()
            ddl_by_name[_parse_name(sql)] = sql

    engine = create_mock_engine(f"{DRIVERS[dialect]}://", collect)
    metadata.create_all(engine, checkfirst=False)
    return ddl_by_name


def ddl_from_migrations(migrations: Iterable[MigrationTriggers], dialect: str) -> dict[str, str]:
    """Return the trigger and function DDL in effect after these migrations, given oldest first."""
    ddl_by_name: dict[str, str] = {}
    for triggers in migrations:
        for statement in triggers.get(dialect, ()):
            if statement.lstrip().startswith("DROP"):
                ddl_by_name.pop(_parse_name(statement), None)
            else:
                ddl_by_name[_parse_name(statement)] = statement
    return ddl_by_name


def list_names(migrations: Iterable[MigrationTriggers], dialect: str) -> set[str]:
    """Return the name of every trigger and function that any migration creates or drops."""
    return {_parse_name(statement) for triggers in migrations for statement in triggers.get(dialect, ())}


def diff_ddl(before: Mapping[str, str], after: Mapping[str, str]) -> list[str]:
    """Return the ``TRIGGERS`` statements that turn ``before`` into ``after``."""
    drops = [
        f"DROP {'TRIGGER' if before[name].startswith('CREATE TRIGGER') else 'FUNCTION'} {name}"
        for name in before
        if name not in after
    ]
    return drops + [sql for name, sql in after.items() if before.get(name) != sql]


def drop_triggers(connection: Connection, trigger_names: Iterable[str]) -> None:
    """Drop the named triggers, which would block rebuilding tables and moving rows."""
    to_drop = set(trigger_names)
    needs_table = connection.dialect.name == "postgresql"
    for name, table in connection.execute(text(LIST_TRIGGERS_SQL[connection.dialect.name])).all():
        if name in to_drop:
            where = f" ON {table}" if needs_table else ""
            connection.execute(text(f"DROP TRIGGER {name}{where}"))


def create_triggers(connection: Connection, ddl_by_name: Mapping[str, str], known_names: Iterable[str]) -> None:
    """Create the given triggers, which must not exist, and drop functions no longer used."""
    for statement in ddl_by_name.values():
        connection.execute(text(statement))
    if connection.dialect.name == "postgresql":
        for name in known_names:
            if name not in ddl_by_name and name.startswith("klubba_"):
                connection.execute(text(f"DROP FUNCTION IF EXISTS {name}()"))


def _parse_name(statement: str) -> str:
    match = _DDL_NAME.match(statement)
    if match is None:
        raise ValueError(f"neither a trigger nor a function: {statement}")
    return match[3]
