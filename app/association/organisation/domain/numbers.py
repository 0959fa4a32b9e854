"""The association's number series, and checks of their next number (rule NUM)."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum

from app.kernel.core.errors import DomainError

HIGHEST = 99_999


class Numbered(StrEnum):
    """What gets numbers, as the page heads it."""

    PARAGRAPHS = "Paragrafer i protokollen"
    CASES = "Diariet"
    OUTSIDE = "Beslut utanför sammanträde"


@dataclass(frozen=True, slots=True)
class NumberSeries:
    """One number series in one year.

    ``asked`` is its label in the form, and ``written`` formats a number as it is printed: "§ 57".
    """

    counter: str
    numbered: Numbered
    label: str  # "Nästa § i Styrelsen"
    format_number: Callable[[int], str]

    @property
    def key(self) -> str:
        """The name of its field in a form."""
        return self.counter.replace(":", "_")


def check_next_number(series: NumberSeries, number: int, *, used: int) -> None:
    """Reject a next number that is already used or out of range (rule NUM)."""
    if not 1 <= number <= HIGHEST:
        raise DomainError("association.number_out_of_range", field=series.key, high=HIGHEST)
    if number <= used:
        raise DomainError("association.number_used", field=series.key, used=series.format_number(used), least=used + 1)


def parse_serial(text: str, year: int) -> int | None:
    """Parse the serial out of a printed number such as "§ 57", "2025-14" or "3/25"."""
    match = re.fullmatch(r"[^\d-]*(\d{1,9})(?:\s*[-–/:.]\s*(\d{1,9}))?\D*", text)
    if match is None:
        return None
    first, second = match.groups()
    if second is None:
        return int(first)
    for this_year in (str(year), str(year)[2:]):
        if this_year in {first, second}:
            return int(second if first == this_year else first)
    return None
