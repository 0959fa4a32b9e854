"""A consistent copy of database and files, taken while people write; and putting it back.

The database is copied first, at one moment; then the files, which never change and were on disk
before any row named them, so that every row of the copy finds its file. The copy is made under
another name and gets its own when it is whole.
"""

import fcntl
import json
import os
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field, fields
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import sqlalchemy as sa
from sqlalchemy import Connection, Engine, Table, inspect, select

from app.config import COMMAND, data_home
from app.kernel import backup_database, backup_moving, clock, schema, storage
from app.kernel.backup_database import BackupRefused
from app.kernel.db import Base, make_engine, sqlite_file
from app.kernel.health import Condition, HealthState
from app.kernel.settings import settings
from app.kernel.words import moment_words

FILES = "files"
_LENGTH = 64  # of a SHA-256 in hex


def stored(folder: Path) -> list[Path]:
    """Return the files of a storage, without what is just being written."""
    return sorted(path for path in folder.glob("??/*") if len(path.name) == _LENGTH)


def named(connection: Connection) -> dict[str, str]:
    """Return every file that a row names, {SHA-256: what a person calls it}.

    The columns are those that the models mark with ``NAMES_FILES``, as far as this database,
    which may be of an older version, has them.
    """
    there = inspect(connection)
    tables = set(there.get_table_names())
    found: dict[str, str] = {}
    for table in Base.metadata.tables.values():
        marked = [column.name for column in table.columns if column.info.get(storage.NAMES_FILES)]
        if not marked or table.name not in tables:
            continue
        present = {column["name"] for column in there.get_columns(table.name)}
        for name in present.intersection(marked):
            for sha256, called in _names(connection, table, name):
                found[sha256] = found.get(sha256) or called
    return found


def _names(connection: Connection, table: Table, name: str) -> Iterator[tuple[str, str]]:
    """Give the files in a column, which holds a SHA-256 or a list of {"sha256", "filename"}."""
    column = table.c[name]
    if isinstance(column.type, sa.JSON):
        written = sa.cast(column, sa.Text)
        for (value,) in connection.execute(select(written).where(written != "[]").distinct()):
            for file in json.loads(value) or ():
                yield file["sha256"], file.get("filename", "")
    elif "filename" in table.c:
        for sha256, called in connection.execute(select(column, table.c.filename).distinct()):
            yield sha256, called
    else:
        for (sha256,) in connection.execute(select(column).distinct()):
            yield sha256, ""


def copy(source: Path, target: Path, names: list[str]) -> Iterator[tuple[str, bool]]:
    """Copy files between two storages; give each name and whether it is what the name says.

    What is there and whole already is left, so that a copying that was cut off can go on.
    """
    for name in names:
        kept = storage.place(target, name)
        if not (kept.exists() and storage.is_whole(kept)):
            storage.make_directory(kept.parent)
            with storage.place(source, name).open("rb") as file:
                storage.write_file(kept, file)
        yield name, storage.is_whole(kept)
    for folder in {storage.place(target, name).parent for name in names}:
        storage.flush_names(folder)


def copy_beside(source: Path, target: Path, pattern: str) -> None:
    """Copy a directory's files of one kind, beside those that are there already."""
    for path in sorted(source.rglob(pattern)):
        kept = target / path.relative_to(source)
        if not kept.exists():
            storage.make_directory(kept.parent)
            storage.write_file(kept, path.read_bytes())
            storage.flush_names(kept.parent)


def refuse_newer(version: str) -> None:
    """Refuse a schema that this version of the program does not know.

    Raises:
        BackupRefused: with what to do.
    """
    if version and version not in _numbers():
        raise BackupRefused(
            f"Databasen är gjord av en nyare version av programmet (schema {version}). "
            "Uppgradera programmet först."
        )


def upgrade(engine: Engine) -> None:
    """Migrate a database to the schema of this version of the program."""
    if file := sqlite_file(engine):
        storage.make_directory(file.parent)
    schema.migrate(engine)


