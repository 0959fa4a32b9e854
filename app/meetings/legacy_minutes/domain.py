"""Imported minutes: their text, confirmed decisions, and what may be stored. Pure."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, time
from enum import StrEnum
from typing import Any

from app.kernel.text.sensitive_content import mask_personal_numbers

SENTENCES = {
    "earlier.number_twice": "§ {number} står två gånger i protokollet från {day}. Rätta numret.",
    "earlier.not_held": "Datumet {day} ligger i framtiden. Ange dagen då sammanträdet hölls.",
    "earlier.no_decision": "§ {number} saknar beslutstext. Skriv beslutet eller ta bort krysset.",
}
SEE_FILE = "Se filen"
"""The heading of a § in the confirmed range whose text has not been told apart."""
NO_HEADING = "Utan rubrik"

TextBlock = Mapping[str, Any]
"""A paragraph, with ``text`` and ``bold``, or a table, with ``rows`` of texts."""

OWN_CASE = "Protokoll "
"""How the number of a case that holds earlier minutes begins; the day follows."""
WITHHELD = "Sekretess"
"""The heading of a § whose words stay in the file, and the mark on that file."""
MARKED_AS_READ = f"{WITHHELD} enligt protokollet"
"""How the mark begins that a file gets for such §§; it says nothing of the other §§."""


class EarlierCapacity(StrEnum):
    """The role in which somebody attended."""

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
    """A name in imported minutes; it is never matched to a person in Klubba."""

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
        """The roles shown beside the name: "ledamot, justerare"."""
        recused = ", ".join(map(str, self.recused_from))
        parts = (
            self.title or CAPACITY_WORDS[self.capacity],
            self.replaces and f"tjänstgör för {self.replaces}",
            recused and f"jäv i § {recused}",
            self.attests and "justerare",
            self.takes_minutes and "sekreterare",
            not self.present and "frånvarande",
        )
        return ", ".join(dict.fromkeys(part for part in parts if part))


@dataclass(frozen=True, slots=True)
class EarlierParagraphFacts:
    """One § as it is written. ``decision`` is only a suggestion until it is ``confirmed``."""

    number: int
    heading: str
    case_number: str = ""
    blocks: tuple[TextBlock, ...] = ()
    decision: tuple[str, ...] = ()
    confirmed: bool = False
    withheld: bool = False

    @property
    def kept(self) -> EarlierParagraphFacts:
        """The part that may be stored: of a secret § only its numbers (rule O3)."""
        if not self.withheld:
            return self
        return EarlierParagraphFacts(self.number, WITHHELD, self.case_number, withheld=True)


@dataclass(frozen=True, slots=True)
class EarlierFacts:
    """One meeting as its imported minutes describe it; what they leave out is empty.

    ``outside`` is the text ``before`` and ``after`` the §§ and in the ``margins``. It is not stored
    when anything is ``withheld``: a list of contents or an annex may repeat a secret § (rule O3).
    """

    held_on: date
    opened_at: time | None = None
    closed_at: time | None = None
    place: str = ""
    attested_on: date | None = None
    posted_on: date | None = None
    paragraphs: tuple[EarlierParagraphFacts, ...] = ()
    outside: Mapping[str, Sequence[TextBlock]] = field(default_factory=dict)
    withheld: bool = False


def join_text(blocks: Iterable[TextBlock]) -> str:
    """Return a line for each paragraph and row, with tabs between cells."""
    return "\n".join(block["text"] if "text" in block else "\n".join(map("\t".join, block["rows"])) for block in blocks)


def skip_heading(blocks: Sequence[TextBlock], heading: str) -> Sequence[TextBlock]:
    """Drop the first blocks of a § when they only repeat its ``heading``."""
    words = set(re.findall(r"\w+", heading.lower()))
    for n, block in enumerate(blocks):
        if not words.issuperset(re.findall(r"\w+", join_text([block]).lower())):
            return blocks[n:]
    return ()


def split_decision(lines: Sequence[str]) -> tuple[tuple[str, ...], bool]:
    """Return the decision's lines without "att", and whether they are plain (not att-satser)."""
    if all(line.lower().startswith("att ") for line in lines):
        return tuple(line[len("att ") :] for line in lines), False
    return tuple(lines), True


def mask_nested(node: Any) -> Any:
    """Mask every personnummer in a text, or in nested lists and dicts of texts (rule GDPR)."""
    if isinstance(node, dict):
        return {name: mask_nested(child) for name, child in node.items()}
    if isinstance(node, list | tuple):
        return [mask_nested(child) for child in node]
    return mask_personal_numbers(node) if isinstance(node, str) else node


def format_decision_lines(clauses: Iterable[str], *, plain: bool) -> tuple[str, ...]:
    """Return a decision's clauses for display, each with "att" unless it is plain."""
    return tuple(clause if plain else f"att {clause}" for clause in clauses)


def format_paragraph_range(numbers: Iterable[int]) -> str:
    """Return "§§ 1–7" or "§ 4"; empty for no numbers."""
    sorted_numbers = sorted(numbers)
    if len(sorted_numbers) > 1:
        return f"§§ {sorted_numbers[0]}–{sorted_numbers[-1]}"
    return f"§ {sorted_numbers[0]}" if sorted_numbers else ""
