"""The database part of a backup: take a snapshot, and restore it into an empty database."""

import os
import re
import shutil
import sqlite3
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import IO, Any, cast

import click
import sqlalchemy as sa
from sqlalchemy import Connection, Engine, inspect, select, text
from sqlalchemy.exc import DBAPIError

from app.kernel.database import outages, storage, time_limits
from app.kernel.database.engines import sqlite_path


class BackupError(click.ClickException):
    """A backup or restore failed. The message gives the reason in Swedish."""


@contextmanager
def translate_errors(prefix: str, *paths: Path) -> Iterator[None]:
    """Turn disk and database errors into a readable message that starts with ``prefix``.

    Raises:
        BackupError: in place of OS and database errors.
    """
    try:
        yield
    except storage.StorageUnavailableError as error:
        raise BackupError(f"{prefix}. {outages.explain_error(error, None)}") from error
    except (OSError, sqlite3.Error, DBAPIError, subprocess.TimeoutExpired) as error:
        filename = getattr(error, "filename", None)
        where = f" ({filename})" if filename else ""
        if problem := storage.diagnose_error(error, *paths):
            raise BackupError(f"{prefix}{where}. {problem.sentence} {problem.advice}") from error
        outage = outages.diagnose_database_error(error) if isinstance(error, DBAPIError) else None
        reason = outages.format_for_log(outage, error) if outage else outages.first_line(error)
        raise BackupError(f"{prefix}{where}. {reason}") from error


_BIN_DIRECTORIES = ("usr/lib/postgresql/*/bin", "usr/pgsql-*/bin")  # Debian's and Red Hat's
_PROBE_TIMEOUT = 60  # seconds for --version and --list; copying takes the time it needs
_SETTING = re.compile(rb"SET (\w+) = ")
_BODY_PREFIXES = (b"CREATE ", b"ALTER ", b"COPY ")


def dump(connection: Connection, target: Path) -> None:
    """Run pg_dump on the snapshot that the connection sees."""
    snapshot_id = connection.scalar(text("SELECT pg_export_snapshot()"))
    conninfo, environment = build_conninfo(connection.engine)
    command = (
        *(find_programs("pg_dump", server_major_version(connection))[0], "--format=custom", "--no-owner"),
        *(
            "--no-privileges",
            f"--lock-wait-timeout={time_limits.LOCK_SECONDS * 1000}",
            f"--snapshot={snapshot_id}",
            f"--file={target}",
            f"--dbname={conninfo}",
        ),
    )
    process = subprocess.run(command, env=environment, check=False, capture_output=True, text=True)  # noqa: S603 -- a fixed command
    if process.returncode:
        raise BackupError(f"pg_dump misslyckades: {process.stderr.strip()}")


def restore_postgresql(engine: Engine, source: Path) -> None:
    """Restore a dump into an empty database in one transaction.

    The dump is piped through psql as SQL, so that settings which a newer pg_restore emits and the
    server does not know can be filtered out.
    """
    with engine.connect() as connection:
        pg_restore = _find_pg_restore(source, server_major_version(connection))
        names = connection.scalars(text("SELECT name FROM pg_settings"))
        known_settings = {name.encode() for name in names}
    conninfo, environment = build_conninfo(engine)
    restore_command = (pg_restore, "--no-owner", "--no-privileges", "--file=-", source)
    psql_command = (
        *(pg_restore.with_name("psql"), "--no-psqlrc", "--quiet", "--single-transaction"),
        *("--set=ON_ERROR_STOP=1", f"--dbname={conninfo}"),
    )
    with (
        tempfile.TemporaryFile() as stderr,
        subprocess.Popen(restore_command, stdout=subprocess.PIPE, stderr=stderr) as restore_process,  # noqa: S603 -- a fixed command
        subprocess.Popen(  # noqa: S603 -- a fixed command
            psql_command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=stderr
        ) as psql_process,
    ):
        script, psql_input = (cast("IO[bytes]", restore_process.stdout), cast("IO[bytes]", psql_process.stdin))
        with suppress(BrokenPipeError):  # psql exits at the first error, and reports it
            filter_script(script, psql_input, known_settings)
        script.close()
        if restore_process.wait():
            psql_process.kill()  # at end of input it would commit the partial script
        with suppress(BrokenPipeError):
            psql_input.close()
        if psql_process.wait() or restore_process.returncode:
            stderr.seek(0)
            raise BackupError(f"pg_restore misslyckades: {stderr.read().decode().strip()}")