def _numbers() -> list[str]:
    """Return the number of every migration, the newest first."""
    from alembic.script import ScriptDirectory  # noqa: PLC0415

    script = ScriptDirectory.from_config(schema.alembic_config("sqlite://"))
    return [revision.revision for revision in script.walk_revisions()]


MANIFEST = "manifest.json"
# The association's own key and authority, when it has made them itself, and its Word templates.
KEYS, TEMPLATES = "seal", "docs_templates"
BESIDE = {KEYS: "*.pem", TEMPLATES: "*.docx"}
FORMAT = 1
LAST = "last-backup.json"  # among the files of the installation: when and where to
_UNFINISHED = "-ofardig-"
_JUST_WRITTEN = 60  # seconds
_NAMED = 20  # missing files that are named


@dataclass(frozen=True, slots=True)
class Manifest:
    """What a backup holds: SHA-256 of every part, numbers of rows, the newest seal then."""

    format: int
    taken_at: str
    database: str  # "database.sqlite3" or "database.dump"
    sha256: str  # of the database
    rows: dict[str, int]
    seal: str  # the SHA-256 of the newest seal
    files: list[str]  # each is named by its own SHA-256
    damaged: list[str]  # those that were not what their names say already when copied
    missing: list[str] = field(default_factory=list)  # named by a row, and lost before the copy
    schema: str = ""  # the migration that the database had come to


def back_up(
    engine: Engine, storage_dir: Path, target: Path, *, allow_missing: bool = False
) -> Manifest:
    """Make a backup in the new directory ``target`` and return its manifest.

    Raises:
        BackupRefused: when the target exists, a file that a row names is not there (unless
            ``allow_missing``), or a program that is needed is missing.
    """
    if os.path.lexists(target):
        raise BackupRefused(f"{target} finns redan. Ange en plats som inte finns.")
    backup_database.refuse_without_data(engine)
    storage.make_directory(target.absolute().parent)
    with _unfinished(target.absolute()) as folder:
        made = _fill(engine, storage_dir, folder, allow_missing=allow_missing)
        storage.flush_names(folder)
    storage.flush_names(target.absolute().parent)
    _note(storage_dir, made, target.absolute())
    return made


@contextmanager
def _unfinished(target: Path) -> Iterator[Path]:
    """Give a directory that gets the target's name when all went well, and goes when it did not.

    It is locked for as long as the process lives, so that the next backup knows what a killed one
    left behind.
    """
    for left in target.parent.glob(f".*{_UNFINISHED}*"):
        with _locked(left) as dead:
            if dead and time.time() - left.stat().st_mtime > _JUST_WRITTEN:
                shutil.rmtree(left, ignore_errors=True)
    folder = Path(tempfile.mkdtemp(prefix=f".{target.name}{_UNFINISHED}", dir=target.parent))
    try:
        with _locked(folder):
            yield folder
        folder.rename(target)  # without the lock: some shares rename nothing that is open
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise


@contextmanager
def _locked(folder: Path) -> Iterator[bool]:
    """Lock a directory if nobody has; where the disk knows no locks, nobody is thought dead."""
    handle = os.open(folder, os.O_RDONLY)
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        yield False
    else:
        yield True
    finally:
        os.close(handle)


def _fill(engine: Engine, storage_dir: Path, folder: Path, *, allow_missing: bool) -> Manifest:
    taken_at = clock.now().isoformat()
    with backup_database.snapshot(engine, folder) as (connection, name):
        rows, seal = backup_database.rows(connection), _seal(connection)
        version = schema.number(connection)
        files = named(connection)
    kept = [path.name for path in stored(storage_dir)]
    missing = sorted(set(files).difference(kept))
    if missing and not allow_missing:
        raise BackupRefused(_missing(storage_dir, [(one, files[one]) for one in missing]))
    storage.make_directory(folder / FILES)
    copied = dict(copy(storage_dir, folder / FILES, kept))
    for kind, place in _beside(storage_dir):
        copy_beside(place, folder / kind, BESIDE[kind])
    storage.close_to_others(folder / name)
    made = Manifest(
        format=FORMAT,
        taken_at=taken_at,
        database=name,
        sha256=_digest(folder / name, flush=True),
        rows=rows,
        seal=seal,
        files=sorted(copied),
        damaged=sorted(file for file, whole in copied.items() if not whole),
        missing=missing,
        schema=version,
    )
    storage.write_file(folder / MANIFEST, json.dumps(asdict(made), ensure_ascii=False).encode())
    return made


