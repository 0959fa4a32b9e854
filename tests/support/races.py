"""Let a second worker act at an exact point in the work of the first, without threads."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from sqlalchemy import event
from sqlalchemy.orm import Session


@contextmanager
def overtaken(by: Callable[[], object], *, at: str) -> Iterator[None]:
    """Call ``by`` when the session event ``at`` first occurs in the block; fail if it never does."""
    waiting = [by]

    def overtake(*_: object) -> None:
        if waiting:
            waiting.pop()()

    event.listen(Session, at, overtake)
    try:
        yield
    finally:
        event.remove(Session, at, overtake)
    assert not waiting
