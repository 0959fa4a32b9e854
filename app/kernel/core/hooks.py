"""Hooks that let packages extend each other."""

from collections.abc import Callable, Iterator


class Hook[**P, R]:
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


class QuestionHook[**P, R]:
    """A question that exactly one function answers, so that a missing provider is never taken for "no"."""

    def __init__(self) -> None:
        self.provider: Callable[P, R] | None = None

    def provide(self, function: Callable[P, R]) -> None:
        """Set the provider. The same one may be set again, so the app can be created again."""
        if self.provider is not None and self.provider != function:
            raise RuntimeError(f"{function!r} cannot answer a question that {self.provider!r} already answers")
        self.provider = function

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        """Return the provider's answer."""
        if self.provider is None:
            raise RuntimeError("The question has no provider. Create the app first, or call provide() in a wiring.py")
        return self.provider(*args, **kwargs)
