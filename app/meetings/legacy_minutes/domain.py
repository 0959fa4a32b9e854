"""What is read out of earlier minutes, and what of it may be kept. Pure."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, time
from enum import StrEnum
from typing import Any

from app.kernel.text.sensitive import mask_personal_numbers

SENTENCES = {
    "earlier.number_twice": "§ {number} står två gånger i protokollet från {day}. Rätta numret.",
    "earlier.not_held": "Dagen {day} har inte varit ännu. Ange dagen då sammanträdet hölls.",
}
OWN_CASE = "Protokoll "
"""How the number of a case that holds earlier minutes begins; the day follows."""
WITHHELD = "Sekretess"
"""The heading of a § whose words stay in the file, and the mark on that file."""
MARKED_AS_READ = f"{WITHHELD} enligt protokollet"
"""How the mark begins that a file gets for such §§; it says nothing of the other §§."""


class EarlierCapacity(StrEnum):
    """As what somebody took part."""

    CHAIR = "chair"
    VICE_CHAIR = "vice_chair"
    REGULAR = "regular"
    SUBSTITUTE = "substitute"
    OFFICIAL = "official"


CAPACITY_WORDS = {
    EarlierCapacity.CHAIR: "ordförande",
    EarlierCapacity.VICE_CHAIR: "vice ordförande",
    EarlierCapacity.REGULAR: "ledamot",
    EarlierCapacity.SUBSTITUTE: "ersättare",
    EarlierCapacity.OFFICIAL: "övrig deltagare",
}


@dataclass(frozen=True, slots=True)
class EarlierAttendee:
    """A name in the minutes; it is never taken for one of the people in Klubba."""

    name: str
    capacity: EarlierCapacity = EarlierCapacity.REGULAR
    present: bool = True
    title: str = ""
    replaces: str = ""
    recused_from: tuple[int, ...] = ()
    attests: bool = False
    takes_minutes: bool = False

    @property
    def words(self) -> str:
        """Return what stands beside the name: "ledamot, justerare"."""
        recused = ", ".join(map(str, self.recused_from))
        said = (
            self.title or CAPACITY_WORDS[self.capacity],
            self.replaces and f"tjänstgör för {self.replaces}",
            recused and f"jäv i § {recused}",
            self.attests and "justerare",
            self.takes_minutes and "sekreterare",
            not self.present and "frånvarande",
        )
        return ", ".join(dict.fromkeys(one for one in said if one))


@dataclass(frozen=True, slots=True)
class EarlierParagraphFacts:
    """One §. ``clauses`` lack their "att"; a decision in sentences of its own is ``plain``."""

    number: int
    heading: str
    case_number: str = ""
    background: str = ""
    clauses: tuple[str, ...] = ()
    plain: bool = False
    dispatch_to: tuple[str, ...] = ()
    tables: tuple[tuple[tuple[str, ...], ...], ...] = ()
    withheld: bool = False

    @property
    def kept(self) -> EarlierParagraphFacts:
        """Return what may be stored: of a secret § only its numbers (rule O3)."""
        if not self.withheld:
            return self
        return EarlierParagraphFacts(self.number, WITHHELD, self.case_number, withheld=True)


@dataclass(frozen=True, slots=True)
class EarlierFacts:
    """One meeting as its minutes tell it; what they leave out is empty."""

    held_on: date
    opened_at: time | None = None
    closed_at: time | None = None
    place: str = ""
    attendance: tuple[EarlierAttendee, ...] = ()
    attested_on: date | None = None
    posted_on: date | None = None
    paragraphs: tuple[EarlierParagraphFacts, ...] = ()


def masked(value: Any) -> Any:
    """Return texts without personnummer, however deep they stand (rule GDPR)."""
    if isinstance(value, dict):
        return {name: masked(one) for name, one in value.items()}
    if isinstance(value, list | tuple):
        return [masked(one) for one in value]
    return mask_personal_numbers(value) if isinstance(value, str) else value


def decided(clauses: Iterable[str], *, plain: bool) -> tuple[str, ...]:
    """Return a decision as it is read."""
    return tuple(clause if plain else f"att {clause}" for clause in clauses)


def span(numbers: Iterable[int]) -> str:
    """Return "§§ 1–7" or "§ 4", and nothing of none."""
    found = sorted(numbers)
    if len(found) > 1:
        return f"§§ {found[0]}–{found[-1]}"
    return f"§ {found[0]}" if found else ""