def filter_script(script: IO[bytes], target: IO[bytes], known_settings: set[bytes]) -> None:
    """Copy a SQL script, dropping leading SET statements that the server does not know."""
    for line in script:
        setting = _SETTING.match(line)
        if setting is None or setting[1] in known_settings:
            target.write(line)
        if line.startswith(_BODY_PREFIXES):
            break
    shutil.copyfileobj(script, target)


def _find_pg_restore(source: Path, version: int) -> Path:
    """Return the oldest pg_restore that can read the dump, which a newer pg_dump may have made."""
    for program in find_programs("pg_restore", version):
        process = subprocess.run(  # noqa: S603 -- a fixed command
            [program, "--list", source], check=False, capture_output=True, timeout=_PROBE_TIMEOUT
        )
        if process.returncode == 0:
            return program
    raise BackupError(
        "Säkerhetskopian är gjord med nyare klientprogram till PostgreSQL än de som finns här. "
        "Installera dem i samma version eller senare."
    )


def server_major_version(connection: Connection) -> int:
    return int((connection.dialect.server_version_info or (0,))[0])


def find_programs(name: str, version: int) -> list[Path]:
    """Find a client program's installations of at least the server's version, oldest first.

    Raises:
        BackupError: if there is none. An older client refuses a newer server.
    """
    folders = [folder for pattern in _BIN_DIRECTORIES for folder in Path("/").glob(pattern)]
    on_path = shutil.which(name)
    paths = {folder / name for folder in folders} | ({Path(on_path)} if on_path else set())
    versions = sorted((_program_version(path), path) for path in paths if path.exists())
    if compatible := [path for installed_version, path in versions if installed_version >= version]:
        return compatible
    raise BackupError(
        f"Programmet {name} saknas i version {version} eller senare. Installera PostgreSQL:s "
        f"klientprogram i samma version som servern (postgresql-client-{version})."
    )


def _program_version(program: Path) -> int:
    """Ask a program for its major version. Debian's wrappers on PATH choose one at run time."""
    command = (program, "--version")
    process = subprocess.run(  # noqa: S603 -- a fixed command
        command, check=False, capture_output=True, text=True, timeout=_PROBE_TIMEOUT
    )
    match = re.search(r"\) (\d+)", process.stdout)
    return int(match[1]) if match else 0


def build_conninfo(engine: Engine) -> tuple[str, dict[str, str]]:
    """Return the engine's libpq connection string and the environment for a client program.

    The string has everything the driver gets: sockets, certificates, multiple hosts. The password
    goes in the environment, where a process listing does not show it.
    """
    from psycopg import pq  # noqa: PLC0415 -- not needed with SQLite
    from psycopg.conninfo import make_conninfo  # noqa: PLC0415

    _, connect_args = engine.dialect.create_connect_args(engine.url)
    libpq_keywords = {option.keyword.decode() for option in pq.Conninfo.get_defaults()}
    options = {name: value for name, value in connect_args.items() if name in libpq_keywords}
    password = options.pop("password", None)
    password_env = {"PGPASSWORD": str(password)} if password else {}
    timeout_env = {"PGCONNECT_TIMEOUT": time_limits.CONNECTION_PARAMETERS["connect_timeout"]}
    return make_conninfo(**options), {**timeout_env, **os.environ, **password_env}


SQLITE_FILENAME = "database.sqlite3"
DUMP_FILENAME = "database.dump"
# Migrations and the worker write to these even in an unused installation.
_SYSTEM_TABLES = {"alembic_version", "audit_check", "audit_seal", "search_filling", "sign"}
_MARKER_TABLE = "audit_seal"
_JOURNAL_SUFFIXES = ("-wal", "-shm", "-journal")


def ensure_exists(engine: Engine) -> None:
    """Raise BackupError if the database is missing or has no Klubba tables.

    A missing SQLite file is not connected to, since that would create it.

    Raises:
        BackupError: with the location that was tried.
    """
    file = sqlite_path(engine)
    if (file and not file.exists()) or not inspect(engine).has_table(_MARKER_TABLE):
        where = file or f"{engine.url.database} hos {engine.url.host or 'den egna datorn'}"
        raise BackupError(f"Det finns ingen databas i {where}. Är DATABASE_URL rätt?")


