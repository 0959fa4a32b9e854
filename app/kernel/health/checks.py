"""The kernel's health checks: database, files, disk, public URL and clock."""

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
from app.kernel.core import clock
from app.kernel.core.settings import settings
from app.kernel.database import db, engines, outages, storage
from app.kernel.health import conditions
from app.kernel.health.conditions import CheckResult, HealthState

DATABASE = "Databas"
_SQLITE_WAL_RESET_FIXED = (3, 51, 3)


@conditions.component(DATABASE)
def check_database() -> Iterator[CheckResult]:
    """Check that the database responds."""
    if missing := engines.missing_sqlite_path(settings().database_url):
        advice = f"Rätta DATABASE_URL. Är det en ny installation? {outages.UPGRADE_ADVICE}"
        yield CheckResult(DATABASE, HealthState.STOPPED, f"Filen {missing} finns inte.", advice)
        return
    try:
        with read_only_session() as session:
            dialect = session.connection().dialect
    except SQLAlchemyError as error:
        cause = outages.diagnose_error(error, settings()) or outages.DATABASE_UNREACHABLE
        message = f"{cause.reason} ({outages.first_line(error)})"
        yield CheckResult(DATABASE, HealthState.STOPPED, message, cause.advice)
        return
    version = ".".join(str(n) for n in dialect.server_version_info or ())
    name = {"postgresql": "PostgreSQL", "sqlite": "SQLite"}[dialect.name]
    message = f"{name} {version} svarar."
    # No warning: the fault is very rare, and a distribution may have fixed it in an older version.
    if dialect.name == "sqlite" and (dialect.server_version_info or ()) < _SQLITE_WAL_RESET_FIXED:
        message += " Före version 3.51.3 kan ett mycket ovanligt fel skada databasen (docs/operations/install.md)."
    yield CheckResult(DATABASE, HealthState.OK, message)


@contextmanager
def read_only_session() -> Iterator[Session]:
    """Open a read-only session. Raises SQLAlchemyError if the database file does not exist."""
    if missing := engines.missing_sqlite_path(settings().database_url):
        raise SQLAlchemyError(f"{missing} does not exist")
    with db.new_session(read_only=True) as session:
        yield session


FILES, DISK = "Filer", "Disk"
_MAX_LISTED_FILES = 3
_CRITICAL_FREE_SPACE, _LOW_FREE_SPACE = 100 * 1024**2, 2 * 1024**3  # bytes
_PROBE_SIZE = 1 << 16  # more than a full disk still has room for in small files
_FILE_VERSION = table("file_version", column("sha256"), column("filename"), column("id"))


@conditions.component(FILES)
def check_files() -> Iterator[CheckResult]:
    """Check that the storage is usable and holds the file of every file version."""
    files = storage.get_storage()
    try:
        remark = files.probe()
        filenames = _read_filenames()  # before the listing: a file is stored before its row
        stored = set(files.list_names())
    except PermissionError as error:
        message = f"Programmet får inte läsa i {error.filename}."
        yield CheckResult(FILES, HealthState.STOPPED, message, storage.DiskProblem.CLOSED.advice)
        return
    except storage.StorageUnavailableError as error:
        message = f"{error.reason} ({outages.first_line(error)})"
        yield CheckResult(FILES, HealthState.STOPPED, message, error.advice)
        return
    missing = [filename for sha256, filename in filenames.items() if sha256 not in stored]
    if missing:
        examples = ", ".join(missing[:_MAX_LISTED_FILES])
        more = f" och {len(missing) - _MAX_LISTED_FILES} till" if len(missing) > _MAX_LISTED_FILES else ""
        message = f"{len(missing)} av {len(filenames)} filer saknas i {files.location}: "
        advice = (
            f"Är {'bucketen' if settings().s3 else 'mappen'} fel? Rätta {files.setting}. "
            "Annars: hämta filerna ur säkerhetskopian."
        )
        yield CheckResult(FILES, HealthState.STOPPED, f"{message}{examples}{more}.", advice)
    else:
        message = f"Alla {len(filenames)} filer finns i {files.location}." if filenames else "Inga filer ännu."
        yield CheckResult(FILES, HealthState.OK, message, remark)


def _read_filenames() -> dict[str, str]:
    """Map the SHA-256 of every file version to its latest filename."""
    with read_only_session() as session:
        rows = session.execute(select(_FILE_VERSION.c.sha256, _FILE_VERSION.c.filename).order_by(_FILE_VERSION.c.id))
        return {row.sha256: row.filename for row in rows}


@conditions.component(DISK)
def check_disk() -> Iterator[CheckResult]:
    """Check that the storage, database and temporary folders are writable and have free space."""
    folders = {_nearest_existing(folder): None for folder in _folders_written_to()}
    failures = [failure for folder in folders for failure in _check_writable(folder)]
    if failures:
        yield from failures
        return
    free, folder = find_least_free_space()
    message = f"{_format_size(free)} är ledigt i {folder}."
    if free >= _LOW_FREE_SPACE:
        yield CheckResult(DISK, HealthState.OK, message)
    else:
        state = HealthState.STOPPED if free < _CRITICAL_FREE_SPACE else HealthState.WARNING
        yield CheckResult(DISK, state, message, storage.DiskProblem.FULL.advice)


