"""Caches the result of a query in its session, so that one page does not ask the same question twice."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import cast

from sqlalchemy.orm import Session


def memoize[R](session: Session, key: str, load: Callable[[], R]) -> R:
    """Call ``load`` once per read-only session and cache its result under ``key``.

    A writable session calls it every time, because its own writes may have changed the result.
    """
    # ``db`` gives each read-only session this dictionary when it creates the session.
    cache = session.info.get("remembered")
    if cache is None:
        return load()
    if key not in cache:
        cache[key] = load()
    return cast("R", cache[key])


def preload(session: Session, name: str, values_by_id: Mapping[int, object]) -> None:
    """Fill the cache for many rows at once, under the keys "<name> <id>". A session without a cache is unaffected."""
    session.info.get("remembered", {}).update({f"{name} {key}": value for key, value in values_by_id.items()})


@contextmanager
def memoizing(session: Session) -> Iterator[None]:
    """Let :func:`memoize` cache in a writable session too, during a block that writes nothing."""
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
