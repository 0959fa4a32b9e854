"""Caches what factories create, once per process, and restores it for later tests.

Many tests begin with the same meeting, which takes a thousand statements to hold through the
services. A factory marked ``@cached_factory`` runs the first time it is called with a given
combination of arguments, time and earlier writes; after that its rows and files are copied. After a
request that writes, a rollback or a patch, no copy can be trusted, and the factory runs.
"""

from __future__ import annotations

import io
import json
import pickle
import secrets
import shutil
import sqlite3
import tempfile
from collections import OrderedDict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import wraps
from hashlib import sha256
from pathlib import Path
from typing import Any, ParamSpec, TypeVar
from weakref import WeakSet

import pytest
from flask import Flask, current_app, has_app_context, has_request_context
from sqlalchemy import Engine, event, inspect, select, text
from sqlalchemy.orm import RelationshipDirection, Session, joinedload

from app.kernel.core import clock
from app.kernel.database.db import Base
from tests.support.sqlite_copies import Snapshot

P = ParamSpec("P")
R = TypeVar("R")
Named = dict[type[Any], set[Any]]
_MOST = 64
_READS = ("SELECT", "PRAGMA", "BEGIN", "COMMIT", "SAVEPOINT", "RELEASE", "SHOW", "SET")


@dataclass
class _History:
    """A hash of every write since the database was cleaned; None when it is unknown."""

    engine: Engine | None = None
    written: bytes | None = None
    patched: bool = False


@dataclass
class _CacheEntry:
    """The rows, files and return value of a factory, and the write history after it."""

    rows: Any
    files: Path
    answer: bytes
    named: Named
    written: bytes


_history = _History()
_copies: OrderedDict[bytes, _CacheEntry] = OrderedDict()
_uncommitted: WeakSet[Any] = WeakSet()


def start_history(app: Flask) -> None:
    """Begin a new history: the application's database is empty now."""
    _history.engine = app.extensions["engine"]
    _history.written = None if _history.patched else str(_history.engine.url).encode()


def invalidate_history() -> None:
    """Disable the cache, so that every factory runs, until a new history starts."""
    _history.written = None


def _invalidating_cache(patch: Callable[..., None]) -> Callable[..., None]:
    def noticed(*args: Any, **kwargs: Any) -> None:
        _history.patched = True
        invalidate_history()
        patch(*args, **kwargs)

    return noticed


class _NoticedPatch(pytest.MonkeyPatch):  # type: ignore[misc]
    setattr = _invalidating_cache(pytest.MonkeyPatch.setattr)
    delattr = _invalidating_cache(pytest.MonkeyPatch.delattr)
    setitem = _invalidating_cache(pytest.MonkeyPatch.setitem)  # also for setenv
    delitem = _invalidating_cache(pytest.MonkeyPatch.delitem)
    chdir = _invalidating_cache(pytest.MonkeyPatch.chdir)


@contextmanager
def patching() -> Iterator[pytest.MonkeyPatch]:
    """Yield a monkeypatch whose first use disables the cache, which would bypass the patch."""
    try:
        with _NoticedPatch.context() as patch:
            yield patch
    finally:
        _history.patched = False


def token(session: Session) -> str:
    """Return a token that no row holds; the same one in tests that have the same history."""
    if _history.written is None or session.get_bind() is not _history.engine:
        return secrets.token_urlsafe(32)
    return sha256(_history.written).hexdigest()


@event.listens_for(Engine, "before_cursor_execute")
def _on_statement(connection: Any, _cursor: Any, statement: str, values: Any, *_rest: Any) -> None:
    before = _history.written
    if before is None or statement.lstrip()[:10].upper().startswith(_READS):
        return
    _uncommitted.add(connection)
    if has_request_context():
        invalidate_history()
    else:
        serialized = json.dumps([statement, values], default=_plain)
        _history.written = sha256(before + serialized.encode()).digest()


def _plain(value: Any) -> str:
    return repr(getattr(value, "obj", value))  # psycopg's wrappers shorten what they hold


@event.listens_for(Engine, "commit")
def _committed(connection: Any) -> None:
    _uncommitted.discard(connection)


@event.listens_for(Engine, "rollback")
def _rolled_back(connection: Any) -> None:
    if connection in _uncommitted:
        invalidate_history()


def cached_factory(make: Callable[P, R]) -> Callable[P, R]:
    """Cache the rows, files and result of a factory whose first argument is the session."""
    name = f"{make.__module__}.{make.__qualname__}"

    @wraps(make)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
        session: Any = args[0]
        session.flush()
        key, argument_rows = _compute_cache_key(session, name, args[1:], kwargs)
        if key is None:
            return make(*args, **kwargs)
        if (copy := _copies.get(key)) is not None:
            _copies.move_to_end(key)
            _restore_entry(session, copy)
        else:
            return_value = make(*args, **kwargs)
            if (copy := _store_entry(session, key, return_value)) is None:
                return return_value
        # The first test gets what the others get, so that their order cannot matter.
        return _load_return_value(session, copy, argument_rows)  # type: ignore[no-any-return]

    return wrapper


