"""The database's part of a backup: a copy of one moment, and putting it where there is nothing."""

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

from app.kernel import causes, storage
from app.kernel.db import sqlite_file


class BackupRefused(click.ClickException):
    """The backup or the restoring is not done; the text says in Swedish why."""


@contextmanager
def refusing(what: str, *places: Path) -> Iterator[None]:
    """Tell what a disk or a database refuses with in a sentence, after ``what`` was not done.

    Raises:
        BackupRefused: in place of the errors of the system and of the database.
    """
    try:
        yield
    except (OSError, sqlite3.Error, DBAPIError) as error:
        place = getattr(error, "filename", None)
        where = f" ({place})" if place else ""
        if found := storage.trouble(error, *places):
            raise BackupRefused(f"{what}{where}. {found.sentence} {found.advice}") from error
        cause = causes.of_database(error) if isinstance(error, DBAPIError) else None
        told = causes.in_a_line(cause, error) if cause else causes.first_line(error)
        raise BackupRefused(f"{what}{where}. {told}") from error


_PLACES = ("usr/lib/postgresql/*/bin", "usr/pgsql-*/bin")  # Debian's and Red Hat's
_SETTING = re.compile(rb"SET (\w+) = ")
_STATEMENTS = (b"CREATE ", b"ALTER ", b"COPY ")


def dump(connection: Connection, target: Path) -> None:
    """Let pg_dump write what the connection sees at this moment."""
    moment = connection.scalar(text("SELECT pg_export_snapshot()"))
    address, environment = address_of(connection.engine)
    command = (
        *(programs("pg_dump", major(connection))[0], "--format=custom", "--no-owner"),
        *("--no-privileges", f"--snapshot={moment}", f"--file={target}", f"--dbname={address}"),
    )
    done = subprocess.run(command, env=environment, check=False, capture_output=True, text=True)  # noqa: S603 -- a fixed command
    if done.returncode:
        raise BackupRefused(f"pg_dump misslyckades: {done.stderr.strip()}")


def restore_postgresql(engine: Engine, source: Path) -> None:
    """Fill an empty database from a dump, whole or not at all.

    The dump goes by way of SQL: programs newer than the server set what it has never heard of.
    """
    with engine.connect() as connection:
        reader = _reader(source, major(connection))
        names = connection.scalars(text("SELECT name FROM pg_settings"))
        known = {name.encode() for name in names}
    address, environment = address_of(engine)
    script = (reader, "--no-owner", "--no-privileges", "--file=-", source)
    into = (
        *(reader.with_name("psql"), "--no-psqlrc", "--quiet", "--single-transaction"),
        *("--set=ON_ERROR_STOP=1", f"--dbname={address}"),
    )
    with (
        tempfile.TemporaryFile() as said,
        subprocess.Popen(script, stdout=subprocess.PIPE, stderr=said) as reading,  # noqa: S603 -- a fixed command
        subprocess.Popen(  # noqa: S603 -- a fixed command
            into, env=environment, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=said
        ) as writing,
    ):
        output, target = cast("IO[bytes]", reading.stdout), cast("IO[bytes]", writing.stdin)
        with suppress(BrokenPipeError):  # psql ends at the first fault, and says which
            pass_on(output, target, known)
        output.close()
        if reading.wait():
            writing.kill()  # at the end of its input it would keep the half that came
        with suppress(BrokenPipeError):
            target.close()
        if writing.wait() or reading.returncode:
            said.seek(0)
            raise BackupRefused(f"pg_restore misslyckades: {said.read().decode().strip()}")


def pass_on(script: IO[bytes], target: IO[bytes], known: set[bytes]) -> None:
    """Pass a script on, without settings at its head that the server does not know."""
    for line in script:
        setting = _SETTING.match(line)
        if setting is None or setting[1] in known:
            target.write(line)
        if line.startswith(_STATEMENTS):
            break
    shutil.copyfileobj(script, target)


def _reader(source: Path, version: int) -> Path:
    """Return the oldest pg_restore that can read a dump, which a newer program may have made."""
    for program in programs("pg_restore", version):
        done = subprocess.run([program, "--list", source], check=False, capture_output=True)  # noqa: S603 -- a fixed command
        if done.returncode == 0:
            return program
    raise BackupRefused(
        "Säkerhetskopian är gjord med nyare klientprogram till PostgreSQL än de som finns här. "
        "Installera dem i samma version eller senare."
    )


def major(connection: Connection) -> int:
    """Return the major version of the server."""
    return int((connection.dialect.server_version_info or (0,))[0])


def programs(name: str, version: int) -> list[Path]:
    """Return a client program as installed for this version of the server and later ones.

    Raises:
        BackupRefused: when there is none: an older one refuses a newer server.
    """
    folders = [folder for pattern in _PLACES for folder in Path("/").glob(pattern)]
    on_path = shutil.which(name)
    paths = {folder / name for folder in folders} | ({Path(on_path)} if on_path else set())
    versions = sorted((_version(path), path) for path in paths if path.exists())
    if found := [path for has, path in versions if has >= version]:
        return found
    raise BackupRefused(
        f"Programmet {name} saknas i version {version} eller senare. Installera PostgreSQL:s "
        f"klientprogram i samma version som servern (postgresql-client-{version})."
    )