def _beside(storage_dir: Path) -> list[tuple[str, Path]]:
    """Return where an installation keeps what is neither rows nor stored files."""
    return [(KEYS, storage_dir.parent / KEYS), (TEMPLATES, data_home() / TEMPLATES)]


def _missing(storage_dir: Path, files: list[tuple[str, str]]) -> str:
    told = [f"  {called or 'PDF-kopia'} ({sha256})" for sha256, called in files[:_NAMED]]
    if (more := len(files) - _NAMED) > 0:
        told.append(f"  och {more} till")
    return "\n".join(
        [
            f"{len(files)} filer som databasen nämner finns inte i {storage_dir}:",
            *told,
            "Är KLUBBA_FILES rätt? Är filerna förlorade: hämta dem ur en äldre säkerhetskopia.",
            "Kopian kan tas utan dem med --allow-missing.",
        ]
    )


def _seal(connection: Connection) -> str:
    table = Base.metadata.tables["audit_seal"]
    newest = select(table.c.sha256).order_by(table.c.id.desc()).limit(1)
    return connection.scalar(newest) or ""


def _note(storage_dir: Path, made: Manifest, target: Path) -> None:
    """Remember the backup where the installation has its files, for those who ask how it is."""
    told = {"taken_at": made.taken_at, "target": str(target), "missing": len(made.missing)}
    with suppress(OSError):  # the backup itself is whole
        storage.make_directory(storage_dir)
        storage.write_file(storage_dir / LAST, json.dumps(told).encode())


def read(source: Path) -> Manifest:
    """Return the manifest of a backup.

    Raises:
        BackupRefused: when there is none that can be read.
    """
    known = {one.name for one in fields(Manifest)}
    try:
        found: dict[str, Any] = json.loads((source / MANIFEST).read_text("utf-8"))
        manifest = Manifest(**{key: value for key, value in found.items() if key in known})
    except (OSError, ValueError, TypeError, AttributeError):
        raise BackupRefused(f"{source} är ingen säkerhetskopia.") from None
    if manifest.format != FORMAT:
        raise BackupRefused("Säkerhetskopian är gjord av en annan version av programmet.")
    refuse_newer(manifest.schema)
    return manifest


def faults(source: Path, manifest: Manifest) -> list[str]:
    """Return in Swedish everything in a backup that is not as the manifest says."""
    found = []
    database = source / manifest.database
    if not database.is_file() or _digest(database) != manifest.sha256:
        found.append("Databasen i säkerhetskopian är skadad.")
    for name in manifest.files:
        path = storage.place(source / FILES, name)
        if not path.is_file():
            found.append(f"Filen {name} saknas i säkerhetskopian.")
        elif name not in manifest.damaged and _digest(path) != name:
            found.append(f"Filen {name} i säkerhetskopian är skadad.")
    return found


