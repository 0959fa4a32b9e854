"""A cache that lets a request do slow work, such as parsing an upload, before it takes the database's write lock.

A view calls a ``@reusable`` function inside ``db.reading_ahead``, which records the result or the exception. When the
service makes the same call in its transaction, it gets the recorded outcome at once. So services still take plain bytes
and validate them, also when a command or the worker calls them.
"""

from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps
from typing import Any, cast

_results: ContextVar[dict[Hashable, Any] | None] = ContextVar("results", default=None)
_is_recording = ContextVar("is_recording", default=False)


def reusable[**P, T](reader: Callable[P, T]) -> Callable[P, T]:
    """Decorate a function of hashable arguments that uses no database. Callers must not change its result."""

    @wraps(reader)
    def read(*args: P.args, **kwargs: P.kwargs) -> T:
        results = _results.get()
        key = (reader, args, tuple(kwargs.items()))
        if results is None:  # nothing was read ahead
            return reader(*args, **kwargs)
        if key not in results:
            if not _is_recording.get():
                return reader(*args, **kwargs)
            try:
                results[key] = reader(*args, **kwargs)
            except Exception as error:  # noqa: BLE001 -- raised below
                results[key] = error
        if isinstance(results[key], Exception):
            raise results[key]
        return cast("T", results[key])

    return read


@contextmanager
def recording() -> Iterator[None]:
    """Keep the results of the block's ``reusable`` calls until ``forget`` is called, at the end of the request."""
    _results.set(_results.get() or {})
    token = _is_recording.set(True)
    try:
        yield
    finally:
        _is_recording.reset(token)


def forget() -> None:
    _results.set(None)
