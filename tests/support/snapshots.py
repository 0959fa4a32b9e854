"""Named states of the database and the files, each built once for a whole run.

Many tests begin with the same meeting, which takes a thousand statements to hold through the services. A factory marked
``@snapshot`` is a step from one named state to the next, and the steps are the name:

    create_world() > create_closed_meeting(World)

The first test that asks for a name builds it, and the others copy it. A step is copied only onto exactly the state that
it was built on, apart from who is signed in. Once a test has changed anything itself, or patched the program, its state
has no name. The factory then runs as any function, and the summary of the run says how often and where.
"""

import dataclasses
import fcntl
import os
import pickle
import sqlite3
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date
from datetime import time as time_of_day
from enum import Enum
from functools import lru_cache, wraps
from hashlib import sha256
from pathlib import Path
from types import FunctionType
from typing import Any

import pytest
from flask import Flask, has_app_context
from sqlalchemy import inspect
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.database.db import Base
from tests.support import postgres, row_references, table_copies
from tests.support.table_copies import Tables

Files = dict[str, tuple[int, bytes | None]]  # the mode and content of each path; None for a folder


@dataclass(frozen=True)
class Snapshot:
    name: str
    tables: Tables
    files: Files
    result: bytes = b""  # what the last step returned


@dataclass
class _Test:
    """The running test: its application, and the snapshot that it was last given."""

    app: Flask | None = None
    snapshot: Snapshot | None = None
    monkeypatch: pytest.MonkeyPatch | None = None
    harmless_patches: int = 0
    is_in_step: bool = False
    unnamed_steps: list[tuple[str, float]] = field(default_factory=list)


_test = _Test()


def begin(app: Flask, empty: Tables) -> None:
    """Say that the application's database and folder have just been emptied."""
    _test.app, _test.snapshot = app, Snapshot(app.extensions["engine"].name, empty, _read_files(app))


def forget() -> None:
    """Let every factory run, for the rest of the test."""
    _test.snapshot = None


def watch(monkeypatch: pytest.MonkeyPatch) -> None:
    """A copy would bypass a patch, so the first one ends the test's use of snapshots."""
    _test.monkeypatch, _test.harmless_patches = monkeypatch, 0


def allow_patched_address() -> None:
    """Overlook one patch: that of the installation's address, which is part of every name."""
    _test.harmless_patches += 1


def pop_unnamed_steps() -> list[tuple[str, float]]:
    """Return the steps that had to run since the last call, with their seconds."""
    steps, _test.unnamed_steps = _test.unnamed_steps, []
    return steps


def snapshot[**P, R](factory: Callable[P, R]) -> Callable[P, R]:
    """Make a step of a factory whose first argument is the session. A step that is copied or stored commits."""

    @wraps(factory)
    def step(*args: P.args, **kwargs: P.kwargs) -> R:
        if threading.current_thread() is not threading.main_thread():  # a test of a race, where both must run
            return factory(*args, **kwargs)
        session, *arguments = args
        is_outermost, _test.is_in_step = not _test.is_in_step, True
        try:
            if parent := _find_present_snapshot(session):
                name = f"{parent.name} > {_name_step(factory, arguments, kwargs)}"
                _test.snapshot = _copy_or_build(session, name, parent, lambda: factory(*args, **kwargs))
                return row_references.load(session, _test.snapshot.result, also=(arguments, kwargs))
            forget()
            began = time.perf_counter()
            result = factory(*args, **kwargs)
            if is_outermost:
                _test.unnamed_steps.append((factory.__name__, time.perf_counter() - began))
            return result
        finally:
            _test.is_in_step = not is_outermost

    return step


def _find_present_snapshot(session: Session) -> Snapshot | None:
    """Return the test's last snapshot, if its database and files are still exactly that."""
    last, app = _test.snapshot, _test.app
    if last is None or not has_app_context() or session.get_bind() is not app.extensions["engine"] or _is_patched():
        return None
    session.flush()
    return last if (_read_tables(session), _read_files(app)) == (last.tables, last.files) else None


