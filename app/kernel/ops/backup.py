"""Take a consistent backup of the database and files while users write, and restore one.

The database is snapshotted first and the files are copied afterwards. Files are immutable and
are stored before any row refers to them, so every row in the snapshot finds its file. The
backup is built under a temporary name and renamed when it is complete.
"""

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

from app.config import COMMAND
from app.kernel.core import clock
from app.kernel.core.settings import get_home, settings
from app.kernel.database import storage
from app.kernel.database.db import Base
from app.kernel.database.engines import make_engine, sqlite_path
from app.kernel.database.erasure_log import PendingCleanup
from app.kernel.database.storage import DiskStorage, Storage, StorageUnavailableError, get_storage
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.ops import backup_convert, backup_database, file_lock, schema
from app.kernel.ops.backup_database import BackupError
from app.kernel.text.swedish import format_datetime

FILES_DIR = "files"


def find_referenced_files(connection: Connection) -> dict[str, str]:
    """Return {SHA-256: filename} for every file that a row refers to.

    Reads the columns marked with ``FILE_REFERENCE`` that exist in this database, which may have an
    older schema.
    """
    inspector = inspect(connection)
    tables = set(inspector.get_table_names())
    filenames: dict[str, str] = {}
    for table in Base.metadata.tables.values():
        marked = [column.name for column in table.columns if column.info.get(storage.FILE_REFERENCE)]
        if not marked or table.name not in tables:
            continue
        present = {column["name"] for column in inspector.get_columns(table.name)}
        for name in present.intersection(marked):
            for sha256, filename in _read_file_references(connection, table, name):
                filenames[sha256] = filenames.get(sha256) or filename
    return filenames


def _read_file_references(connection: Connection, table: Table, column_name: str) -> Iterator[tuple[str, str]]:
    """Yield (SHA-256, filename) from a column of hashes or of {"sha256", "filename"} lists."""
    column = table.c[column_name]
    if isinstance(column.type, sa.JSON):
        as_text = sa.cast(column, sa.Text)
        for (value,) in connection.execute(select(as_text).where(as_text != "[]").distinct()):
            for file in json.loads(value) or ():
                yield file["sha256"], file.get("filename", "")
    elif "filename" in table.c:
        for sha256, filename in connection.execute(select(column, table.c.filename).distinct()):
            yield sha256, filename
    else:
        for (sha256,) in connection.execute(select(column).where(column.is_not(None)).distinct()):
            yield sha256, ""


def copy_stored_files(source: Storage, target: Storage, names: list[str]) -> list[str]:
    """Copy files as they are, and return the names of those whose copies are damaged.

    Intact files already in the target are skipped, so an interrupted copy can resume.
    """
    damaged = []
    for name in names:
        if target.is_intact(name):
            continue
        with source.open_unverified(name) as file:
            target.write_unverified(name, file)
        if not target.is_intact(name):
            damaged.append(name)
    target.sync(names)
    return damaged


def copy_matching_files(source: Path, target: Path, pattern: str) -> None:
    """Copy the files that match a pattern, without overwriting any."""
    for path in sorted(source.rglob(pattern)):
        destination = target / path.relative_to(source)
        if not destination.exists():
            storage.make_directory(destination.parent)
            storage.write_file(destination, path.read_bytes())
            storage.fsync_directory(destination.parent)


def reject_newer_schema(revision: str) -> None:
    """Reject a schema revision that this version of the program does not know.

    Raises:
        BackupError: with advice.
    """
    if revision and revision not in _list_revisions():
        raise BackupError(
            f"Databasen är gjord av en nyare version av programmet (schema {revision}). Uppgradera programmet först."
        )


def upgrade_schema(engine: Engine) -> None:
    """Migrate a database to the schema of this version of the program."""
    if file := sqlite_path(engine):
        storage.make_directory(file.parent)
    schema.migrate(engine)


def _list_revisions() -> list[str]:
    """Return every migration's revision, newest first."""
    from alembic.script import ScriptDirectory  # noqa: PLC0415

    script = ScriptDirectory.from_config(schema.alembic_config("sqlite://"))
    return [revision.revision for revision in script.walk_revisions()]


MANIFEST = "manifest.json"
# The association's self-generated key and certificate authority, if any, and its Word templates.
KEYS_DIR, TEMPLATES_DIR = "seal", "docs_templates"
EXTRA_FILE_PATTERNS = {KEYS_DIR: "*.pem", TEMPLATES_DIR: "*.docx"}
FORMAT_VERSION = 1
LAST_BACKUP_NOTE = "last-backup.json"  # the time and target
SEAL_NOTE = "newest-seal"  # shows which database the files belong to: see ``cleanup``
_STAGING_MARKER = "-ofardig-"
_GRACE_PERIOD = 60  # seconds
_MAX_MISSING_LISTED = 20


