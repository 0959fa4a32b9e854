"""A step of the progress indicator that the ``stepper`` macro draws."""

import datetime as dt
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Step:
    """``state`` is done, current, coming or skipped."""

    label: str
    state: str
    day: dt.date | None = None
    note: str = ""

    @property
    def date(self) -> str:
        """The day as it is shown under the label."""
        return self.day.isoformat() if self.day else ""
