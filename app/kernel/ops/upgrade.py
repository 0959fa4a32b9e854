"""Migrate an installation's database, with a copy to roll back to when it is SQLite.

``db upgrade``, ``prepare`` and ``run`` all come here. ``restore`` and ``db copy`` do not: they fill
an empty database, and their source is left as it is.
"""

import filecmp
import logging
import os
import re
import shutil
import sqlite3
from collections.abc import Callable
from contextlib import closing
from datetime import timedelta
from itertools import chain, count
from pathlib import Path

import click
from sqlalchemy import Engine
from sqlalchemy.exc import DatabaseError
from sqlalchemy.orm import Session

from app.config import COMMAND
from app.kernel.core import clock
from app.kernel.core.hooks import Hook
from app.kernel.database import engines, outages, storage
from app.kernel.ops import backup_database, schema
from app.kernel.ops.progress import Progress

_COPY_TERM = timedelta(days=30)  # as for the backups
_POSTGRESQL_ADVICE = (
    "PostgreSQL-databaser kopieras inte automatiskt. För att kunna återgå till den tidigare "
    f"versionen krävs en säkerhetskopia som togs med den versionen ({COMMAND} backup). "
    "Se docs/operations/upgrade.md."
)

log = logging.getLogger(__name__)

upgraded: Hook[[], str | None] = Hook()
"""Called outside any transaction when existing data has reached the newest schema. It may return a line to report."""

restored: Hook[[], None] = Hook()
"""Called outside any transaction when a backup, perhaps of an older version, has been restored."""


def upgrade_database(engine: Engine, revision: str, report: Callable[[str], None], progress: Progress) -> None:
    """Migrate to ``revision``, copying a SQLite database first, and report what each step gave.

    The reports are in Swedish. The ``upgraded`` hook is called when existing data has reached the
    newest schema.

    Raises:
        ClickException: the schema is newer or foreign, the revision is unknown, or the copy or
            the migration failed.
    """
    fault = schema.find_problem(engine)
    if fault and fault.advice != outages.UPGRADE_ADVICE:
        raise click.ClickException(str(fault))
    before = _read_revision(engine)
    pending = _count_pending_migrations(before, revision) if fault and before else 0
    if not fault or (before and not pending):
        report(f"Databasen har redan schema {before}. Ingen uppgradering behövs.")
        return
    if before:
        if file := engines.sqlite_path(engine):
            progress("Kopierar databasen")
            report(f"En kopia av databasen före uppgraderingen finns i {_copy_sqlite_file(engine, file)}")
        else:
            report(_POSTGRESQL_ADVICE)
    _migrate(engine, revision, _start_count(progress, pending) if pending else None)
    if revision == "head" and (fault := schema.find_problem(engine)):
        raise click.ClickException(str(fault))
    after = _read_revision(engine)
    if before:
        report(f"Databasen har uppgraderats från schema {before} till {after}.")
        if after == schema.head_revision():
            for line in _run_follow_ups(progress):
                report(line)
    else:
        report(f"Databasen har skapats med schema {after}.")


def _start_count(progress: Progress, total: int) -> Callable[[], None]:
    """Show that no migration is done, and return what counts one more."""
    step = "Uppgraderar databasen"
    applied = count(1)

    def on_applied() -> None:
        done = next(applied)
        progress(step, done, total)
        if done == total:
            progress("Kontrollerar och sparar databasen")

    progress(step, 0, total)
    return on_applied


def _run_follow_ups(progress: Progress) -> list[str]:
    step = "Kontrollerar tidigare uppgifter"
    subscribers = list(upgraded)
    lines = []
    progress(step, 0, len(subscribers))
    for done, subscriber in enumerate(subscribers, start=1):
        try:
            if line := subscriber():
                lines.append(line)
        except Exception as error:  # the upgrade is committed, and the servers must still start
            message = "En kontroll efter uppgraderingen gick inte att göra."
            if problem := storage.diagnose_error(error):
                log.warning("%s %s %s", message, problem.sentence, problem.advice)
            else:
                log.exception(message)
        progress(step, done, len(subscribers))
    return lines


