"""Lets slow work on a file tell the web server about itself, so that other requests need not wait for it."""

from collections.abc import Callable
from contextvars import ContextVar
from enum import IntEnum


class Workload(IntEnum):
    """What a request does, from the quickest to the slowest."""

    PAGE = 0
    PARSING = 1  # reading a file, or drawing its pages
    CONVERSION = 2  # running LibreOffice


listener: ContextVar[Callable[[Workload], None] | None] = ContextVar("listener", default=None)
"""Set by ``kernel.http.admission`` for each request."""


def announce(workload: Workload) -> None:
    """Call before slow work, and before waiting for its lock. A reading request may be stopped here, and run again."""
    if notify := listener.get():
        notify(workload)
