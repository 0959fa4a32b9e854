"""What the kernel says of the installation: database, files, disk, address and clock."""

import os
import re
import shutil
import socket
import ssl
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import HTTPRedirectHandler, ProxyHandler, build_opener

from sqlalchemy import column, func, select, table
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from app import environment
from app.kernel import causes, clock, db, health, storage
from app.kernel.health import Condition, HealthState
from app.kernel.settings import settings

DATABASE = "Databas"


@health.part(DATABASE)
def database() -> Iterator[Condition]:
    """Say whether the database answers."""
    if missing := db.missing_file(settings().database_url):
        advice = f"Rätta DATABASE_URL. Är det en ny installation? {causes.UPGRADE}"
        yield Condition(DATABASE, HealthState.STOPPED, f"Filen {missing} finns inte.", advice)
        return
    try:
        with reading() as session:
            dialect = session.connection().dialect
    except SQLAlchemyError as error:
        cause = causes.cause_of(error, settings()) or causes.AWAY
        sentence = f"{cause.reason} ({causes.first_line(error)})"
        yield Condition(DATABASE, HealthState.STOPPED, sentence, cause.advice)
        return
    number = ".".join(str(n) for n in dialect.server_version_info or ())
    name = {"postgresql": "PostgreSQL", "sqlite": "SQLite"}[dialect.name]
    yield Condition(DATABASE, HealthState.RIGHT, f"{name} {number} svarar.")


@contextmanager
def reading() -> Iterator[Session]:
    """Give a session that reads; raises SQLAlchemyError when there is no database."""
    if missing := db.missing_file(settings().database_url):
        raise SQLAlchemyError(f"{missing} does not exist")
    with db.new_session(read_only=True) as session:
        yield session


FILES, DISK = "Filer", "Disk"
_NAMED = 3  # missing files that are named
_FULL, _LITTLE = 100 * 1024**2, 2 * 1024**3  # bytes
_BLOCK = 1 << 16  # more than a full disk keeps apart for small files
_ROW = table("file_version", column("sha256"), column("filename"), column("id"))


@health.part(FILES)
def files() -> Iterator[Condition]:
    """Say whether every file that the database names is there."""
    folder = settings().storage_dir
    if closed := _closed(folder):
        sentence = f"Programmet får inte läsa i {closed}."
        yield Condition(FILES, HealthState.STOPPED, sentence, storage.DiskTrouble.CLOSED.advice)
        return
    with reading() as session:
        rows = session.execute(select(_ROW.c.sha256, _ROW.c.filename).order_by(_ROW.c.id)).all()
    kept = {path.name for path in folder.glob("??/*")}
    named = {row.sha256: row.filename for row in rows}
    missing = [filename for sha256, filename in named.items() if sha256 not in kept]
    if missing:
        some = ", ".join(missing[:_NAMED])
        more = f" och {len(missing) - _NAMED} till" if len(missing) > _NAMED else ""
        sentence = f"{len(missing)} av {len(named)} filer saknas i {folder}: "
        advice = "Är mappen fel? Rätta KLUBBA_FILES. Annars: hämta filerna ur säkerhetskopian."
        yield Condition(FILES, HealthState.STOPPED, f"{sentence}{some}{more}.", advice)
    else:
        sentence = f"Alla {len(named)} filer finns i {folder}." if named else "Inga filer ännu."
        yield Condition(FILES, HealthState.RIGHT, sentence)


def _closed(folder: Path) -> Path | None:
    """Return the first folder of the files that another user keeps to himself."""
    return folder if _is_closed(folder) else next(filter(_is_closed, folder.glob("??")), None)


def _is_closed(folder: Path) -> bool:
    """Say whether this user may not see what lies in a folder, which then looks empty."""
    try:
        any(folder.iterdir())
    except PermissionError:
        return True
    except OSError:  # its files are told as missing
        return False
    return False


@health.part(DISK)
def disk() -> Iterator[Condition]:
    """Say whether files, database and what is being made can be written, and how much more."""
    folders = {_existing(folder): None for folder in _written()}
    refused = [condition for folder in folders for condition in _refusal(folder)]
    if refused:
        yield from refused
        return
    free, folder = min((shutil.disk_usage(one).free, one) for one in folders)
    sentence = f"{_size(free)} är ledigt i {folder}."
    if free >= _LITTLE:
        yield Condition(DISK, HealthState.RIGHT, sentence)
    else:
        state = HealthState.STOPPED if free < _FULL else HealthState.WARNING
        yield Condition(DISK, state, sentence, storage.DiskTrouble.FULL.advice)