def find_least_free_space() -> tuple[int, Path]:
    """Return the free bytes of the fullest disk that is written to, and a folder on it."""
    folders = map(_nearest_existing, _folders_written_to())
    return min((shutil.disk_usage(folder).free, folder) for folder in folders)


def _folders_written_to() -> Iterator[Path]:
    yield settings().storage_dir
    if file := engines.sqlite_path(settings().database_url):
        yield file.parent
    try:
        yield Path(tempfile.gettempdir())
    except FileNotFoundError:  # no temporary folder is writable
        yield Path("/tmp")  # noqa: S108 -- only checked, not used


def _check_writable(folder: Path) -> Iterator[CheckResult]:
    """Write an anonymous temporary file, and yield a failure if that is not possible."""
    try:
        with tempfile.TemporaryFile(dir=folder) as probe:
            probe.write(bytes(_PROBE_SIZE))
    except OSError as error:
        problem = storage.diagnose_error(error) or storage.DiskProblem.BROKEN
        message = f"Det går inte att spara i {folder}. {problem.sentence}"
        yield CheckResult(DISK, HealthState.STOPPED, message, problem.advice)


def _nearest_existing(path: Path) -> Path:
    """The path itself or its nearest ancestor that exists."""
    return next(candidate for candidate in (path, *path.absolute().parents) if candidate.exists())


def _format_size(size: int) -> str:
    gigabytes = size / 1024**3
    return f"{gigabytes:.0f} GB" if gigabytes >= 1 else f"{size / 1024**2:.0f} MB"


# OpenSSL's X509_V_ERR_… codes: expired; host name mismatch and IP address mismatch.
_CERT_EXPIRED, _CERT_NAME_MISMATCH = 10, {62, 64}
_NETWORK_ERRORS: tuple[tuple[type[OSError], str, str], ...] = (
    (ssl.SSLError, "{} talar inte TLS på den porten.", "Rätta porten eller säkerheten."),
    (socket.gaierror, "Namnet {} går inte att slå upp.", "Rätta namnet eller DNS."),
    (ConnectionRefusedError, "Ingen svarar på den porten hos {}.", "Se efter att den är igång."),
    (TimeoutError, "{} svarade inte i tid.", "Se efter brandväggen och nätet."),
)


@dataclass(frozen=True, slots=True)
class ConnectionProblem:
    """Why a connection failed. ``certain`` means that it fails for everyone, not just from here."""

    sentence: str
    advice: str
    certain: bool = False


def explain_connection_error(error: OSError, *, host: str) -> ConnectionProblem:
    """Explain a network, DNS or TLS error in Swedish."""
    # urllib wraps the reason.
    reason = error.args[0] if error.args and isinstance(error.args[0], OSError) else error
    if isinstance(reason, ssl.SSLCertVerificationError):
        return _explain_certificate_error(reason, host)
    for error_type, message, advice in _NETWORK_ERRORS:
        if isinstance(reason, error_type):
            return ConnectionProblem(message.format(host), advice)
    return ConnectionProblem(f"{host} gick inte att fråga ({reason}).", "Se efter nätet.")


def _explain_certificate_error(error: ssl.SSLCertVerificationError, host: str) -> ConnectionProblem:
    if error.verify_code == _CERT_EXPIRED:
        return ConnectionProblem(f"Certifikatet för {host} har gått ut.", "Förnya det.", certain=True)
    if error.verify_code in _CERT_NAME_MISMATCH:
        advice = "Rätta adressen, eller skaffa ett certifikat för den."
        return ConnectionProblem(f"Certifikatet gäller inte för {host}.", advice, certain=True)
    message = f"Den här datorn litar inte på certifikatet för {host} ({error.verify_message})."
    return ConnectionProblem(message, "Rätta certifikatet eller kedjan av utfärdare.")


ADDRESS = "Adress"
_TIMEOUT = 5.0  # seconds
_MAX_RESPONSE_BYTES = 200  # of the response body
_SELF_LINK = re.compile(r'<([^>]+)>; rel="self"')


class _NoRedirectHandler(HTTPRedirectHandler):
    """Makes a redirect raise HTTPError instead of being followed."""

    def redirect_request(self, *_args: object) -> None:
        return None


