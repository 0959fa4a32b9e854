"""A step of the progress indicator that the ``stepper`` macro draws."""

import datetime as dt
from dataclasses import dataclass

from app.kernel.text.swedish import format_day


@dataclass(frozen=True, slots=True)
class Step:
    """``state`` is done, current, coming or skipped. With ``at_latest``, ``day`` is a deadline."""

    label: str
    state: str
    day: dt.date | None = None
    note: str = ""
    at_latest: bool = False

    @property
    def date(self) -> str:
        """The day as it is shown under the label: "24 feb", or "senast 24 feb"."""
        if self.day is None:
            return ""
        text = format_day(self.day, "d MMM").replace(".", "")
        return f"senast {text}" if self.at_latest else text
