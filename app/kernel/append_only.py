"""What nobody may change or remove, held by triggers that are away only while migrations run.

Every migration lists in ``TRIGGERS`` the statements for triggers and functions that are new or
changed by it, and ``DROP TRIGGER name`` or ``DROP FUNCTION name`` for what is gone. What a revision
has is what the migrations up to it say, whatever the models of today say.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from sqlalchemy import DDL, Connection, Executable, MetaData, Table, create_mock_engine, event, text
from sqlalchemy.schema import ExecutableDDLElement

_FUNCTION = """
CREATE OR REPLACE FUNCTION klubba_refuse() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE EXCEPTION 'append-only: %', TG_TABLE_NAME USING ERRCODE = 'restrict_violation'; END $$
"""


def statements(dialect: str, table: str, frozen: Iterable[str]) -> list[str]:
    """Return the DDL that refuses DELETE, and UPDATE of the ``frozen`` columns, on ``table``."""
    columns = ", ".join(frozen)
    acts = {"delete": "DELETE", "update": f"UPDATE OF {columns}"}
    if dialect == "postgresql":
        refuse = "EXECUTE FUNCTION klubba_refuse()"
        rows = [
            f"CREATE TRIGGER {table}_no_{name} BEFORE {act} ON {table} FOR EACH ROW {refuse}"
            for name, act in acts.items()
        ]
        empty = f"CREATE TRIGGER {table}_no_truncate BEFORE TRUNCATE ON {table} {refuse}"
        return [_FUNCTION, *rows, empty]
    return [
        f"CREATE TRIGGER {table}_no_{name} BEFORE {act} ON {table} "
        f"BEGIN SELECT RAISE(ABORT, 'append-only: {table}'); END"
        for name, act in acts.items()
    ]


GUARDS: dict[str, set[str]] = {"sqlite": set(), "postgresql": set()}
"""The names of the triggers that the models make, for each kind of database."""

SEALED: dict[str, tuple[Table, tuple[str, ...]]] = {}
"""The tables whose rows are sealed, with the columns that stand (``kernel.audit_chain``)."""


def append_only(table: Table, *, mutable: Iterable[str] = (), sealed: bool = True) -> None:
    """Let created rows of ``table`` stand for ever, but for the ``mutable`` columns.

    What stands is also sealed, so that a change past the triggers is seen (ADR 30); the table has
    a growing ``id`` then. ``sealed`` is False for the seals themselves.
    """
    open_columns = set(mutable)
    frozen = [column.name for column in table.columns if column.name not in open_columns]
    if sealed:
        SEALED[table.name] = (table, tuple(frozen))
    for dialect in ("sqlite", "postgresql"):
        for statement in statements(dialect, table.name, frozen):
            escaped = statement.replace("%", "%%")
            event.listen(table, "after_create", _on(dialect, escaped))


def stay_once_set(table: Table, key: str, *others: str, unless: str = "") -> None:
    """Let a row stand, with its ``key`` and the ``others``, from when the key is set (rule NUM).

    ``unless`` names a flag of rows that are free all the same; no standing row can be given it.
    """
    for dialect in ("sqlite", "postgresql"):
        for statement in stay_statements(dialect, table.name, (key, *others), unless):
            event.listen(table, "after_create", _on(dialect, statement.replace("%", "%%")))


def stay_statements(
    dialect: str, table: str, columns: tuple[str, ...], unless: str = ""
) -> list[str]:
    """Return the DDL that refuses, where the first of ``columns`` is set, to change any of them."""
    is_set = f"OLD.{columns[0]} IS NOT NULL"
    if unless:
        is_set, columns = f"{is_set} AND NOT OLD.{unless}", (*columns, unless)
    differs = "IS DISTINCT FROM" if dialect == "postgresql" else "IS NOT"
    changed = " OR ".join(f"NEW.{name} {differs} OLD.{name}" for name in columns)
    acts = {
        "kept": (f"UPDATE OF {', '.join(columns)}", f"{is_set} AND ({changed})"),
        "stays": ("DELETE", is_set),
    }
    if dialect == "postgresql":
        return [_FUNCTION] + [
            f"CREATE TRIGGER {table}_{columns[0]}_{name} BEFORE {act} ON {table} "
            f"FOR EACH ROW WHEN ({condition}) EXECUTE FUNCTION klubba_refuse()"
            for name, (act, condition) in acts.items()
        ]
    return [
        f"CREATE TRIGGER {table}_{columns[0]}_{name} BEFORE {act} ON {table} WHEN {condition} "
        f"BEGIN SELECT RAISE(ABORT, 'stays once set: {table}'); END"
        for name, (act, condition) in acts.items()
    ]


def refuse_unless(table: Table, name: str, condition: str, *, act: str = "INSERT") -> None:
    """Let a row of ``table`` be added or changed only when a condition about NEW and OLD holds."""
    for dialect in ("sqlite", "postgresql"):
        for statement in guard_statements(dialect, table.name, name, condition, act):
            event.listen(table, "after_create", _on(dialect, statement.replace("%", "%%")))


def guard_statements(dialect: str, table: str, name: str, condition: str, act: str) -> list[str]:
    """Return the DDL that refuses an ``act`` on ``table`` unless the condition holds."""
    trigger = f"CREATE TRIGGER {table}_{name} BEFORE {act} ON {table}"
    if dialect != "postgresql":
        refusal = f"BEGIN SELECT RAISE(ABORT, 'refused: {table}_{name}'); END"
        return [f"{trigger} WHEN NOT ({condition}) {refusal}"]
    function = f"klubba_{table}_{name}()"
    body = f"""