@dataclass(frozen=True, slots=True)
class Manifest:
    """A backup's contents: the SHA-256 of each part, row counts, and the newest seal."""

    format: int
    taken_at: str
    database: str  # "database.sqlite3" or "database.dump"
    sha256: str  # of the database
    rows: dict[str, int]
    seal: str  # the SHA-256 of the newest seal
    files: list[str]  # each is named by its own SHA-256
    damaged: list[str]  # already corrupt when they were copied
    missing: list[str] = field(default_factory=list)  # referred to by a row, but already lost
    schema: str = ""  # the database's migration revision
    url: str = ""  # the installation's public address


def create_backup(engine: Engine, storage_dir: Path, target: Path, *, allow_missing: bool = False) -> Manifest:
    """Back up database, files, keys and templates to the new directory ``target``.

    Returns the manifest, and leaves a note for the health check. The files come from the
    application's storage. The seal's keys are stored beside ``storage_dir``.

    Raises:
        BackupError: if the target exists, a file that a row refers to is missing (unless
            ``allow_missing``), or a required program is not installed.
    """
    if os.path.lexists(target):
        raise BackupError(f"{target} finns redan. Ange en plats som inte finns.")
    backup_database.ensure_exists(engine)
    storage.make_directory(target.absolute().parent)
    with file_lock.hold_files(engine, storage_dir), _staging_directory(target.absolute()) as folder:
        manifest = _write_backup(engine, storage_dir, folder, allow_missing=allow_missing)
        storage.fsync_directory(folder)
    storage.fsync_directory(target.absolute().parent)
    _record_last_backup(manifest, target.absolute(), same_disk=_shares_disk(engine, storage_dir, target))
    return manifest


@contextmanager
def _staging_directory(target: Path) -> Iterator[Path]:
    """Remove abandoned staging directories, then yield one that becomes ``target``.

    It is renamed on success and removed on failure. It is locked while this process lives, so that
    the next backup can recognize and remove what a killed one left behind.
    """
    for leftover in target.parent.glob(f".*{_STAGING_MARKER}*"):
        with file_lock.lock_directory(leftover) as is_abandoned:
            if is_abandoned and time.time() - leftover.stat().st_mtime > _GRACE_PERIOD:
                shutil.rmtree(leftover, ignore_errors=True)
    folder = Path(tempfile.mkdtemp(prefix=f".{target.name}{_STAGING_MARKER}", dir=target.parent))
    try:
        with file_lock.lock_directory(folder):
            yield folder
        folder.rename(target)  # after unlocking: some shares cannot rename an open directory
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise


def _write_backup(engine: Engine, storage_dir: Path, folder: Path, *, allow_missing: bool) -> Manifest:
    """Write the database snapshot, files, keys, templates and manifest to a folder."""
    taken_at = clock.now().isoformat()
    with backup_database.snapshot(engine, folder) as (connection, database_name):
        row_counts, seal = backup_database.count_rows(connection), _read_newest_seal(connection)
        revision = schema.current_revision(connection)
        filenames = find_referenced_files(connection)
        erased = _find_released_files(connection).difference(filenames)
    stored_names = [name for name in get_storage().list_names() if name not in erased]
    missing = sorted(set(filenames).difference(stored_names))
    if missing and not allow_missing:
        raise BackupError(_format_missing_files([(sha256, filenames[sha256]) for sha256 in missing]))
    storage.make_directory(folder / FILES_DIR)
    damaged = copy_stored_files(get_storage(), DiskStorage(folder / FILES_DIR), stored_names)
    for kind, directory in _extra_directories(storage_dir):
        copy_matching_files(directory, folder / kind, EXTRA_FILE_PATTERNS[kind])
    storage.restrict_permissions(folder / database_name)
    manifest = Manifest(
        format=FORMAT_VERSION,
        taken_at=taken_at,
        database=database_name,
        sha256=_digest(folder / database_name, flush=True),
        rows=row_counts,
        seal=seal,
        files=stored_names,
        damaged=damaged,
        missing=missing,
        schema=revision,
        url=settings().base_url,
    )
    storage.write_file(folder / MANIFEST, json.dumps(asdict(manifest), ensure_ascii=False).encode())
    return manifest


def _find_released_files(connection: Connection) -> set[str | None]:
    """Return the files that an erasure has left for the worker to remove."""
    if not inspect(connection).has_table(PendingCleanup.__tablename__):
        return set()
    return set(connection.scalars(select(PendingCleanup.sha256)))


def _extra_directories(storage_dir: Path) -> list[tuple[str, Path]]:
    """Return the directories to back up besides the database and the stored files."""
    return [(KEYS_DIR, storage_dir.parent / KEYS_DIR), (TEMPLATES_DIR, get_home() / TEMPLATES_DIR)]


