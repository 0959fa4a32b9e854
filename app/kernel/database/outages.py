"""Explain database, disk and S3 outages to users and to operators.

``storage`` classifies disk errors. This module adds database errors and the messages.
"""

import re
import sqlite3
from dataclasses import dataclass
from pathlib import Path

from sqlalchemy.exc import DBAPIError, InterfaceError, OperationalError
from sqlalchemy.exc import TimeoutError as PoolTimeoutError

from app.config import COMMAND, Settings
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import engines, storage


@dataclass(frozen=True, slots=True)
class Outage:
    """An outage: ``words`` for all users, and ``reason`` and ``advice`` for the operator."""

    words: str
    reason: str
    advice: str


UPGRADE_ADVICE = f"Kör {COMMAND} db upgrade."
DATABASE_LOCKED = Outage(
    "Något annat håller på att skriva i databasen.",
    "Databasen är låst.",
    "Går det inte över? Se efter om en säkerhetskopiering, en uppgradering eller ett annat program "
    "har databasen öppen.",
)
DATABASE_UNREACHABLE = Outage(
    "Databasen svarar inte.",
    "Databasen svarar inte.",
    "Se efter att databasservern är igång och att DATABASE_URL är rätt.",
)
ACCESS_DENIED = Outage(
    "Databasen svarar inte.",
    "Databasen släpper inte in Klubba.",
    "Rätta användare, lösenord och databasens namn i DATABASE_URL, och kör kommandon som programmets användare.",
)
SCHEMA_MISMATCH = Outage(
    "Programmet och databasen hör inte till samma version.",
    "Databasen saknar något som den här versionen av Klubba behöver.",
    f"Kör {COMMAND} db upgrade och starta om. Är databasen nyare än programmet? Installera "
    "den version som den kom från.",
)
WRONG_ENCODING = Outage(
    "Databasen kan inte spara all text.",
    "Databasens teckenkodning saknar tecken som svensk text behöver.",
    "Skapa en ny databas med createdb --encoding UTF8 --template template0, och ange den i DATABASE_URL.",
)
STORAGE_MESSAGE = "Fillagringen går inte att använda just nu."
_DISK_FULL_MESSAGE = "Det finns ingen plats kvar att spara på."
_DISK_ERROR_MESSAGE = "Klubba kan inte spara på sin disk."

_SQLITE_BUSY_CODES = {sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED}
_SQLSTATE_PREFIXES = {  # PostgreSQL
    DATABASE_LOCKED: ("55P03", "40", "57014", "25P03", "53300"),
    ACCESS_DENIED: ("28", "3D000", "42501"),
    SCHEMA_MISMATCH: ("42P01", "42703", "42883", "3F000"),
    DATABASE_UNREACHABLE: ("08", "57P", "53", "XX"),
}

# A PostgreSQL connection error has no SQLSTATE, only a text in the server's language. A refusal
# that is not known to be about the login, such as those of a restart, counts as "try later".
_ACCESS_DENIED_PATTERN = re.compile(
    r"no password|FATAL\w*: .*(authentication failed|autentisering misslyckades|pg_hba\.conf"
    r'|" (does not exist|existerar inte|finns inte|is not permitted|tillåts inte)'
    r"|permission denied for|rättighet saknas för)"
)


long_writers: QuestionHook[[], str] = QuestionHook()
"""Answers with a sentence on long work that holds the write lock just now, or with nothing."""


def attribute_lock_to_writer(outage: Outage) -> Outage:
    """Return the outage with a message naming Klubba's own long job, if that holds the lock."""
    writer_message = long_writers() if outage is DATABASE_LOCKED else ""
    return Outage(writer_message, outage.reason, "Låset släpps när det är klart.") if writer_message else outage


def explain_error(error: BaseException, settings: Settings | None) -> str | None:
    """Return one line that tells the operator what stopped a command or the worker.

    Returns None if the error is a bug rather than an outage.
    """
    outage = diagnose_error(error, settings)
    return format_for_log(outage, error) if outage else None


def format_for_log(outage: Outage, error: BaseException) -> str:
    """Format an outage for the log, followed by the underlying error message."""
    return f"{outage.reason} {outage.advice} ({first_line(error)})"


def first_line(error: BaseException) -> str:
    """Return the first line of the error message. The SQL after it may contain user data."""
    return str(getattr(error, "orig", None) or error).strip().partition("\n")[0]


def diagnose_error(error: BaseException, settings: Settings | None) -> Outage | None:
    """Return the outage behind an error, or None if the error is a bug."""
    if isinstance(error, PoolTimeoutError):
        return DATABASE_LOCKED
    if isinstance(error, storage.StorageUnavailableError):
        return Outage(STORAGE_MESSAGE, error.reason, error.advice)
    problem = storage.diagnose_error(error, *_sqlite_paths(settings))
    if problem is None:
        return diagnose_database_error(error) if isinstance(error, DBAPIError) else None
    if _is_wrong_path(error, problem):
        return None
    message = _DISK_FULL_MESSAGE if problem is storage.DiskProblem.FULL else _DISK_ERROR_MESSAGE
    return Outage(message, problem.sentence, problem.advice)


def diagnose_database_error(error: DBAPIError) -> Outage | None:
    """Return the outage behind a database error, or None if the statement itself was wrong."""
    code = getattr(error.orig, "sqlite_errorcode", 0) & 0xFF
    if code in _SQLITE_BUSY_CODES:
        return DATABASE_LOCKED
    if "no such table" in str(error.orig) or "no such column" in str(error.orig):
        return SCHEMA_MISMATCH
    if code == sqlite3.SQLITE_ERROR:
        return None  # the statement was wrong
    sqlstate = getattr(error.orig, "sqlstate", None) or ""
    if not sqlstate and _ACCESS_DENIED_PATTERN.search(str(error.orig)):
        return ACCESS_DENIED
    if not sqlstate and "server_encoding=" in str(error.orig):
        return WRONG_ENCODING
    matches = (outage for outage, prefixes in _SQLSTATE_PREFIXES.items() if sqlstate.startswith(prefixes))
    return next(matches, DATABASE_UNREACHABLE if isinstance(error, OperationalError | InterfaceError) else None)


def _is_wrong_path(error: BaseException, problem: storage.DiskProblem) -> bool:
    """Return whether an OSError is a missing or wrong path: a bug, not a disk outage."""
    return isinstance(error, OSError) and problem in {storage.DiskProblem.GONE, storage.DiskProblem.NO_FOLDER}


def _sqlite_paths(settings: Settings | None) -> list[Path]:
    """Return the paths SQLite writes to: the directory of its journals, and its file."""
    file = engines.sqlite_path(settings.database_url) if settings else None
    return [file.parent, file] if file else []
