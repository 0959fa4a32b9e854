"""The whole demonstration association, loaded once for all worker processes of a test run."""

from __future__ import annotations

import fcntl
import os
import shutil
import sqlite3
from contextlib import closing
from datetime import datetime
from pathlib import Path

from flask import Flask

from app.devtools.demo import loading
from app.kernel.core import clock
from app.kernel.database import db
from tests.support import database, postgres
from tests.support.kept import invalidate_history

TODAY = datetime(2018, 10, 17, 9, 30, tzinfo=clock.STOCKHOLM)


def install_demo(app: Flask, file: Path, files: Path) -> None:
    """Fill an application's SQLite file and storage with the demonstration of TODAY."""
    invalidate_history()
    cache_dir = Path(os.environ[postgres.RUN_DIRECTORY]) / "demonstration"
    with (cache_dir.parent / "demonstration.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not cache_dir.exists():
            _load(app, file)
            shutil.copytree(files, cache_dir / "files")
            shutil.copyfile(file, cache_dir / "database")
            return
    shutil.copyfile(cache_dir / "database", file)
    shutil.copytree(cache_dir / "files", files, dirs_exist_ok=True)


def _load(app: Flask, file: Path) -> None:
    with clock.frozen_at(TODAY), app.app_context(), db.new_session() as session, db.committing(session):
        loading.load(session)
    app.extensions["engine"].dispose()
    with closing(sqlite3.connect(file)) as connection:
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")


def create_empty_database(folder: Path) -> tuple[str, Path]:
    """Create an empty SQLite database with the schema; return its URL and file."""
    prepared = database.prepare_sqlite(folder)
    prepared.clean()
    return prepared.url, Path(prepared.url.removeprefix("sqlite:///"))