def _written() -> Iterator[Path]:
    yield settings().storage_dir
    if file := db.sqlite_file(settings().database_url):
        yield file.parent
    try:
        yield Path(tempfile.gettempdir())
    except FileNotFoundError:  # none that can be written in
        yield Path("/tmp")  # noqa: S108 -- looked at, not used


def _refusal(folder: Path) -> Iterator[Condition]:
    """Write a file without a name, which is gone again at once; tell when that is refused."""
    try:
        with tempfile.TemporaryFile(dir=folder) as tried:
            tried.write(bytes(_BLOCK))
    except OSError as error:
        why = storage.trouble(error) or storage.DiskTrouble.BROKEN
        told = f"Det går inte att spara i {folder}. {why.sentence}"
        yield Condition(DISK, HealthState.STOPPED, told, why.advice)


def _existing(path: Path) -> Path:
    """Return the path, or the nearest folder above it that there is."""
    return next(one for one in (path, *path.absolute().parents) if one.exists())


def _size(number: int) -> str:
    giga = number / 1024**3
    return f"{giga:.0f} GB" if giga >= 1 else f"{number / 1024**2:.0f} MB"


_EXPIRED, _OTHER_NAME = 10, {62, 64}  # OpenSSL's X509_V_ERR_…: another name, another IP address
_REASONS: tuple[tuple[type[OSError], str, str], ...] = (
    (ssl.SSLError, "{} talar inte TLS på den porten.", "Rätta porten eller säkerheten."),
    (socket.gaierror, "Namnet {} går inte att slå upp.", "Rätta namnet eller DNS."),
    (ConnectionRefusedError, "Ingen svarar på den porten hos {}.", "Se efter att den är igång."),
    (TimeoutError, "{} svarade inte i tid.", "Se efter brandväggen och nätet."),
)


@dataclass(frozen=True, slots=True)
class Obstacle:
    """What was in the way; ``certain`` when everybody meets it, not only this machine."""

    sentence: str
    advice: str
    certain: bool = False


def trouble(error: OSError, *, host: str) -> Obstacle:
    """Explain an error of the network, of the name or of the certificate."""
    # urllib wraps the reason.
    reason = error.args[0] if error.args and isinstance(error.args[0], OSError) else error
    if isinstance(reason, ssl.SSLCertVerificationError):
        return _certificate(reason, host)
    for kind, sentence, advice in _REASONS:
        if isinstance(reason, kind):
            return Obstacle(sentence.format(host), advice)
    return Obstacle(f"{host} gick inte att fråga ({reason}).", "Se efter nätet.")


def _certificate(error: ssl.SSLCertVerificationError, host: str) -> Obstacle:
    if error.verify_code == _EXPIRED:
        return Obstacle(f"Certifikatet för {host} har gått ut.", "Förnya det.", certain=True)
    if error.verify_code in _OTHER_NAME:
        advice = "Rätta adressen, eller skaffa ett certifikat för den."
        return Obstacle(f"Certifikatet gäller inte för {host}.", advice, certain=True)
    sentence = f"Den här datorn litar inte på certifikatet för {host} ({error.verify_message})."
    return Obstacle(sentence, "Rätta certifikatet eller kedjan av utfärdare.")


ADDRESS = "Adress"
_TIMEOUT = 5.0  # seconds
_SHOWN = 200  # bytes that are read of the answer
_SELF = re.compile(r'<([^>]+)>; rel="self"')


class _Staying(HTTPRedirectHandler):
    """Tells where an address leads, and does not go there."""

    def redirect_request(self, *_args: object) -> None:
        return None


