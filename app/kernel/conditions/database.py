"""The database answers; whether its schema fits is told by ``schema_state``."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from sqlalchemy.engine import make_url
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from app.kernel import causes, db, health, schema_state
from app.kernel.health import Condition, State
from app.kernel.settings import settings

PART = "Databas"


@health.part(PART)
def database() -> Iterator[Condition]:
    """Say whether the database answers."""
    if missing := _missing_file():
        advice = f"Rätta DATABASE_URL. Är det en ny installation? {schema_state.UPGRADE}"
        yield Condition(PART, State.STOPPED, f"Filen {missing} finns inte.", advice)
        return
    try:
        with reading() as session:
            dialect = session.connection().dialect
    except SQLAlchemyError as error:
        cause = causes.cause_of(error, settings()) or causes.AWAY
        said = str(getattr(error, "orig", error)).strip().partition("\n")[0]
        yield Condition(PART, State.STOPPED, f"{cause.reason} ({said})", cause.advice)
        return
    number = ".".join(str(n) for n in dialect.server_version_info or ())
    name = {"postgresql": "PostgreSQL", "sqlite": "SQLite"}[dialect.name]
    yield Condition(PART, State.RIGHT, f"{name} {number} svarar.")


@contextmanager
def reading() -> Iterator[Session]:
    """Give a session that reads; raises SQLAlchemyError when there is no database."""
    if missing := _missing_file():
        raise SQLAlchemyError(f"{missing} does not exist")
    with db.new_session(read_only=True) as session:
        yield session


def _missing_file() -> Path | None:
    """Return SQLite's file when it is not there: merely connecting would make an empty one."""
    url = make_url(settings().database_url)
    if url.get_backend_name() != "sqlite":
        return None
    path = Path(str(url.database))
    return None if path.exists() else path
