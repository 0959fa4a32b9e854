"""Find the page numbers for a report's table of contents without holding a write lock (ADR 46).

The numbers come from converting a trial rendering, the "probe", to PDF with LibreOffice. That is too slow to do in a
write transaction. So a view with ``@measures_pages`` is aborted when it reaches a probe, the probe is converted outside
the transaction, and the view is run again with the numbers at hand.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from functools import wraps

from sqlalchemy.orm import Session

from app.documents.pdf import libreoffice
from app.documents.pdf.page_numbers import read_page_numbers
from app.kernel.database import db

Measure = Callable[[bytes], list[str]]

_MAX_INTERRUPTIONS = 4  # freezing a report measures two layouts, and it may be edited meanwhile
# The function that turns a probe into page numbers within ``measures_pages`` or ``measuring_in_place``.
_measure: ContextVar[Measure | None] = ContextVar("measure", default=None)


class _UnmeasuredError(Exception):
    """Ends a transaction, so that ``probe`` can be converted outside it."""

    def __init__(self, probe: bytes) -> None:
        super().__init__()
        self.probe = probe


def find_measure(session: Session) -> Measure | None:
    """Return a function from a probe to its page numbers; None without LibreOffice, or if it would block writers."""
    if libreoffice.find_executable() is None:
        return None
    return _measure.get() or (read_page_numbers if db.is_read_only(session) else None)


@contextmanager
def _using(measure: Measure) -> Iterator[None]:
    token = _measure.set(measure)
    try:
        yield
    finally:
        _measure.reset(token)


def measuring_in_place() -> AbstractContextManager[None]:
    """Convert inside the transaction. Only for a database that nobody else uses yet."""
    return _using(read_page_numbers)


def measures_pages[**P, R](view: Callable[P, R]) -> Callable[P, R]:
    """Decorate a view that stores reports, so that they get page numbers.

    The view may be rolled back and run again, so it must have one transaction, and read no upload or one-time code.
    """

    @wraps(view)
    def run(*args: P.args, **kwargs: P.kwargs) -> R:
        measured: dict[bytes, list[str]] = {}

        def look_up(probe: bytes) -> list[str]:
            if probe not in measured and len(measured) < _MAX_INTERRUPTIONS:
                raise _UnmeasuredError(probe)
            return measured.get(probe, [])  # after too many interruptions, go without page numbers

        while True:
            try:
                with _using(look_up):
                    return view(*args, **kwargs)
            except _UnmeasuredError as unmeasured:
                db.close_session()  # whatever the view has read since would hold the lock
                measured[unmeasured.probe] = read_page_numbers(unmeasured.probe)

    return run