@health.part(ADDRESS)
def public_address() -> Iterator[Condition]:
    """Ask for our own health page as a visitor would."""
    address = settings().base_url.rstrip("/")
    if address == f"http://127.0.0.1:{os.environ.get('PORT', '8000')}":  # what it is when not set
        if not settings().production:  # where ``kernel.starting`` tells that it is missing
            sentence = "Ingen publik adress är inställd: Klubba används på den här datorn."
            yield Condition(ADDRESS, HealthState.RIGHT, sentence)
        return
    opener = build_opener(ProxyHandler({}), _Staying)
    try:
        with opener.open(f"{address}/halsa", timeout=_TIMEOUT) as answer:
            said, headers = answer.read(_SHOWN), answer.headers
    except HTTPError as error:
        with error:
            yield _other_answer(address, error)
        return
    except ValueError:
        yield Condition(
            ADDRESS, HealthState.STOPPED, f"{address} är ingen adress.", "Rätta KLUBBA_URL."
        )
        return
    except OSError as error:
        found = trouble(error, host=urlsplit(address).hostname or address)
        state = HealthState.STOPPED if found.certain else HealthState.WARNING
        sentence = found.sentence if found.certain else f"Kunde inte fråga. {found.sentence}"
        yield Condition(ADDRESS, state, sentence, found.advice)
        return
    if not said.startswith(b"ok"):
        sentence = f"Något annat än Klubba svarar på {address}."
        yield Condition(
            ADDRESS, HealthState.STOPPED, sentence, "Rätta KLUBBA_URL, DNS eller proxyn."
        )
        return
    yield Condition(ADDRESS, HealthState.RIGHT, f"{address} svarar.")
    if seen := _SELF.match(headers["Link"] or ""):
        yield _proxy(address, seen[1])
    if headers["Date"]:
        yield from difference(parsedate_to_datetime(headers["Date"]), address)


def _proxy(address: str, seen: str) -> Condition:
    """Hold the address that the visitor has against the one that reached the program."""
    if environment.origin(seen) == environment.origin(address):
        return Condition("Proxy", HealthState.RIGHT, "Programmet ser samma adress som besökaren.")
    sentence = f"Programmet ser {seen.removesuffix('/halsa')}: ingen kan logga in på {address}."
    advice = (
        "Låt proxyn skicka vidare Host och sätta X-Forwarded-For och X-Forwarded-Proto, och ange "
        "i KLUBBA_PROXIES hur många proxyer det är."
    )
    return Condition("Proxy", HealthState.STOPPED, sentence, advice)


def _other_answer(address: str, error: HTTPError) -> Condition:
    if to := error.headers.get("Location"):
        sentence = f"{address} leder vidare till {to}."
        advice = "Sätt KLUBBA_URL till den adress som besökare ska ha."
        return Condition(ADDRESS, HealthState.WARNING, sentence, advice)
    if error.code in {HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE}:
        sentence = f"{address} svarar att webben är stängd (kod {error.code})."
        advice = "Svarar databasen? Starta annars webben, och läs dess logg."
        return Condition(ADDRESS, HealthState.STOPPED, sentence, advice)
    sentence = f"Något annat än Klubba svarar på {address} (kod {error.code})."
    return Condition(ADDRESS, HealthState.STOPPED, sentence, "Rätta KLUBBA_URL, DNS eller proxyn.")


CLOCK = "Klocka"
_MUCH = timedelta(seconds=30)


@health.part(CLOCK)
def time() -> Iterator[Condition]:
    """Hold the clock against the database server's; SQLite has none of its own."""
    if found := list(_beside_database()):
        yield from found
        return
    now = clock.local()
    yield Condition(
        CLOCK, HealthState.RIGHT, f"Klockan är {now:%H.%M} den {now:%Y-%m-%d} i Sverige."
    )


def _beside_database() -> Iterator[Condition]:
    with suppress(SQLAlchemyError), reading() as session:
        if session.get_bind().dialect.name == "postgresql":
            theirs = session.scalar(select(func.clock_timestamp()))
            yield from difference(theirs, "databasen") if theirs else ()


def difference(theirs: datetime, whose: str) -> Iterator[Condition]:
    """Tell when this machine's clock and another's are far apart."""
    apart = clock.now() - theirs
    if settings().clock is None and abs(apart) > _MUCH:
        way = "före" if apart > timedelta() else "efter"
        sentence = f"Datorns klocka går {_words(abs(apart))} {way} klockan hos {whose}."
        advice = "Låt båda hämta tiden från en tidsserver (NTP)."
        yield Condition(CLOCK, HealthState.WARNING, sentence, advice)


def _words(apart: timedelta) -> str:
    seconds = round(apart.total_seconds())
    return f"{seconds} sekunder" if seconds < 120 else f"{seconds // 60} minuter"  # noqa: PLR2004