def restore(engine: Engine, storage_dir: Path, source: Path) -> Manifest:
    """Put a backup back where there is nothing yet, upgraded to today's schema.

    The files come first, so that a database that is there finds every file. What was cut off can
    be run again: the files that came are left, and the database comes whole or not at all.

    Raises:
        BackupRefused: when something else is there already, or the backup is damaged.
    """
    manifest = read(source)
    there = {path.name for path in stored(storage_dir)}
    if others := there.difference(manifest.files):
        raise BackupRefused(
            f"Det finns redan filer i {storage_dir}, {len(others)} som inte hör till kopian. "
            "Ange en tom mapp."
        )
    backup_database.refuse_unless_empty(engine)
    if manifest.database == backup_database.DUMP and engine.dialect.name == "sqlite":
        raise BackupRefused(
            "Kopian är av en PostgreSQL-databas. Återställ den i en sådan, och flytta den sedan "
            f"med {COMMAND} db copy."
        )
    if found := faults(source, manifest):
        raise BackupRefused("\n".join(found))
    for _ in copy(source / FILES, storage_dir, manifest.files):
        pass
    for kind, place in _beside(storage_dir):
        copy_beside(source / kind, place, BESIDE[kind])
    try:
        _restore_database(engine, source / manifest.database, manifest)
    except BaseException:
        backup_database.clear(engine)
        raise
    return manifest


def _restore_database(engine: Engine, copy: Path, manifest: Manifest) -> None:
    if manifest.database == backup_database.SQLITE and engine.dialect.name != "sqlite":
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder) / copy.name
            backup_database.fill(file, copy)
            old = make_engine(f"sqlite:///{file}")
            upgrade(old)
            copy_all(old, engine)
            old.dispose()
        return
    backup_database.restore(engine, copy)
    plain = sa.create_engine(engine.url)
    with plain.connect() as connection:
        found, version = backup_database.rows(connection), schema.number(connection)
    plain.dispose()
    if found != manifest.rows:
        raise BackupRefused("Den återställda databasen har inte lika många rader som kopian.")
    if version:
        refuse_newer(version)
        upgrade(engine)


def copy_all(source: Engine, target: Engine) -> dict[str, backup_moving.Print]:
    """Fill an empty database, of either kind, with all that another holds.

    Raises:
        BackupRefused: when the target is not empty, or the two are not equal afterwards.
    """
    backup_database.refuse_without_data(source)
    backup_database.refuse_unless_empty(target)
    with source.connect() as connection:
        if schema.number(connection) != schema.wanted():
            raise BackupRefused(f"Uppgradera först databasen: {COMMAND} db upgrade.")
    try:
        backup_database.clear(target)
        upgrade(target)
        return backup_moving.move(source, target)
    except BaseException:
        backup_database.clear(target)
        raise


def _digest(path: Path, *, flush: bool = False) -> str:
    with path.open("rb") as file:
        if flush:
            os.fsync(file.fileno())
        return storage.digest_of(file)


PART = "Säkerhetskopia"
OLD = timedelta(days=2)
_ADVICE = "Låt datorn ta en varje natt, till en annan disk (docs/backup.md)."


def last_backup() -> Iterator[Condition]:
    """Say when the newest backup was taken, and whether something was missing in it."""
    try:
        told = json.loads((settings().storage_dir / LAST).read_text("utf-8"))
        taken_at = datetime.fromisoformat(told["taken_at"])
    except FileNotFoundError:
        state = HealthState.WARNING if settings().production else HealthState.RIGHT
        yield Condition(PART, state, f"Ingen har tagits med {COMMAND} backup.", _ADVICE)
        return
    except OSError as error:
        why = storage.trouble(error) or storage.DiskTrouble.BROKEN
        sentence = f"Det går inte att se när den togs. {why.sentence}"
        yield Condition(PART, HealthState.WARNING, sentence, why.advice)
        return
    except (ValueError, KeyError, TypeError) as error:
        yield Condition(
            PART, HealthState.WARNING, f"Det går inte att se när den togs: {error}", _ADVICE
        )
        return
    when = moment_words(taken_at)
    sentence = f"Den senaste togs {when} och ligger i {told['target']}."
    if clock.now() - taken_at > OLD:
        yield Condition(PART, HealthState.WARNING, sentence, _ADVICE)
    elif told["missing"]:
        sentence = f"{sentence} {told['missing']} filer som databasen nämner fattades."
        advice = "Hämta dem ur en äldre säkerhetskopia: de ska ligga bland installationens filer."
        yield Condition(PART, HealthState.WARNING, sentence, advice)
    else:
        yield Condition(PART, HealthState.RIGHT, sentence)
