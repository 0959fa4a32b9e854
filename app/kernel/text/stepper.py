"""A step of the progress indicator that the ``stepper`` macro draws."""

import datetime as dt
from dataclasses import dataclass

from app.kernel.text.swedish import format_day


@dataclass(frozen=True, slots=True)
class Step:
    """``state`` is done, current, coming or skipped."""

    label: str
    state: str
    day: dt.date | None = None
    note: str = ""

    @property
    def date(self) -> str:
        """The day as it is shown under the label: "24 feb"."""
        if self.day is None:
            return ""
        return format_day(self.day, "d MMM").replace(".", "")