def _version(program: Path) -> int:
    """Ask a program for its major version; Debian's on the path choose one by themselves."""
    told = subprocess.run([program, "--version"], check=False, capture_output=True, text=True)  # noqa: S603 -- a fixed command
    found = re.search(r"\) (\d+)", told.stdout)
    return int(found[1]) if found else 0


def address_of(engine: Engine) -> tuple[str, dict[str, str]]:
    """Return the whole address as the driver is given it: sockets, certificates, several hosts.

    The password goes by the environment, where no list of processes shows it.
    """
    from psycopg import pq  # noqa: PLC0415 -- SQLite's installations do without
    from psycopg.conninfo import make_conninfo  # noqa: PLC0415

    _, given = engine.dialect.create_connect_args(engine.url)
    known = {option.keyword.decode() for option in pq.Conninfo.get_defaults()}
    address = {name: value for name, value in given.items() if name in known}
    password = address.pop("password", None)
    secret = {"PGPASSWORD": str(password)} if password else {}
    return make_conninfo(**address), {**os.environ, **secret}


SQLITE = "database.sqlite3"
DUMP = "database.dump"
# What migrating and the worker write though nobody has used the installation yet.
_OWN = {"alembic_version", "audit_check", "audit_seal"}
_OURS = "audit_seal"
_BESIDE = ("-wal", "-shm", "-journal")


def refuse_without_data(engine: Engine) -> None:
    """Refuse a database that is not there, which merely connecting would make, or has no tables.

    Raises:
        BackupRefused: with where it was looked for.
    """
    file = sqlite_file(engine)
    if (file and not file.exists()) or not inspect(engine).has_table(_OURS):
        where = file or f"{engine.url.database} hos {engine.url.host or 'den egna datorn'}"
        raise BackupRefused(f"Det finns ingen databas i {where}. Är DATABASE_URL rätt?")


@contextmanager
def snapshot(engine: Engine, folder: Path) -> Iterator[tuple[Connection, str]]:
    """Copy the database into a directory; give a connection to that very moment, and its name."""
    if engine.dialect.name == "sqlite":
        with engine.connect() as connection:  # read at one moment, while others go on writing
            driver: Any = connection.connection.dbapi_connection
            driver.execute("VACUUM INTO ?", (str(folder / SQLITE),))
        with opened_copy(folder / SQLITE) as connection:
            yield connection, SQLITE
    else:
        reading = engine.connect().execution_options(isolation_level="REPEATABLE READ")
        with reading as connection:
            dump(connection, folder / DUMP)
            yield connection, DUMP


@contextmanager
def opened_copy(file: Path) -> Iterator[Connection]:
    """Read a SQLite file without the program's own PRAGMAs: no journal comes beside it."""
    copied = sa.create_engine(f"sqlite:///file:{file}?mode=ro&immutable=1&uri=true")
    try:
        with copied.connect() as connection:
            yield connection
    finally:
        copied.dispose()


def rows(connection: Connection) -> dict[str, int]:
    """Return the number of rows of every table, whatever the program knows of it."""
    return {
        name: connection.scalar(select(sa.func.count()).select_from(sa.Table(name, sa.MetaData())))
        or 0
        for name in sorted(inspect(connection).get_table_names())
    }


def refuse_unless_empty(engine: Engine) -> None:
    """Refuse a database that somebody has used: nothing is ever written over.

    One that has only been migrated is empty; tables of another program are not.

    Raises:
        BackupRefused: when a table has a row of a person's.
    """
    file = sqlite_file(engine)
    if file and not (file.exists() and file.stat().st_size):
        return
    with engine.connect() as connection:
        names = inspect(connection).get_table_names()
        used = (name for name in names if name not in _OWN and _has_rows(connection, name))
        if next(used, None) or (names and _OURS not in names):
            where = file or engine.url.database
            raise BackupRefused(f"Databasen {where} är inte tom. Ange en tom eller ny databas.")


def _has_rows(connection: Connection, name: str) -> bool:
    return bool(connection.scalar(select(sa.exists().select_from(sa.Table(name, sa.MetaData())))))


def clear(engine: Engine) -> None:
    """Take away the tables of an empty database, so that others can have their place."""
    file = sqlite_file(engine)
    engine.dispose()
    if file:
        # A journal without its database would be read into the new one.
        for path in (file, *(file.with_name(file.name + end) for end in _BESIDE)):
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
    """Put a copy in the place of an empty database of the same kind, whole or not at all."""
    file = sqlite_file(engine)
    if not (file and file.exists() and file.stat().st_size):
        clear(engine)
    if file:
        fill(file, source)  # a server that has the empty database open sees the rows come
    else:
        restore_postgresql(engine, source)


def fill(file: Path, source: Path) -> None:
    """Make a SQLite database out of another, in one transaction of SQLite's own."""
    storage.make_directory(file.parent)
    file.touch()
    storage.close_to_others(file)
    with (
        closing(sqlite3.connect(f"file:{source}?mode=ro&immutable=1", uri=True)) as copied,
        closing(sqlite3.connect(file)) as made,
    ):
        copied.backup(made)
    storage.flush_names(file.parent)
