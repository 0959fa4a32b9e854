"""Whether the clock goes evenly: what cannot be undone waits when it has just jumped."""

import time
from collections.abc import Callable
from datetime import timedelta

JUMP = timedelta(minutes=5).total_seconds()
SETTLES = timedelta(hours=1).total_seconds()
AWAKE = timedelta(minutes=20).total_seconds()


def _running() -> float:
    """Return the seconds since the machine started, those asleep among them."""
    counter = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
    return time.clock_gettime(counter)


class Pace:
    """Holds the clock against a counter that nobody can set.

    Both count seconds, so summer time is no jump. After a jump nobody knows which time was right:
    the new one is believed when it has lasted for an hour.
    """

    def __init__(
        self, clock: Callable[[], float] = time.time, counter: Callable[[], float] = _running
    ) -> None:
        self._clock, self._counter = clock, counter
        self._began = counter()
        self._apart = clock() - self._began
        self._jumped_at: float | None = None

    def steady(self) -> bool:
        """Say whether no jump has been seen for an hour; ask now and then."""
        counted = self._counter()
        apart = self._clock() - counted
        if abs(apart - self._apart) > JUMP:
            self._jumped_at = counted
        self._apart = apart
        return self._jumped_at is None or counted - self._jumped_at >= SETTLES

    def settled(self) -> bool:
        """Say whether this process has gone long enough to tell a standstill from its own start."""
        return self.steady() and self._counter() - self._began >= AWAKE


_own = Pace()
steady, settled = _own.steady, _own.settled