CREATE OR REPLACE FUNCTION {function} RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT ({condition}) THEN RAISE EXCEPTION 'refused: %', TG_NAME
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$
"""
    return [body, f"{trigger} FOR EACH ROW EXECUTE FUNCTION {function}"]


def refuse_when(table: Table, name: str, act: str, conditions: Mapping[str, str]) -> None:
    """Refuse an ``act`` ("INSERT", "UPDATE OF last_day") on rows for which a condition holds.

    ``conditions`` is the same question in the words of each kind of database, about NEW and OLD.
    """
    for dialect, condition in conditions.items():
        for statement in refusal_statements(dialect, table.name, name, act, condition):
            event.listen(table, "after_create", _on(dialect, statement.replace("%", "%%")))


def refusal_statements(dialect: str, table: str, name: str, act: str, condition: str) -> list[str]:
    """Return the DDL of :func:`refuse_when` for one kind of database."""
    head = f"CREATE TRIGGER {table}_{name} BEFORE {act} ON {table}"
    if dialect == "postgresql":
        return [
            _FUNCTION,
            f"{head} FOR EACH ROW WHEN ({condition}) EXECUTE FUNCTION klubba_refuse()",
        ]
    return [f"{head} WHEN {condition} BEGIN SELECT RAISE(ABORT, 'refused: {table}_{name}'); END"]


def _on(dialect: str, statement: str) -> ExecutableDDLElement:
    """Return the statement as DDL for one kind of database, and note the trigger's name."""
    GUARDS[dialect].update(re.findall(r"CREATE TRIGGER (\w+)", statement))
    ddl = DDL(statement)  # type: ignore[no-untyped-call]
    return ddl.execute_if(dialect=dialect)


DRIVERS = {"sqlite": "sqlite", "postgresql": "postgresql+psycopg"}
_NAMED = re.compile(r"\s*(CREATE|DROP)(?: OR REPLACE)? (TRIGGER|FUNCTION) (\w+)")
_FOUND = {
    "sqlite": "SELECT name, tbl_name FROM sqlite_master WHERE type = 'trigger'",
    "postgresql": (
        "SELECT t.tgname, t.tgrelid::regclass::text FROM pg_trigger AS t "
        "JOIN pg_class AS c ON c.oid = t.tgrelid "
        "WHERE NOT t.tgisinternal AND c.relnamespace = current_schema()::regnamespace"
    ),
}

Listed = Mapping[str, Iterable[str]]
"""What a migration's ``TRIGGERS`` is: statements for each kind of database."""


def of_models(metadata: MetaData, dialect: str) -> dict[str, str]:
    """Return what the models make beside their tables, in order: statements by name."""
    found: dict[str, str] = {}

    def note(statement: Executable, *_: object) -> None:
        if isinstance(statement, DDL):
            written = str(statement.compile(dialect=engine.dialect)).replace("%%", "%").strip()
            found[_name(written)] = written

    engine = create_mock_engine(f"{DRIVERS[dialect]}://", note)
    metadata.create_all(engine, checkfirst=False)
    return found


def of_migrations(listed: Iterable[Listed], dialect: str) -> dict[str, str]:
    """Return what a database has after these migrations, the first one first."""
    found: dict[str, str] = {}
    for triggers in listed:
        for statement in triggers.get(dialect, ()):
            if statement.lstrip().startswith("DROP"):
                found.pop(_name(statement), None)
            else:
                found[_name(statement)] = statement
    return found


def names(listed: Iterable[Listed], dialect: str) -> set[str]:
    """Return the names of everything that some migration makes or drops."""
    return {_name(statement) for triggers in listed for statement in triggers.get(dialect, ())}


def changes(before: Mapping[str, str], after: Mapping[str, str]) -> list[str]:
    """Return what a migration lists that leads from one to the other."""
    gone = [
        f"DROP {'FUNCTION' if 'FUNCTION' in before[name].split('(')[0] else 'TRIGGER'} {name}"
        for name in before
        if name not in after
    ]
    return gone + [made for name, made in after.items() if before.get(name) != made]


def take_away(connection: Connection, known: Iterable[str]) -> None:
    """Drop the triggers with these names: no table can be rebuilt, and no row moved, with them."""
    wanted = set(known)
    on_table = connection.dialect.name == "postgresql"
    for name, table in connection.execute(text(_FOUND[connection.dialect.name])).all():
        if name in wanted:
            where = f" ON {table}" if on_table else ""
            connection.execute(text(f"DROP TRIGGER {name}{where}"))


def put_back(connection: Connection, wanted: Mapping[str, str], known: Iterable[str]) -> None:
    """Make the triggers that are wanted, none of which is there, and drop what they left behind."""
    for statement in wanted.values():
        connection.execute(text(statement))
    if connection.dialect.name == "postgresql":
        for name in known:
            if name not in wanted and name.startswith("klubba_"):
                connection.execute(text(f"DROP FUNCTION IF EXISTS {name}()"))


def _name(statement: str) -> str:
    found = _NAMED.match(statement)
    if found is None:
        raise ValueError(f"neither a trigger nor a function: {statement}")
    return found[3]
