"""The crowded demonstration (crowded.py), loaded once for all worker processes of a test run."""

import fcntl
import os
import shutil
import sqlite3
from contextlib import closing
from datetime import datetime
from hashlib import sha256
from pathlib import Path

from flask import Flask

from app.config import ROOT
from app.kernel.core import clock
from app.kernel.database import db
from tests.support import crowded, database, postgres

TODAY = datetime(2018, 10, 17, 9, 30, tzinfo=clock.STOCKHOLM)


def install_demo(app: Flask, file: Path, files: Path, today: datetime = TODAY, *, may_be_old: bool = False) -> None:
    """Fill an application's SQLite file and storage with the demonstration of a day.

    With ``may_be_old``, that of an earlier run will do if the schema and the demonstration's script are the same.
    """
    folder = ROOT / ".cache" / "demonstration" if may_be_old else Path(os.environ[postgres.RUN_DIRECTORY])
    folder.mkdir(parents=True, exist_ok=True)
    copy = folder / f"{today:%F}-{_hash_schema_and_script(file) if may_be_old else ''}"
    with (folder / f"{today:%F}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (copy / "database").exists():
            for outdated in folder.glob(f"{today:%F}-*"):
                shutil.rmtree(outdated)
            _load(app, file, today)
            shutil.copytree(files, copy / "files")
            shutil.copyfile(file, copy / "unfinished").rename(copy / "database")
            return
    shutil.copyfile(copy / "database", file)
    shutil.copytree(copy / "files", files, dirs_exist_ok=True)


def _hash_schema_and_script(file: Path) -> str:
    with closing(sqlite3.connect(file)) as connection:
        schema = connection.execute("SELECT sql FROM sqlite_master ORDER BY name").fetchall()
    sources = sorted([*(ROOT / "app/devtools").rglob("*.py"), *(ROOT / "demonstration").rglob("*.*")])
    sources += sorted(Path(__file__).parent.glob("crowded.*"))
    return sha256(repr(schema).encode() + b"".join(path.read_bytes() for path in sources)).hexdigest()


def _load(app: Flask, file: Path, today: datetime) -> None:
    with clock.frozen_at(today), app.app_context(), db.new_session() as session, db.committing(session):
        crowded.load(session)
    app.extensions["engine"].dispose()
    with closing(sqlite3.connect(file)) as connection:
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")


def create_empty_database(folder: Path) -> tuple[str, Path]:
    """Create an empty SQLite database with the schema; return its URL and file."""
    prepared = database.prepare_sqlite(folder)
    prepared.clean()
    return prepared.url, Path(prepared.url.removeprefix("sqlite:///"))
