"""A callback by which slow work reports its progress, and its display in a terminal or a log."""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Protocol, TextIO

_LOG_PARTS = 4  # a log gets a line for each quarter of a count
_LOG_SILENCE = 15  # and one more after so many seconds without any


class Progress(Protocol):
    """Called when a step begins, with its name in Swedish and without a full stop.

    A step that can be counted is reported with ``done`` at 0, and again as that grows towards ``total``.
    """

    def __call__(self, step: str, done: int = 0, total: int = 0) -> None: ...


def ignore_progress(step: str, done: int = 0, total: int = 0) -> None:
    """A ``Progress`` that shows nothing."""


second_display: ContextVar[Progress] = ContextVar("second_display", default=ignore_progress)
"""Gets everything that ``show_progress`` shows. ``klubba run`` sets it to its progress page."""


@contextmanager
def show_progress() -> Iterator[Progress]:
    """Show progress on stderr, which leaves stdout to the command's result."""
    display = _Terminal(sys.stderr) if sys.stderr.isatty() else _Log(sys.stderr)

    def show(step: str, done: int = 0, total: int = 0) -> None:
        display(step, done, total)
        second_display.get()(step, done, total)

    try:
        yield show
    finally:
        if isinstance(display, _Terminal):
            display.end_line()


def _format_line(step: str, done: int, total: int) -> str:
    return f"{step}: {done} av {total}" if total else f"{step} …"


class _Terminal:
    """Shows a step on one line, which each new count overwrites."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream
        self._open_step = ""  # the step whose line has no newline yet

    def __call__(self, step: str, done: int = 0, total: int = 0) -> None:
        if step != self._open_step:
            self.end_line()
        self._stream.write(f"\r{_format_line(step, done, total)}")
        self._open_step = step
        if done >= total:
            self.end_line()
        self._stream.flush()

    def end_line(self) -> None:
        if self._open_step:
            self._stream.write("\n")
            self._open_step = ""


class _Log:
    """Writes a line when the step or its quarter changes, or after a silence, since a log cannot be overwritten."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream
        self._last_step_and_part = ("", 0)
        self._written_at = 0.0

    def __call__(self, step: str, done: int = 0, total: int = 0) -> None:
        step_and_part = (step, done * _LOG_PARTS // total if total else 0)
        now = time.monotonic()
        if step_and_part != self._last_step_and_part or now - self._written_at >= _LOG_SILENCE:
            self._stream.write(f"{_format_line(step, done, total)}\n")
            self._stream.flush()
            self._last_step_and_part = step_and_part
            self._written_at = now
