"""Caches the result of a query in its session, so that one request does not ask the same question twice.

A read-only session keeps a result until it is closed. A writable one forgets all results as soon as it writes, takes a
lock or ends its transaction, since any of them may then have changed.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import Any, cast

from sqlalchemy import Connection, Engine, event
from sqlalchemy.orm import Session

_RESULTS = "results since the last write"
# A statement that is anything else, such as a rollback to a savepoint, counts as a write.
_READ = re.compile(r"\s*SELECT\b")
_LOCK = re.compile(r" FOR (?:NO KEY |KEY )?(?:UPDATE|SHARE)\b|_advisory_")


def memoize[R](session: Session, key: str, load: Callable[[], R]) -> R:
    """Return the result that the session has under ``key``; call ``load`` if it has none."""
    cache = _get_cache(session)
    if key not in cache:
        cache[key] = load()
    return cast("R", cache[key])


def preload(session: Session, name: str, values_by_id: Mapping[int, object]) -> None:
    """Fill the cache for many rows at once, under the keys "<name> <id>"."""
    _get_cache(session).update({f"{name} {key}": value for key, value in values_by_id.items()})


def _get_cache(session: Session) -> dict[str, Any]:
    """Return the session's results, after writing its pending changes as a query would."""
    if "remembered" in session.info:  # ``db`` gives each read-only session this dictionary
        return cast("dict[str, Any]", session.info["remembered"])
    if not session.autoflush:
        return {}
    session.flush()
    return cast("dict[str, Any]", session.connection().info.setdefault(_RESULTS, {}))


def install(engine: Engine) -> None:
    event.listen(engine, "before_cursor_execute", _forget_unless_read)
    for name in ("begin", "commit", "rollback"):
        event.listen(engine, name, _forget)


def _forget_unless_read(connection: Connection, _cursor: Any, sql: str, *_: Any) -> None:
    if _RESULTS in connection.info and (not _READ.match(sql) or _LOCK.search(sql)):
        _forget(connection)


def _forget(connection: Connection) -> None:
    if not connection.invalidated:
        connection.info.pop(_RESULTS, None)


@contextmanager
def memoizing(session: Session) -> Iterator[None]:
    """Let :func:`memoize` keep its results during a block whose writes affect none of them."""
    if "remembered" in session.info:
        yield
        return
    session.flush()
    session.info["remembered"] = {}
    try:
        yield
    finally:
        del session.info["remembered"]


@contextmanager
def batch(session: Session) -> Iterator[None]:
    """Enclose a series of similar writes in one transaction, during which ``memoize_in_batch`` keeps its results."""
    session.info["batch"] = {}
    try:
        yield
    finally:
        del session.info["batch"]


def memoize_in_batch[R](session: Session, key: str, load: Callable[[], R]) -> R:
    """As ``memoize``, but also once for a whole ``batch``. The batch's writes must not affect the result."""
    cache = session.info.get("batch")
    if cache is None:
        return memoize(session, key, load)
    if key not in cache:
        cache[key] = load()
    return cast("R", cache[key])
