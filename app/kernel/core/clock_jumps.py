"""Detect jumps of the system clock, so that irreversible work can wait after one."""

import time
from collections.abc import Callable
from datetime import timedelta

JUMP_THRESHOLD = timedelta(minutes=5).total_seconds()
SETTLING_TIME = timedelta(hours=1).total_seconds()
MIN_PROCESS_AGE = timedelta(minutes=20).total_seconds()


def _uptime() -> float:
    """Seconds since boot, including time spent suspended."""
    clock_id = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
    return time.clock_gettime(clock_id)


class ClockJumpDetector:
    """Compares the wall clock with a monotonic counter, which cannot be set.

    Both count seconds, so daylight saving time is not a jump. After a jump there is no telling
    which time was right; the new time is trusted once it has held for an hour.
    """

    def __init__(self, clock: Callable[[], float] = time.time, counter: Callable[[], float] = _uptime) -> None:
        self._clock, self._counter = clock, counter
        self._started_at = counter()
        self._offset = clock() - self._started_at
        self._jumped_at: float | None = None

    def is_steady(self) -> bool:
        """Whether no jump has been seen for an hour. Call regularly: each call takes a sample."""
        uptime = self._counter()
        offset = self._clock() - uptime
        if abs(offset - self._offset) > JUMP_THRESHOLD:
            self._jumped_at = uptime
        self._offset = offset
        return self._jumped_at is None or uptime - self._jumped_at >= SETTLING_TIME

    def is_settled(self) -> bool:
        """Whether the clock is steady and the process old enough to tell a stall from startup."""
        return self.is_steady() and self._counter() - self._started_at >= MIN_PROCESS_AGE


_detector = ClockJumpDetector()
is_steady, is_settled = _detector.is_steady, _detector.is_settled