def _compute_cache_key(session: Session, name: str, args: Any, kwargs: Any) -> tuple[bytes | None, Named]:
    """Return the cache key (None if uncacheable) and the rows that the arguments refer to."""
    if _history.written is None or session.get_bind() is not _history.engine:
        return None, {}
    if not has_app_context():
        return None, {}
    moment = clock.now()
    if moment != clock.now():  # it ticks
        moment = moment.replace(hour=0, minute=0, second=0, microsecond=0)
    try:
        address = current_app.extensions["settings"].base_url  # decides whether a notice counts
        pickled_args, named = _pickle_with_row_keys(session, (name, moment, address, args, sorted(kwargs.items())))
    except (TypeError, AttributeError, pickle.PicklingError):
        return None, {}
    return _history.written + pickled_args, named


def _pickle_with_row_keys(session: Session, thing: Any) -> tuple[bytes, Named]:
    """Pickle a value with ORM rows as their keys; also return the rows it refers to."""
    named: Named = {}

    class Pickler(pickle.Pickler):
        def persistent_id(self, candidate: Any) -> Any:
            if candidate is session:
                return "session"
            if not isinstance(candidate, Base):
                return None
            identity = inspect(candidate).identity
            if identity is None:
                raise pickle.PicklingError("a row without a key")
            named.setdefault(type(candidate), set()).add(identity)
            return type(candidate), identity

    stream = io.BytesIO()
    Pickler(stream).dump(thing)
    return stream.getvalue(), named


def _store_entry(session: Session, key: bytes, return_value: Any) -> _CacheEntry | None:
    session.flush()
    if _history.written is None:
        return None
    try:
        dumped, named = _pickle_with_row_keys(session, return_value)
    except (TypeError, AttributeError, pickle.PicklingError):
        return None
    session.commit()
    files = Path(tempfile.mkdtemp(prefix="kept-", dir=_storage().parent.parent))
    if _storage().exists():  # what has stored nothing yet has no folder
        shutil.copytree(_storage(), files, dirs_exist_ok=True)
    _copies[key] = _CacheEntry(_snapshot_database(session), files, dumped, named, _history.written)
    session.commit()
    if len(_copies) > _MOST:
        _, oldest = _copies.popitem(last=False)
        shutil.rmtree(oldest.files)
    return _copies[key]


def _storage() -> Path:
    folder: Path = current_app.extensions["settings"].storage_dir
    return folder


def _restore_entry(session: Session, copy: _CacheEntry) -> None:
    session.commit()
    _restore_database(session, copy.rows)
    session.commit()
    shutil.copytree(copy.files, _storage(), dirs_exist_ok=True)
    _history.written = copy.written


def _load_return_value(session: Session, copy: _CacheEntry, argument_rows: Named) -> Any:
    session.expire_all()
    rows_by_key = {
        (kind, inspect(row).identity): row
        for kind in {**argument_rows, **copy.named}
        for row in _load_rows_with_parents(session, kind, argument_rows.get(kind, set()) | copy.named.get(kind, set()))
    }

    class Unpickler(pickle.Unpickler):
        def persistent_load(self, row_key: Any) -> Any:
            return session if row_key == "session" else rows_by_key[row_key]

    return_value = Unpickler(io.BytesIO(copy.answer)).load()
    session.commit()  # as a session that has read holds SQLite's lock
    return return_value


def _load_rows_with_parents(session: Session, kind: type[Any], keys: set[Any]) -> list[Any]:
    """Return rows with what they belong to, so that no thread of a test has to ask for it."""
    mapper = inspect(kind)
    if len(mapper.primary_key) > 1:
        return [session.get_one(kind, key) for key in keys]
    parent_relationships = [
        relationship
        for relationship in mapper.relationships
        if relationship.direction is RelationshipDirection.MANYTOONE
    ]
    return list(
        session.scalars(
            select(kind)
            .where(mapper.primary_key[0].in_([key[0] for key in keys]))
            .options(*(joinedload(getattr(kind, relationship.key)) for relationship in parent_relationships))
        ).unique()
    )


def _snapshot_database(session: Session) -> Any:
    raw: Any = session.connection().connection.driver_connection
    if isinstance(raw, sqlite3.Connection):
        session.commit()
        return Snapshot.take(raw)
    copied = {}
    with raw.cursor() as cursor:
        filled = " UNION ALL ".join(f"(SELECT '{t}' FROM {t} LIMIT 1)" for t in Base.metadata.tables)
        for (table,) in cursor.execute(filled).fetchall():
            with cursor.copy(f"COPY {table} TO STDOUT (FORMAT binary)") as copy:
                copied[table] = b"".join(copy)
        cursor.execute(
            "SELECT sequencename, last_value FROM pg_sequences WHERE schemaname = 'public' AND last_value IS NOT NULL"
        )
        return copied, cursor.fetchall()


def _restore_database(session: Session, rows: Any) -> None:
    connection = session.connection()
    raw: Any = connection.connection.driver_connection
    if isinstance(raw, sqlite3.Connection):
        session.commit()
        if not rows.restore(Path(str(connection.engine.url.database))):
            rows.memory.backup(raw)
        return
    copied, sequences = rows
    connection.execute(text("SELECT klubba_test_empty()"))
    with raw.cursor() as cursor:
        cursor.execute("SET LOCAL session_replication_role = replica")
        for table, data in copied.items():
            with cursor.copy(f"COPY {table} FROM STDIN (FORMAT binary)") as copy:
                copy.write(data)
        for name, value in sequences:
            cursor.execute("SELECT setval(%s::regclass, %s)", (name, value))
        cursor.execute("SET LOCAL session_replication_role = origin")
    session.commit()