def _read_revision(engine: Engine) -> str:
    if engines.missing_sqlite_path(engine):
        return ""
    with engine.execution_options(readonly=True).connect() as connection:
        return schema.current_revision(connection)


def _count_pending_migrations(current: str, target: str) -> int:
    from alembic.script import ScriptDirectory  # noqa: PLC0415 -- 11 MB that no server needs
    from alembic.script.revision import RevisionError  # noqa: PLC0415

    scripts = ScriptDirectory.from_config(schema.alembic_config("sqlite://"))
    try:
        return len(list(scripts.iterate_revisions(target, current, implicit_base=True)))
    except RevisionError:
        raise click.ClickException(
            f"Databasen kan inte uppgraderas från schema {current} till {target}. "
            f"Det senaste schemat är {schema.head_revision()}."
        ) from None


def _copy_sqlite_file(engine: Engine, file: Path) -> Path:
    """Copy the database, with what is still in its WAL, to one new file beside it."""
    # A directory, so that the journal of a failed or killed copy is removed together with it.
    partial = file.with_name(f".{file.name}.partial")
    refusal = "Databasen har inte uppgraderats, eftersom den inte gick att kopiera"
    # The write lock keeps a second upgrade away from that directory and from the chosen name.
    with backup_database.translate_errors(refusal, file.parent), engine.begin() as connection:
        shutil.rmtree(partial, ignore_errors=True)
        storage.make_directory(partial)
        try:
            snapshot = partial / file.name
            _write_snapshot(file, snapshot)
            prefix = f"{file.name}.schema-{schema.current_revision(connection)}-"
            copy = _keep_snapshot(snapshot, file.parent, prefix)
        finally:
            shutil.rmtree(partial, ignore_errors=True)
        storage.fsync_directory(file.parent)
    return copy


def delete_old_copies(session: Session) -> None:
    """Delete the copies that are older than ``_COPY_TERM``, since no erasure reaches them. Run by the worker."""
    if file := engines.sqlite_path(session.get_bind().engine):
        oldest_kept = f"{clock.local_now() - _COPY_TERM:%Y%m%d-%H%M%S}"
        for path in file.parent.iterdir():
            match = re.fullmatch(rf"{re.escape(file.name)}\.schema-\w+-(\d{{8}}-\d{{6}})(-\d+)?(-wal|-shm)?", path.name)
            if match and match[1] < oldest_kept:
                path.unlink(missing_ok=True)


def _write_snapshot(file: Path, target: Path) -> None:
    with target.open("xb") as snapshot:
        storage.restrict_permissions(target)
        with closing(sqlite3.connect(file)) as source:
            source.execute("VACUUM INTO ?", (str(target),))
        os.fsync(snapshot.fileno())


def _keep_snapshot(snapshot: Path, folder: Path, prefix: str) -> Path:
    """Give the snapshot an unused name, or return an earlier copy with the same bytes.

    systemd retries a failed upgrade every five seconds, and a copy each time would fill the disk.
    """
    for path in sorted(folder.iterdir()):
        if path.name.startswith(prefix) and filecmp.cmp(path, snapshot, shallow=False):
            return path
    name = f"{prefix}{clock.local_now():%Y%m%d-%H%M%S}"
    names = chain([name], (f"{name}-{number}" for number in count(2)))
    paths = map(folder.joinpath, names)
    return snapshot.rename(next(path for path in paths if not os.path.lexists(path)))


def _migrate(engine: Engine, revision: str, on_applied: Callable[[], None] | None) -> None:
    from alembic.util import CommandError  # noqa: PLC0415 -- as above

    try:
        schema.migrate(engine, revision, on_applied=on_applied)
    except CommandError as error:
        raise click.ClickException(str(error)) from None
    except DatabaseError as error:
        message = "Databasen gick inte att uppgradera och är som den var"
        file = engines.sqlite_path(engine)
        paths = [file.parent, file] if file else []
        if problem := storage.diagnose_error(error, *paths):
            raise click.ClickException(f"{message}. {problem.sentence} {problem.advice}") from error
        raise click.ClickException(f"{message}: {outages.first_line(error)}") from error
