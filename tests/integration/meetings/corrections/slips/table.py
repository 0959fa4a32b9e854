"""What the two tables of facts are made of."""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple

_MONTHS = [
    "januari",
    "februari",
    "mars",
    "april",
    "maj",
    "juni",
    "juli",
    "augusti",
    "september",
    "oktober",
    "november",
    "december",
]

# The places that print signed minutes, in whole or in part.
SIGNED_MINUTES = """page:minutes.* page:signing.* page:correction.* page:published.* page:decisions.* page:disclosure.*
    page:front.start page:dispatch.extract_file file:protokoll* file:publicerat_protokoll
    mail:circulation mail:extract"""


class Refused(NamedTuple):
    """The fact cannot be corrected at this stage. ``attempt`` returns the page that says what to do instead."""

    attempt: Callable
    advice: str


@dataclass(frozen=True)
class Fact:
    """Something that is entered wrongly, and how it is corrected at each stage from then on.

    Attributes:
        wrong, right: regular expressions for the marker and for the right value.
        reaches: the places that must have the right value, unless they were signed or sent before the correction.
        fields: the form fields that the fact is typed in, as ``endpoint:name``.
        corrections: by stage, or by a range such as ``"entered..locked"``.
        is_outside_minutes: it can be corrected without unlocking them.
        follows_in: places that must follow although they also show something that has been sent.
        stays_in: further places that show a signed or sent document with the marker, by the stage that sends it.
    """

    name: str
    wrong: str
    right: str
    reaches: str
    fields: str
    corrections: dict[str, Callable | Refused]
    is_outside_minutes: bool = False
    follows_in: str = ""
    stays_in: dict[str, str] = field(default_factory=dict)

    def map_stages(self, stages: list[str]) -> dict[str, Callable | Refused]:
        by_stage = {}
        for span, correction in self.corrections.items():
            first, _, last = span.partition("..")
            by_stage |= dict.fromkeys(stages[stages.index(first) : stages.index(last or first) + 1], correction)
        return by_stage


def day(iso: str) -> str:
    """Return a pattern for a day in each of the ways that Klubba writes it."""
    when = date.fromisoformat(iso)
    return rf"{iso}|{when:%Y%m%d}|(?<!\d){when.day} {_MONTHS[when.month - 1][:3]}"


def kronor(amount: int) -> str:
    return rf"(?<!\d){amount:,}(?!\d)".replace(",", " ?")
