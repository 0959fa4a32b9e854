"""The whole schema, whether a database has it, and in Swedish what differs if it has not.

A number alone does not tell: two databases may both say 001 and hold different tables.
"""

from __future__ import annotations

import logging
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from types import ModuleType
from typing import TYPE_CHECKING

from sqlalchemy import CheckConstraint, Connection, Engine, MetaData, inspect, text
from sqlalchemy.exc import SQLAlchemyError

from app.config import ROOT
from app.kernel import append_only, audit, causes, counters, db, history, outbox, signs
from app.kernel.health import Condition, HealthState, part

if TYPE_CHECKING:
    from alembic.config import Config


def alembic_config(url: str) -> Config:
    """Return Alembic's configuration for one database."""
    from alembic.config import Config  # noqa: PLC0415 -- 11 MB that no server needs

    config = Config()
    config.set_main_option("script_location", str(ROOT / "migrations").replace("%", "%%"))
    config.attributes["url"] = url
    return config


log = logging.getLogger(__name__)

PART = "Databasens schema"
_NEWER = "Det känner inte till databasens. Installera den version som gjorde det, eller en senare."
_FOREIGN = (
    "Den kommer inte från en utgiven version, eller har ändrats efteråt. Läs tillbaka en "
    "säkerhetskopia i en tom databas."
)
_SHOWN = 5
_VALUE = re.compile(r"'((?:[^']|'')*)'")

_NUMBER = """CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL,
    CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num))"""
_COLUMNS = {
    "sqlite": """SELECT m.name, p.name, p."notnull" FROM sqlite_master AS m
        JOIN pragma_table_info(m.name) AS p WHERE m.type = 'table' AND m.name NOT LIKE 'sqlite%'""",
    "postgresql": """SELECT c.relname, a.attname, a.attnotnull
        FROM pg_class AS c JOIN pg_attribute AS a ON a.attrelid = c.oid
        WHERE c.relkind = 'r' AND c.relnamespace = current_schema()::regnamespace
        AND a.attnum > 0 AND NOT a.attisdropped""",
}
_CHECKS = {
    "sqlite": "SELECT name, sql FROM sqlite_master WHERE type = 'table'",
    "postgresql": """SELECT c.relname, pg_get_constraintdef(k.oid)
        FROM pg_constraint AS k JOIN pg_class AS c ON c.oid = k.conrelid
        WHERE k.contype = 'c' AND c.relnamespace = current_schema()::regnamespace""",
}


@dataclass(frozen=True, slots=True)
class SchemaFault:
    """What is wrong with the schema, and what to do about it."""

    sentence: str
    advice: str

    def __str__(self) -> str:
        """Return both as one text."""
        return f"{self.sentence} {self.advice}"


@cache
def wanted() -> str:
    """Return the migration that this program needs."""
    return (ROOT / "migrations" / ".current-alembic-head").read_text("utf-8").strip()


def migrate(engine: Engine, revision: str = "head") -> None:
    """Bring a database to a migration; one without tables gets the newest schema at once.

    That is made from the models, ten times as fast; tests/migrations holds the two ways equal.
    """
    with engine.begin() as connection:
        if revision == "head" and not inspect(connection).get_table_names():
            db.Base.metadata.create_all(connection, checkfirst=False)
            connection.execute(text(_NUMBER))
            connection.execute(text("INSERT INTO alembic_version VALUES (:n)"), {"n": wanted()})
            return
    from alembic import command  # noqa: PLC0415 -- as above

    engine.dispose()
    command.upgrade(alembic_config(engine.url.render_as_string(hide_password=False)), revision)


def look(engine: Engine) -> SchemaFault | None:
    """Return what keeps this program from using the database, or None."""
    if file := db.missing_file(engine):
        return SchemaFault(f"Databasen {file} finns inte.", causes.UPGRADE)
    with engine.connect() as connection:
        return fault(connection)


