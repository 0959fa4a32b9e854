"""Why nothing can be read or saved just now: true, and in words for whoever reads them.

What a disk refuses with is told apart in ``storage``; here come the database and how it is said.
"""

import re
import sqlite3
from dataclasses import dataclass
from pathlib import Path

from sqlalchemy.exc import DBAPIError, InterfaceError, OperationalError

from app.config import COMMAND, Settings
from app.kernel import db, storage


@dataclass(frozen=True, slots=True)
class Cause:
    """Words for everybody; for those who can mend it what is the matter, and what to do."""

    words: str
    reason: str
    advice: str


UPGRADE = f"Kör {COMMAND} db upgrade."
BUSY = Cause(
    "Något annat håller på att skriva i databasen.",
    "Databasen är låst.",
    "Går det inte över? Se efter om en säkerhetskopiering, en uppgradering eller ett annat program "
    "har databasen öppen.",
)
AWAY = Cause(
    "Databasen svarar inte.",
    "Databasen svarar inte.",
    "Se efter att databasservern är igång och att DATABASE_URL är rätt.",
)
SHUT = Cause(
    "Databasen svarar inte.",
    "Databasen släpper inte in Klubba.",
    "Rätta användare, lösenord och databasens namn i DATABASE_URL, och kör kommandon som "
    "programmets användare.",
)
OTHER_VERSION = Cause(
    "Programmet och databasen hör inte till samma version.",
    "Databasen saknar något som den här versionen av Klubba behöver.",
    f"Kör {COMMAND} db upgrade och starta om. Är databasen nyare än programmet? Installera "
    "den version som den kom från.",
)
OTHER_LETTERS = Cause(
    "Databasen kan inte spara all text.",
    "Databasens teckenkodning saknar tecken som svensk text behöver.",
    "Gör en ny databas med createdb --encoding UTF8 --template template0, och ange den i "
    "DATABASE_URL.",
)
_NO_ROOM = "Det finns ingen plats kvar att spara på."
_NO_WRITING = "Klubba kan inte spara på sin disk."

_BUSY = {sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED}
_BY_STATE = {  # the beginnings of PostgreSQL's codes
    BUSY: ("55P03", "40", "57014", "53300"),
    SHUT: ("28", "3D000", "42501"),
    OTHER_VERSION: ("42P01", "42703", "42883", "3F000"),
    AWAY: ("08", "57P", "53", "XX"),
}

# While connecting, PostgreSQL gives no code: whether it answers "no" or "not now" stands in words.
_REFUSED = re.compile(r"FATAL\w*: (?!.*(starting|shutting|recovery|too many|slots))|no password")


def explained(error: BaseException, given: Settings | None) -> str | None:
    """Say in one line, to whoever runs the server, what stopped a command or the worker.

    None when the fault is the program's own.
    """
    cause = cause_of(error, given)
    return in_a_line(cause, error) if cause else None


def in_a_line(cause: Cause, error: BaseException) -> str:
    """Write a cause for the log, with what the system said."""
    return f"{cause.reason} {cause.advice} ({first_line(error)})"


def first_line(error: BaseException) -> str:
    """Return what the system said; the statement after it may hold what people have written."""
    return str(getattr(error, "orig", None) or error).strip().partition("\n")[0]


def cause_of(error: BaseException, given: Settings | None) -> Cause | None:
    """Return what stopped a request, or None when the fault is the program's own."""
    found = storage.trouble(error, *_places(given))
    if found is None:
        return of_database(error) if isinstance(error, DBAPIError) else None
    if _is_our_own(error, found):
        return None
    words = _NO_ROOM if found is storage.DiskTrouble.FULL else _NO_WRITING
    return Cause(words, found.sentence, found.advice)


def of_database(error: DBAPIError) -> Cause | None:
    """Return what a database refuses with, or None when what we asked was wrong."""
    code = getattr(error.orig, "sqlite_errorcode", 0) & 0xFF
    if code in _BUSY:
        return BUSY
    if "no such table" in str(error.orig) or "no such column" in str(error.orig):
        return OTHER_VERSION
    if code == sqlite3.SQLITE_ERROR:
        return None  # what we asked was wrong
    state = getattr(error.orig, "sqlstate", None) or ""
    if not state and _REFUSED.search(str(error.orig)):
        return SHUT
    if not state and "server_encoding=" in str(error.orig):
        return OTHER_LETTERS
    told = (cause for cause, beginnings in _BY_STATE.items() if state.startswith(beginnings))
    return next(told, AWAY if isinstance(error, OperationalError | InterfaceError) else None)


def _is_our_own(error: BaseException, found: storage.DiskTrouble) -> bool:
    """Say whether a file is missing because we ask for the wrong one, and not the disk."""
    return isinstance(error, OSError) and found in {
        storage.DiskTrouble.GONE,
        storage.DiskTrouble.NO_FOLDER,
    }


def _places(given: Settings | None) -> list[Path]:
    """Return where SQLite writes: the file itself, and the journals beside it."""
    file = db.sqlite_file(given.database_url) if given else None
    return [file.parent, file] if file else []
