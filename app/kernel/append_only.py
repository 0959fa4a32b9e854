"""What nobody may change or remove, held by triggers that are away only while migrations run.

Every migration lists in ``TRIGGERS`` the statements for triggers and functions that are new or
changed by it, and ``DROP TRIGGER name`` or ``DROP FUNCTION name`` for what is gone. What a revision
has is what the migrations up to it say, whatever the models of today say.
"""

import re
from collections.abc import Iterable, Mapping

from sqlalchemy import DDL, Connection, Executable, MetaData, Table, create_mock_engine, event, text

from app.kernel.db import Base, table_of

DRIVERS = {"sqlite": "sqlite", "postgresql": "postgresql+psycopg"}
_REFUSE = "EXECUTE FUNCTION klubba_refuse()"
_FUNCTION = """
CREATE OR REPLACE FUNCTION klubba_refuse() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE EXCEPTION 'append-only: %', TG_TABLE_NAME USING ERRCODE = 'restrict_violation'; END $$
"""


GUARDS: dict[str, set[str]] = {"sqlite": set(), "postgresql": set()}
"""The names of the triggers that the models make, for each kind of database."""

SEALED: dict[str, tuple[Table, tuple[str, ...]]] = {}
"""The tables whose rows are sealed, with the columns that stand (``kernel.audit``)."""


def append_only(model: type[Base], *, mutable: Iterable[str] = (), sealed: bool = True) -> None:
    """Let created rows of a model stand for ever, but for the ``mutable`` columns.

    What stands is also sealed, so that a change past the triggers is seen (ADR 30); the table has
    a growing ``id`` then. ``sealed`` is False for the seals themselves.
    """
    table, open_columns = table_of(model), set(mutable)
    frozen = [column.name for column in table.columns if column.name not in open_columns]
    if sealed:
        SEALED[table.name] = (table, tuple(frozen))
    why = f"append-only: {table.name}"
    for dialect in DRIVERS:
        _refuse(table, dialect, "no_delete", "DELETE", why=why)
        _refuse(table, dialect, "no_update", f"UPDATE OF {', '.join(frozen)}", why=why)
    _create(table, "postgresql", f"{_head(table, 'no_truncate', 'TRUNCATE')} {_REFUSE}")


def stay_once_set(model: type[Base], key: str, *others: str, unless: str = "") -> None:
    """Let a row stand, with its ``key`` and the ``others``, from when the key is set (rule NUM).

    ``unless`` names a flag of rows that are free all the same; no standing row can be given it.
    """
    table, columns, is_set = table_of(model), [key, *others], f"OLD.{key} IS NOT NULL"
    if unless:
        is_set, columns = f"{is_set} AND NOT OLD.{unless}", [*columns, unless]
    update, why = f"UPDATE OF {', '.join(columns)}", f"stays once set: {table.name}"
    for dialect, differs in (("sqlite", "IS NOT"), ("postgresql", "IS DISTINCT FROM")):
        changed = " OR ".join(f"NEW.{name} {differs} OLD.{name}" for name in columns)
        _refuse(table, dialect, f"{key}_kept", update, f"{is_set} AND ({changed})", why=why)
        _refuse(table, dialect, f"{key}_stays", "DELETE", is_set, why=why)


def refuse_unless(model: type[Base], name: str, condition: str, *, act: str = "INSERT") -> None:
    """Let a row be added or changed only when a condition about NEW and OLD holds."""
    table = table_of(model)
    _refuse(table, "sqlite", name, act, f"NOT ({condition})")
    # A function of its own, since PostgreSQL takes no question about other rows after WHEN.
    function = f"klubba_{table.name}_{name}()"
    body = f"""
CREATE OR REPLACE FUNCTION {function} RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT ({condition}) THEN RAISE EXCEPTION 'refused: %', TG_NAME
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$
"""
    trigger = f"{_head(table, name, act)} FOR EACH ROW EXECUTE FUNCTION {function}"
    _create(table, "postgresql", body, trigger)


def refuse_when(model: type[Base], name: str, act: str, conditions: Mapping[str, str]) -> None:
    """Refuse an ``act`` ("INSERT", "UPDATE OF last_day") on rows for which a condition holds.

    ``conditions`` is the same question in the words of each kind of database, about NEW and OLD.
    """
    for dialect, condition in conditions.items():
        _refuse(table_of(model), dialect, name, act, condition)


def _refuse(
    table: Table, dialect: str, name: str, act: str, condition: str = "", *, why: str = ""
) -> None:
    """Refuse an act on one kind of database, always or on a condition; SQLite is told ``why``."""
    head = _head(table, name, act)
    if dialect == "postgresql":
        when = f" WHEN ({condition})" if condition else ""
        _create(table, dialect, _FUNCTION, f"{head} FOR EACH ROW{when} {_REFUSE}")
    else:
        when = f" WHEN {condition}" if condition else ""
        why = why or f"refused: {table.name}_{name}"
        _create(table, dialect, f"{head}{when} BEGIN SELECT RAISE(ABORT, '{why}'); END")


def _head(table: Table, name: str, act: str) -> str:
    return f"CREATE TRIGGER {table.name}_{name} BEFORE {act} ON {table.name}"


def _create(table: Table, dialect: str, *statements: str) -> None:
    """Let statements follow the table on one kind of database, and note the triggers' names."""
    for statement in statements:
        GUARDS[dialect].update(re.findall(r"CREATE TRIGGER (\w+)", statement))
        ddl = DDL(statement.replace("%", "%%"))  # type: ignore[no-untyped-call]
        event.listen(table, "after_create", ddl.execute_if(dialect=dialect))


_NAMED = re.compile(r"\s*(CREATE|DROP)(?: OR REPLACE)? (TRIGGER|FUNCTION) (\w+)")
PRESENT = {  # the triggers that a database has, each with its table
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
    for name, table in connection.execute(text(PRESENT[connection.dialect.name])).all():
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
