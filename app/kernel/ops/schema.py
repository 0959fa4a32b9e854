"""Create and migrate the schema, and explain in Swedish how a database differs from it.

The revision alone is not enough: two databases may both say 001 and hold different tables.
"""

import logging
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from types import ModuleType
from typing import TYPE_CHECKING, Any

from sqlalchemy import CheckConstraint, Connection, Engine, MetaData, Table, inspect, text
from sqlalchemy.exc import SQLAlchemyError

from app.config import ROOT
from app.kernel.database import append_only, audit_chain, audit_log, counters, db, engines, outages
from app.kernel.health import heartbeat
from app.kernel.health.conditions import CheckResult, HealthState, component
from app.kernel.mail import outbox

if TYPE_CHECKING:
    from alembic.config import Config


def alembic_config(url: str) -> Config:
    from alembic.config import Config  # noqa: PLC0415 -- 11 MB that no server needs

    config = Config()
    config.set_main_option("script_location", str(ROOT / "migrations").replace("%", "%%"))
    config.attributes["url"] = url
    return config


log = logging.getLogger(__name__)

PART = "Databasens schema"
_NEWER_SCHEMA_ADVICE = "Det känner inte till databasens. Installera den version som gjorde det, eller en senare."
_FOREIGN_SCHEMA_ADVICE = (
    "Den kommer inte från en utgiven version, eller har ändrats efteråt. Läs tillbaka en "
    "säkerhetskopia i en tom databas."
)
_MAX_DIFFERENCES_SHOWN = 5
_SQL_DEFAULT = re.compile(r"DEFAULT \(?'[^']*'")  # SQLite gives a table's whole definition, not only its CHECKs
_SQL_STRING = re.compile(r"'((?:[^']|'')*)'")

_CREATE_VERSION_TABLE = """CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL,
    CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num))"""
_COLUMNS_SQL = {
    "sqlite": """SELECT m.name, p.name, p."notnull" FROM sqlite_master AS m
        JOIN pragma_table_info(m.name) AS p WHERE m.type = 'table' AND m.name NOT LIKE 'sqlite%'""",
    "postgresql": """SELECT c.relname, a.attname, a.attnotnull
        FROM pg_class AS c JOIN pg_attribute AS a ON a.attrelid = c.oid
        WHERE c.relkind = 'r' AND c.relnamespace = current_schema()::regnamespace
        AND a.attnum > 0 AND NOT a.attisdropped""",
}
_CHECKS_SQL = {
    "sqlite": "SELECT name, sql FROM sqlite_master WHERE type = 'table'",
    "postgresql": """SELECT c.relname, pg_get_constraintdef(k.oid)
        FROM pg_constraint AS k JOIN pg_class AS c ON c.oid = k.conrelid
        WHERE k.contype = 'c' AND c.relnamespace = current_schema()::regnamespace""",
}


@dataclass(frozen=True, slots=True)
class SchemaProblem:
    """What is wrong with the schema, and what to do about it."""

    sentence: str
    advice: str

    def __str__(self) -> str:
        return f"{self.sentence} {self.advice}"


@cache
def head_revision() -> str:
    """Return the Alembic revision that this program needs, without importing Alembic."""
    return (ROOT / "migrations" / ".current-alembic-head").read_text("utf-8").strip()


def migrate(engine: Engine, revision: str = "head", *, on_applied: Callable[[], None] | None = None) -> None:
    """Upgrade to a revision; a database without tables gets the newest schema directly.

    That is created from the models, ten times as fast; tests/migrations checks that both ways
    give the same schema. No copy is taken: see ``upgrade.upgrade_database``.
    ``on_applied`` is called after each migration, before anything is committed.
    """
    with engine.begin() as connection:
        if revision == "head" and not inspect(connection).get_table_names():
            db.Base.metadata.create_all(connection, checkfirst=False)
            connection.execute(text(_CREATE_VERSION_TABLE))
            connection.execute(text("INSERT INTO alembic_version VALUES (:n)"), {"n": head_revision()})
            return
    from alembic import command  # noqa: PLC0415 -- as above

    engine.dispose()
    config = alembic_config(engine.url.render_as_string(hide_password=False))
    config.attributes["on_applied"] = on_applied
    command.upgrade(config, revision)


def find_problem(engine: Engine) -> SchemaProblem | None:
    """Return what keeps this program from using the database; never creates a SQLite file."""
    if file := engines.missing_sqlite_path(engine):
        return SchemaProblem(f"Databasen {file} finns inte.", outages.UPGRADE_ADVICE)
    with engine.connect() as connection:
        return compare_with_models(connection)


@component(PART)
def check_health() -> Iterator[CheckResult]:
    """Report in ``klubba check`` whether the schema matches the program.

    Raises:
        SQLAlchemyError: the database is unreachable, which the database's own check reports.
    """
    engine = db.engine().execution_options(readonly=True)
    if file := engines.missing_sqlite_path(engine):
        raise SQLAlchemyError(f"{file} does not exist")
    if problem := find_problem(engine):
        yield CheckResult(PART, HealthState.STOPPED, problem.sentence, problem.advice)
    else:
        yield CheckResult(PART, HealthState.OK, f"Databasen har programmets schema ({head_revision()}).")