@contextmanager
def snapshot(engine: Engine, folder: Path) -> Iterator[tuple[Connection, str]]:
    """Copy the database into a directory. Yield a connection to that snapshot, and its filename."""
    if engine.dialect.name == "sqlite":
        with engine.connect() as connection:  # a consistent read that does not block writers
            driver: Any = connection.connection.dbapi_connection
            driver.execute("VACUUM INTO ?", (str(folder / SQLITE_FILENAME),))
        with open_sqlite_copy(folder / SQLITE_FILENAME) as connection:
            yield connection, SQLITE_FILENAME
    else:
        repeatable_read = engine.connect().execution_options(isolation_level="REPEATABLE READ")
        with repeatable_read as connection:
            dump(connection, folder / DUMP_FILENAME)
            yield connection, DUMP_FILENAME


@contextmanager
def open_sqlite_copy(file: Path) -> Iterator[Connection]:
    """Open a SQLite file read-only and without our PRAGMAs, so that no journal is created."""
    engine = sa.create_engine(f"sqlite:///file:{file}?mode=ro&immutable=1&uri=true")
    try:
        with engine.connect() as connection:
            yield connection
    finally:
        engine.dispose()


def count_rows(connection: Connection) -> dict[str, int]:
    """Count the rows of every table, including tables that have no model."""
    return {
        name: connection.scalar(select(sa.func.count()).select_from(sa.Table(name, sa.MetaData()))) or 0
        for name in sorted(inspect(connection).get_table_names())
    }


def ensure_empty(engine: Engine) -> None:
    """Reject a database that has been used, so that nothing is ever overwritten.

    A database that has only been migrated counts as empty. One with another program's tables does
    not.

    Raises:
        BackupError: if the database is not empty.
    """
    file = sqlite_path(engine)
    if file and not (file.exists() and file.stat().st_size):
        return
    with engine.connect() as connection:
        names = inspect(connection).get_table_names()
        used = (name for name in names if name not in _SYSTEM_TABLES and _has_rows(connection, name))
        if next(used, None) or (names and _MARKER_TABLE not in names):
            where = file or engine.url.database
            raise BackupError(f"Databasen {where} är inte tom. Ange en tom eller ny databas.")


def _has_rows(connection: Connection, name: str) -> bool:
    return bool(connection.scalar(select(sa.exists().select_from(sa.Table(name, sa.MetaData())))))


def clear(engine: Engine) -> None:
    """Drop all tables and Klubba's functions, or delete the SQLite files, unchecked.

    The caller must have made sure that the database holds nothing to keep.
    """
    file = sqlite_path(engine)
    engine.dispose()
    if file:
        # A leftover journal would be replayed into the new database.
        for path in (file, *(file.with_name(file.name + suffix) for suffix in _JOURNAL_SUFFIXES)):
            path.unlink(missing_ok=True)
        return
    with engine.begin() as connection:
        quote = connection.dialect.identifier_preparer.quote
        for name in inspect(connection).get_table_names():
            connection.execute(text(f"DROP TABLE {quote(name)} CASCADE"))
        functions = connection.scalars(
            text(
                "SELECT oid::regprocedure::text FROM pg_proc WHERE proname LIKE 'klubba\\_%' "
                "AND pronamespace = current_schema()::regnamespace"
            )
        )
        for name in functions.all():
            connection.execute(text(f"DROP FUNCTION {name} CASCADE"))


def restore(engine: Engine, source: Path) -> None:
    """Replace an empty database with a backup of the same dialect, atomically."""
    file = sqlite_path(engine)
    if not (file and file.exists() and file.stat().st_size):
        clear(engine)
    if file:
        copy_sqlite(file, source)  # in place, so that a running server sees the restored rows
    else:
        restore_postgresql(engine, source)


def copy_sqlite(file: Path, source: Path) -> None:
    """Copy ``source`` into ``file`` in one transaction, with SQLite's backup API."""
    storage.make_directory(file.parent)
    file.touch()
    storage.restrict_permissions(file)
    with (
        closing(sqlite3.connect(f"file:{source}?mode=ro&immutable=1", uri=True)) as source_db,
        closing(sqlite3.connect(file)) as target_db,
    ):
        source_db.backup(target_db)
    storage.fsync_directory(file.parent)