def _format_missing_files(files: list[tuple[str, str]]) -> str:
    setting = get_storage().setting
    lines = [f"  {filename or 'PDF-kopia'} ({sha256})" for sha256, filename in files[:_MAX_MISSING_LISTED]]
    if (omitted := len(files) - _MAX_MISSING_LISTED) > 0:
        lines.append(f"  och {omitted} till")
    return "\n".join(
        [
            f"{len(files)} filer som databasen nämner finns inte i {get_storage().location}:",
            *lines,
            f"Är {setting} rätt? Är filerna förlorade: hämta dem ur en äldre säkerhetskopia.",
            "Kopian kan tas utan dem med --allow-missing.",
        ]
    )


def _read_newest_seal(connection: Connection) -> str:
    """Return the SHA-256 of the newest audit seal, or ""."""
    table = Base.metadata.tables["audit_seal"]
    newest = select(table.c.sha256).order_by(table.c.id.desc()).limit(1)
    return connection.scalar(newest) or ""


def _shares_disk(engine: Engine, storage_dir: Path, target: Path) -> bool:
    """Say whether a backup is on the file system of the stored files or of a SQLite database."""
    places = []
    if settings().s3 is None:
        places.append(storage_dir if storage_dir.exists() else storage_dir.parent)  # the first file creates it
    if file := sqlite_path(engine):
        places.append(file)
    return target.stat().st_dev in {place.stat().st_dev for place in places if place.exists()}


def _record_last_backup(manifest: Manifest, target: Path, *, same_disk: bool) -> None:
    """Leave a note of the backup in the storage, for the health check."""
    summary = {
        "taken_at": manifest.taken_at,
        "target": str(target),
        "missing": len(manifest.missing),
        "same_disk": same_disk,
    }
    with suppress(OSError, StorageUnavailableError):  # the backup itself has succeeded
        get_storage().write_note(LAST_BACKUP_NOTE, json.dumps(summary).encode())


def read_manifest(source: Path) -> Manifest:
    """Read a backup's manifest.

    Raises:
        BackupError: if it is missing or unreadable, or comes from an incompatible version.
    """
    known_keys = {manifest_field.name for manifest_field in fields(Manifest)}
    try:
        parsed: dict[str, Any] = json.loads((source / MANIFEST).read_text("utf-8"))
        manifest = Manifest(**{key: value for key, value in parsed.items() if key in known_keys})
    except OSError, ValueError, TypeError, AttributeError:
        raise BackupError(f"{source} är ingen säkerhetskopia.") from None
    if manifest.format != FORMAT_VERSION:
        raise BackupError("Säkerhetskopian är gjord av en annan version av programmet.")
    reject_newer_schema(manifest.schema)
    return manifest


def find_damage(source: Path, manifest: Manifest) -> list[str]:
    """Describe, in Swedish, everything in a backup that does not match its manifest."""
    problems = []
    database = source / manifest.database
    if not database.is_file() or _digest(database) != manifest.sha256:
        problems.append("Databasen i säkerhetskopian är skadad.")
    for name in manifest.files:
        path = storage.path_for(source / FILES_DIR, name)
        if not path.is_file():
            problems.append(f"Filen {name} saknas i säkerhetskopian.")
        elif name not in manifest.damaged and _digest(path) != name:
            problems.append(f"Filen {name} i säkerhetskopian är skadad.")
    return problems


def restore(engine: Engine, storage_dir: Path, source: Path) -> Manifest:
    """Restore a backup into an empty installation and migrate it to the current schema.

    The files come first, so that a restored database finds all of them. An interrupted restore can
    be run again: files already copied are kept, and the database is restored atomically.

    Raises:
        BackupError: if the installation is not empty, or the backup is damaged.
    """
    manifest = read_manifest(source)
    files = get_storage()
    if unrelated := set(files.list_names()).difference(manifest.files):
        raise BackupError(
            f"Det finns redan filer i {files.location}, {len(unrelated)} som inte hör till "
            f"kopian. Ange en tom {'bucket' if settings().s3 else 'mapp'}."
        )
    backup_database.ensure_empty(engine)
    if manifest.database == backup_database.DUMP_FILENAME and engine.dialect.name == "sqlite":
        raise BackupError(
            f"Kopian är av en PostgreSQL-databas. Återställ den i en sådan, och flytta den sedan med {COMMAND} db copy."
        )
    if problems := find_damage(source, manifest):
        raise BackupError("\n".join(problems))
    with file_lock.hold_files(engine, storage_dir):
        damaged = copy_stored_files(DiskStorage(source / FILES_DIR), files, manifest.files)
        if changed := sorted(set(damaged).difference(manifest.damaged)):
            raise BackupError(f"Filen {changed[0]} blev skadad när den sparades i {files.location}.")
        for kind, directory in _extra_directories(storage_dir):
            copy_matching_files(source / kind, directory, EXTRA_FILE_PATTERNS[kind])
        try:
            _restore_database(engine, source / manifest.database, manifest)
        except BaseException:
            backup_database.clear(engine)
            raise
        files.remove_note(SEAL_NOTE)
    return manifest