def exit_on_mismatch(url: str) -> None:
    """Exit when the schema does not match; web server and worker call this before they start.

    An unreachable database is only logged, since it may come back.

    Raises:
        SystemExit: with what is wrong and what to do, in Swedish.
    """
    try:
        with engines.startup_engine(url) as engine:
            problem = find_problem(engine)
    except SQLAlchemyError as error:
        log.warning("%s", outages.explain_error(error, None) or error)
        return
    if problem:
        raise SystemExit(f"Klubba startar inte. {problem}")


def current_revision(connection: Connection) -> str:
    """Return the database's Alembic revision, or "" when it has none."""
    if not inspect(connection).has_table("alembic_version"):
        return ""
    return connection.scalar(text("SELECT version_num FROM alembic_version")) or ""


def compare_with_models(connection: Connection) -> SchemaProblem | None:
    """Compare the database's revision, columns, CHECK values and triggers with the models."""
    columns = _read_columns(connection)
    if not columns.keys() - {"alembic_version"}:
        return SchemaProblem("Databasen är tom.", outages.UPGRADE_ADVICE)
    revision = current_revision(connection)
    if revision and revision != head_revision():
        sentence = f"Databasen har schema {revision}, men programmet behöver {head_revision()}."
        migration_files = list((ROOT / "migrations" / "versions").glob(f"{revision}_*.py"))
        return SchemaProblem(sentence, outages.UPGRADE_ADVICE if migration_files else _NEWER_SCHEMA_ADVICE)
    differences = list(_iter_differences(connection, columns))
    if not differences:
        return None
    remaining = len(differences) - _MAX_DIFFERENCES_SHOWN
    listed = differences[:_MAX_DIFFERENCES_SHOWN] + ([f"och {remaining} skillnader till"] if remaining > 0 else [])
    claim = f"säger sig ha schema {revision}" if revision else "har tabeller men inget schemanummer"
    return SchemaProblem(f"Databasen {claim}, men skiljer sig: {', '.join(listed)}.", _FOREIGN_SCHEMA_ADVICE)


def _read_columns(connection: Connection) -> dict[str, dict[str, bool]]:
    """Map each table to its columns, and each column to whether it is NOT NULL."""
    columns: dict[str, dict[str, bool]] = defaultdict(dict)
    for table, column, not_null in _query(connection, _COLUMNS_SQL):
        columns[table][column] = bool(not_null)
    return columns


@cache
def _read_check_values(model: Table) -> frozenset[str]:
    checks = [str(c.sqltext) for c in model.constraints if isinstance(c, CheckConstraint)]
    return frozenset(_SQL_STRING.findall(" ".join(checks)))


def _iter_differences(connection: Connection, columns: dict[str, dict[str, bool]]) -> Iterator[str]:
    """Describe in Swedish how tables, columns, CHECKs and triggers differ from the models."""
    check_values: dict[str, set[str]] = defaultdict(set)
    for table, definition in _query(connection, _CHECKS_SQL):
        check_values[str(table)].update(_SQL_STRING.findall(_SQL_DEFAULT.sub("", str(definition))))
    for name, model in sorted(db.Base.metadata.tables.items()):
        if name not in columns:
            yield f"tabellen {name} saknas"
            continue
        expected = {column.name: not column.nullable for column in model.columns}
        actual = columns[name]
        yield from (f"kolumnen {name}.{c} saknas" for c in expected if c not in actual)
        yield from (f"kolumnen {name}.{c} är okänd" for c in actual if c not in expected)
        for column in expected.keys() & actual.keys():
            if expected[column] != actual[column]:
                yield f"{name}.{column} {'får' if expected[column] else 'får inte'} vara tom"
        if _read_check_values(model) != check_values[name]:
            yield f"tabellen {name} tillåter andra värden"
    triggers = {str(name) for name, _ in _query(connection, append_only.LIST_TRIGGERS_SQL)}
    for trigger in sorted(append_only.TRIGGER_NAMES[connection.dialect.name] - triggers):
        yield f"spärren {trigger} saknas"


def _query(connection: Connection, sql_by_dialect: dict[str, str]) -> Sequence[Sequence[Any]]:
    return connection.execute(text(sql_by_dialect[connection.dialect.name])).all()


_MODEL_MODULES = (audit_chain, counters, audit_log, outbox, heartbeat)  # imported to register their tables


def load_metadata(packages: Iterable[ModuleType]) -> MetaData:
    """Import the models of every package that has any, and return the complete metadata."""
    for package in packages:
        name = f"{package.__package__}.models"
        if find_spec(name):
            import_module(name)
    return db.Base.metadata