def _is_patched() -> bool:
    patches = vars(_test.monkeypatch).values() if _test.monkeypatch else ()
    return sum(len(undo) if isinstance(undo, list) else bool(undo) for undo in patches) > _test.harmless_patches


def _name_step(factory: Callable[..., Any], arguments: list[Any], keywords: dict[str, Any]) -> str:
    now = clock.now()
    moment = now if now == clock.now() else now.date()  # a clock that is not stopped
    address = _test.app.extensions["settings"].base_url  # decides whether a notice counts
    return f"{factory.__module__}.{factory.__name__}{_describe(arguments)}{_describe(keywords)} at {moment}, {address}"


def _describe(value: Any) -> str:
    """Write an argument in the same way in every process."""
    match value:
        case Base():
            return f"{type(value).__name__}{inspect(value).identity}"
        case None | str() | bytes() | int() | Enum() | date() | time_of_day() | range():
            return repr(value)
        case FunctionType() if "<" not in value.__qualname__:  # neither a lambda nor a closure
            return f"{value.__module__}.{value.__qualname__}"
        case list() | tuple() | dict():
            return f"({', '.join(map(_describe, value.items() if isinstance(value, dict) else value))})"
        case set() | frozenset():
            return f"{{{', '.join(sorted(map(_describe, value)))}}}"
        case _ if dataclasses.is_dataclass(value):
            return type(value).__name__ + _describe([getattr(value, f.name) for f in dataclasses.fields(value)])
    raise TypeError(f"A snapshot cannot be named after a {type(value).__name__}.")


def _copy_or_build(session: Session, name: str, parent: Snapshot, build: Callable[[], Any]) -> Snapshot:
    file = Path(os.environ[postgres.RUN_DIRECTORY], "snapshots", sha256(name.encode()).hexdigest())
    if not file.exists():
        file.parent.mkdir(exist_ok=True)
        with file.with_suffix(".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # another worker may be building it
            if not file.exists():
                result = build()
                session.commit()
                built = Snapshot(
                    name, _read_tables(session), _read_files(_test.app), row_references.dump(session, result)
                )
                file.with_suffix(".new").write_bytes(pickle.dumps(built))
                file.with_suffix(".new").rename(file)
                return built
    stored = _load(file)
    _write_tables(session, parent.tables, stored.tables)
    _write_files(_test.app, parent.files, stored.files)
    return stored


@lru_cache(maxsize=128)
def _load(file: Path) -> Snapshot:
    return pickle.loads(file.read_bytes())


def _read_tables(session: Session) -> Tables:
    connection = session.connection().connection.driver_connection
    read = table_copies.read_sqlite if isinstance(connection, sqlite3.Connection) else table_copies.read_postgresql
    return {name: rows for name, rows in read(connection).items() if "login_session" not in name}


def _write_tables(session: Session, present: Tables, wanted: Tables) -> None:
    if session.get_bind().name == "sqlite":
        session.commit()
        table_copies.write_sqlite(session.get_bind(), present, wanted)
    else:
        table_copies.write_postgresql(session.connection().connection.driver_connection, present, wanted)
        session.commit()


def _get_home(app: Flask) -> Path:
    return app.extensions["settings"].storage_dir.parent


def _read_files(app: Flask) -> Files:
    home = _get_home(app)
    return {
        str(path.relative_to(home)): (path.stat().st_mode, None if path.is_dir() else path.read_bytes())
        for path in home.rglob("*")
    }


def _write_files(app: Flask, present: Files, wanted: Files) -> None:
    assert present.keys() <= wanted.keys(), "a step may not remove files"
    for name in sorted(name for name in wanted if wanted[name] != present.get(name)):
        path, (mode, content) = _get_home(app) / name, wanted[name]
        if content is None:
            path.mkdir(exist_ok=True)
        else:
            path.write_bytes(content)
        path.chmod(mode)
