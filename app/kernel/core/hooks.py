"""Hooks that let packages extend each other."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Generic, ParamSpec, TypeVar

P = ParamSpec("P")
R = TypeVar("R")


class Hook(Generic[P, R]):
    """A list of subscribers. Subscribing is idempotent, so the app can be created again."""

    def __init__(self) -> None:
        self._subscribers: list[Callable[P, R]] = []

    def subscribe(self, function: Callable[P, R]) -> Callable[P, R]:
        """Add a subscriber. Can be used as a decorator."""
        if function not in self._subscribers:
            self._subscribers.append(function)
        return function

    def __iter__(self) -> Iterator[Callable[P, R]]:
        return iter(self._subscribers)

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> list[R]:
        """Call the subscribers in subscription order and return their results."""
        return [function(*args, **kwargs) for function in self._subscribers]