def _restore_database(engine: Engine, backup_file: Path, manifest: Manifest) -> None:
    """Restore the database, converting from SQLite if needed; verify and migrate it."""
    if manifest.database == backup_database.SQLITE_FILENAME and engine.dialect.name != "sqlite":
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder) / backup_file.name
            backup_database.copy_sqlite(file, backup_file)
            sqlite_engine = make_engine(f"sqlite:///{file}")
            upgrade_schema(sqlite_engine)
            copy_database(sqlite_engine, engine)
            sqlite_engine.dispose()
        return
    backup_database.restore(engine, backup_file)
    plain_engine = sa.create_engine(engine.url)
    with plain_engine.connect() as connection:
        row_counts, revision = (backup_database.count_rows(connection), schema.current_revision(connection))
    plain_engine.dispose()
    if row_counts != manifest.rows:
        raise BackupError("Den återställda databasen har inte lika många rader som kopian.")
    if revision:
        reject_newer_schema(revision)
        upgrade_schema(engine)


def copy_database(source: Engine, target: Engine) -> dict[str, backup_convert.Fingerprint]:
    """Copy a whole database into an empty one, which may be of the other dialect.

    Raises:
        BackupError: if the target is not empty, or the two differ afterwards.
    """
    backup_database.ensure_exists(source)
    backup_database.ensure_empty(target)
    with source.connect() as connection:
        if schema.current_revision(connection) != schema.head_revision():
            raise BackupError(f"Uppgradera först databasen: {COMMAND} db upgrade.")
    try:
        backup_database.clear(target)
        upgrade_schema(target)
        return backup_convert.copy_rows(source, target)
    except BaseException:
        backup_database.clear(target)
        raise


def _digest(path: Path, *, flush: bool = False) -> str:
    """Return a file's SHA-256, first syncing it to disk if ``flush`` is set."""
    with path.open("rb") as file:
        if flush:
            os.fsync(file.fileno())
        return storage.hash_file(file)


CHECK_NAME = "Säkerhetskopia"
MAX_AGE = timedelta(days=2)
_ADVICE = "Låt datorn ta en varje natt, till en annan disk (docs/operations/backup.md)."


def read_last_backup() -> Any:
    return json.loads(get_storage().read_note(LAST_BACKUP_NOTE))


def check_last_backup() -> Iterator[CheckResult]:
    """Report when the latest backup was taken, and whether it lacked any files or shares the data's disk."""
    try:
        summary = read_last_backup()
        taken_at = datetime.fromisoformat(summary["taken_at"])
    except FileNotFoundError:
        state = HealthState.WARNING if settings().production else HealthState.OK
        yield CheckResult(CHECK_NAME, state, f"Ingen har tagits med {COMMAND} backup.", _ADVICE)
        return
    except StorageUnavailableError as error:
        sentence = f"Det går inte att se när den togs. {error.reason}"
        yield CheckResult(CHECK_NAME, HealthState.WARNING, sentence, error.advice)
        return
    except OSError as error:
        problem = storage.diagnose_error(error) or storage.DiskProblem.BROKEN
        sentence = f"Det går inte att se när den togs. {problem.sentence}"
        yield CheckResult(CHECK_NAME, HealthState.WARNING, sentence, problem.advice)
        return
    except (ValueError, KeyError, TypeError) as error:
        yield CheckResult(CHECK_NAME, HealthState.WARNING, f"Det går inte att se när den togs: {error}", _ADVICE)
        return
    when = format_datetime(taken_at)
    sentence = f"Den senaste togs {when} och ligger i {summary['target']}."
    if clock.now() - taken_at > MAX_AGE:
        yield CheckResult(CHECK_NAME, HealthState.WARNING, sentence, _ADVICE)
    elif summary["missing"]:
        sentence = f"{sentence} {summary['missing']} filer som databasen nämner fattades."
        advice = "Hämta dem ur en äldre säkerhetskopia: de ska ligga bland installationens filer."
        yield CheckResult(CHECK_NAME, HealthState.WARNING, sentence, advice)
    elif summary.get("same_disk") and settings().production:
        sentence = f"{sentence} Det är samma disk som Klubbas data, så ett diskfel förstör båda."
        advice = "Montera en annan disk på mappen, ange den i /etc/fstab och ta en ny säkerhetskopia."
        yield CheckResult(CHECK_NAME, HealthState.WARNING, sentence, advice)
    else:
        yield CheckResult(CHECK_NAME, HealthState.OK, sentence)