@conditions.component(ADDRESS)
def check_public_url() -> Iterator[CheckResult]:
    """Fetch our health page by the public URL, and check the reply, proxy and clock."""
    base_url = settings().base_url.rstrip("/")
    if not base_url:
        message = "KLUBBA_URL saknas, så det finns ingen adress att pröva."
        yield CheckResult(ADDRESS, HealthState.STOPPED, message, "Ange KLUBBA_URL.")
        return
    if base_url == f"http://127.0.0.1:{os.environ.get('PORT', '8000')}":  # the default
        if not settings().production:  # in production, ``startup`` reports the missing URL
            message = "Ingen publik adress är inställd: Klubba används på den här datorn."
            advice = "Allmänheten når inte anslagstavlan, så anslag där startar ingen överklagandetid. Ange KLUBBA_URL."
            yield CheckResult(ADDRESS, HealthState.WARNING, message, advice)
        return
    opener = build_opener(ProxyHandler({}), _NoRedirectHandler)
    try:
        with opener.open(f"{base_url}/halsa", timeout=_TIMEOUT) as response:
            body, headers = response.read(_MAX_RESPONSE_BYTES), response.headers
    except HTTPError as error:
        with error:
            yield _explain_http_error(base_url, error)
        return
    except ValueError:
        yield CheckResult(ADDRESS, HealthState.STOPPED, f"{base_url} är ingen adress.", "Rätta KLUBBA_URL.")
        return
    except OSError as error:
        problem = explain_connection_error(error, host=urlsplit(base_url).hostname or base_url)
        state = HealthState.STOPPED if problem.certain else HealthState.WARNING
        message = problem.sentence if problem.certain else f"Kunde inte fråga. {problem.sentence}"
        yield CheckResult(ADDRESS, state, message, problem.advice)
        return
    if not body.startswith(b"ok"):
        message = f"Något annat än Klubba svarar på {base_url}."
        yield CheckResult(ADDRESS, HealthState.STOPPED, message, "Rätta KLUBBA_URL, DNS eller proxyn.")
        return
    yield CheckResult(ADDRESS, HealthState.OK, f"{base_url} svarar.")
    if self_link := _SELF_LINK.match(headers["Link"] or ""):
        yield _check_proxy(base_url, self_link[1])
    if headers["Date"]:
        yield from check_clock_drift(parsedate_to_datetime(headers["Date"]), base_url)


def _check_proxy(base_url: str, seen_url: str) -> CheckResult:
    """Check that the URL the application saw has the same origin as the one the visitor used."""
    if environment.get_origin(seen_url) == environment.get_origin(base_url):
        return CheckResult("Proxy", HealthState.OK, "Programmet ser samma adress som besökaren.")
    message = f"Programmet ser {seen_url.removesuffix('/halsa')}: ingen kan logga in på {base_url}."
    advice = (
        "Låt proxyn skicka vidare Host och sätta X-Forwarded-For och X-Forwarded-Proto, och ange "
        "i KLUBBA_PROXIES hur många proxyer det är."
    )
    return CheckResult("Proxy", HealthState.STOPPED, message, advice)


def _explain_http_error(base_url: str, error: HTTPError) -> CheckResult:
    if location := error.headers.get("Location"):
        message = f"{base_url} leder vidare till {location}."
        advice = "Sätt KLUBBA_URL till den adress som besökare ska ha."
        return CheckResult(ADDRESS, HealthState.WARNING, message, advice)
    if error.code in {HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE}:
        message = f"{base_url} svarar att webben är stängd (kod {error.code})."
        advice = "Svarar databasen? Starta annars webben, och läs dess logg."
        return CheckResult(ADDRESS, HealthState.STOPPED, message, advice)
    message = f"Något annat än Klubba svarar på {base_url} (kod {error.code})."
    return CheckResult(ADDRESS, HealthState.STOPPED, message, "Rätta KLUBBA_URL, DNS eller proxyn.")


CLOCK = "Klocka"
_MAX_CLOCK_DRIFT = timedelta(seconds=30)


@conditions.component(CLOCK)
def check_clock() -> Iterator[CheckResult]:
    """Compare the clock with the database server's. SQLite has no clock of its own."""
    if drift_warnings := list(_check_database_clock()):
        yield from drift_warnings
        return
    now = clock.local_now()
    yield CheckResult(CLOCK, HealthState.OK, f"Klockan är {now:%H.%M} den {now:%Y-%m-%d} i Sverige.")


def _check_database_clock() -> Iterator[CheckResult]:
    with suppress(SQLAlchemyError), read_only_session() as session:
        if session.get_bind().dialect.name == "postgresql":
            database_time = session.scalar(select(func.clock_timestamp()))
            yield from check_clock_drift(database_time, "databasen") if database_time else ()


def check_clock_drift(other_time: datetime, source: str) -> Iterator[CheckResult]:
    """Yield a warning if this machine's clock is far from another's, which ``source`` names."""
    drift = clock.now() - other_time
    if settings().clock is None and abs(drift) > _MAX_CLOCK_DRIFT:
        direction = "före" if drift > timedelta() else "efter"
        message = f"Datorns klocka går {_format_duration(abs(drift))} {direction} klockan hos {source}."
        advice = "Låt båda hämta tiden från en tidsserver (NTP)."
        yield CheckResult(CLOCK, HealthState.WARNING, message, advice)


def _format_duration(duration: timedelta) -> str:
    seconds = round(duration.total_seconds())
    return f"{seconds} sekunder" if seconds < 120 else f"{seconds // 60} minuter"  # noqa: PLR2004