@part(PART)
def condition() -> Iterator[Condition]:
    """Say in ``klubba check`` whether the schema is the program's.

    Raises:
        SQLAlchemyError: the database cannot be asked, which ``conditions.database`` tells.
    """
    engine = db.engine().execution_options(readonly=True)
    if file := db.missing_file(engine):
        raise SQLAlchemyError(f"{file} does not exist")
    if found := look(engine):
        yield Condition(PART, HealthState.STOPPED, found.sentence, found.advice)
    else:
        yield Condition(PART, HealthState.RIGHT, f"Databasen har programmets schema ({wanted()}).")


def refuse_faulty(url: str) -> None:
    """Stop the program when the schema is wrong; web server and worker call it before they start.

    One that does not answer stops nobody: it may come back, and the log says what to look for.

    Raises:
        SystemExit: with what is wrong and what to do, in Swedish.
    """
    try:
        with db.engine_at_start(url) as engine:
            found = look(engine)
    except SQLAlchemyError as error:
        log.warning("%s", causes.explained(error, None) or error)
        return
    if found:
        raise SystemExit(f"Klubba startar inte. {found}")


def number(connection: Connection) -> str:
    """Return the number of the migration that a database has come to, "" when it has none."""
    if not inspect(connection).has_table("alembic_version"):
        return ""
    return connection.scalar(text("SELECT version_num FROM alembic_version")) or ""


def fault(connection: Connection) -> SchemaFault | None:
    """Return what is wrong with the schema behind a connection, or None."""
    tables = {str(name) for name, *_ in _ask(connection, _COLUMNS)}
    if not tables - {"alembic_version"}:
        return SchemaFault("Databasen är tom.", causes.UPGRADE)
    found = number(connection)
    if found and found != wanted():
        sentence = f"Databasen har schema {found}, men programmet behöver {wanted()}."
        known = list((ROOT / "migrations" / "versions").glob(f"{found}_*.py"))
        return SchemaFault(sentence, causes.UPGRADE if known else _NEWER)
    differing = list(_differences(connection))
    if not differing:
        return None
    more = len(differing) - _SHOWN
    told = differing[:_SHOWN] + ([f"och {more} skillnader till"] if more > 0 else [])
    claim = f"säger sig ha schema {found}" if found else "har tabeller men inget schemanummer"
    return SchemaFault(f"Databasen {claim}, men skiljer sig: {', '.join(told)}.", _FOREIGN)


def _differences(connection: Connection) -> Iterator[str]:
    columns: dict[str, dict[str, bool]] = defaultdict(dict)
    for table, column, demanded in _ask(connection, _COLUMNS):
        columns[str(table)][str(column)] = bool(demanded)
    values: dict[str, set[str]] = defaultdict(set)
    for table, words in _ask(connection, _CHECKS):
        values[str(table)].update(_VALUE.findall(str(words)))
    for name, model in sorted(db.Base.metadata.tables.items()):
        if name not in columns:
            yield f"tabellen {name} saknas"
            continue
        asked = {column.name: not column.nullable for column in model.columns}
        found = columns[name]
        yield from (f"kolumnen {name}.{c} saknas" for c in asked if c not in found)
        yield from (f"kolumnen {name}.{c} är okänd" for c in found if c not in asked)
        for column in asked.keys() & found.keys():
            if asked[column] != found[column]:
                yield f"{name}.{column} {'får' if asked[column] else 'får inte'} vara tom"
        checks = [str(c.sqltext) for c in model.constraints if isinstance(c, CheckConstraint)]
        if set(_VALUE.findall(" ".join(checks))) != values[name]:
            yield f"tabellen {name} tillåter andra värden"
    present = {str(name) for name, _ in _ask(connection, append_only.PRESENT)}
    for guard in sorted(append_only.GUARDS[connection.dialect.name] - present):
        yield f"spärren {guard} saknas"


def _ask(connection: Connection, question: dict[str, str]) -> Iterator[tuple[object, ...]]:
    yield from (tuple(row) for row in connection.execute(text(question[connection.dialect.name])))


_WITH_TABLES = (audit, counters, history, outbox, signs)  # of the kernel; known once imported


def metadata(capabilities: Iterable[ModuleType]) -> MetaData:
    """Return the models' schema, after importing the models of every capability that has any."""
    for capability in capabilities:
        name = f"{capability.__name__}.models"
        if find_spec(name):
            import_module(name)
    return db.Base.metadata
