"""Memory that belongs to one application. A process of a fleet holds many, and they share none."""

from collections.abc import Callable, Hashable
from functools import lru_cache, wraps
from typing import Any, cast

from flask import current_app


def get_state[T](key: Hashable, create: Callable[[], T]) -> T:
    """Return the current application's value for ``key``, created at its first use."""
    state = current_app.extensions.setdefault("state", {})
    if key not in state:
        state.setdefault(key, create())  # of two threads, the first wins
    return cast("T", state[key])


def cache_per_app[Function: Callable[..., Any]](maxsize: int) -> Callable[[Function], Function]:
    """Like ``lru_cache``, for a function that reads the association's database or files."""

    def decorate(function: Function) -> Function:
        @wraps(function)
        def cached(*arguments: Hashable) -> Any:
            return get_state(function, lambda: lru_cache(maxsize)(function))(*arguments)

        return cast("Function", cached)

    return decorate
