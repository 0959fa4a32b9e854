"""Passages that may need masking, the decisions on them, and what stands in the place of a masked one. Pure."""

import hashlib
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import NamedTuple


class Kind(StrEnum):
    """What a finding or a masked passage is."""

    PERSONAL_NUMBER = "personal_number"
    TELEPHONE = "telephone"
    EMAIL = "email"
    CONFIDENTIALITY = "confidentiality"
    PERSONAL_DATA = "personal_data"  # masked by hand


class Verdict(StrEnum):
    """What a person has decided about a finding; the latest decision holds."""

    MASK = "mask"
    STAND = "stand"
    UNDONE = "undone"


KIND_WORDS: Mapping[Kind, str] = {
    Kind.PERSONAL_NUMBER: "personnummer",
    Kind.TELEPHONE: "telefonnummer",
    Kind.EMAIL: "e-postadress",
    Kind.CONFIDENTIALITY: "sekretess",
    Kind.PERSONAL_DATA: "personuppgift",
}
LOG_LABELS: Mapping[Kind, str] = {
    Kind.PERSONAL_NUMBER: "ett personnummer",
    Kind.TELEPHONE: "ett telefonnummer",
    Kind.EMAIL: "en e-postadress",
    Kind.CONFIDENTIALITY: "en uppgift som omfattas av sekretess",
    Kind.PERSONAL_DATA: "en personuppgift",
}
# What the office may say that a passage masked by hand is.
BY_HAND = (Kind.PERSONAL_DATA, Kind.CONFIDENTIALITY)

_EXPLANATIONS: Mapping[str, str] = {
    "personnummer": "Personnummer publiceras inte (3 kap. 10 § lagen (2018:218) med kompletterande "
    "bestämmelser till EU:s dataskyddsförordning).",
    "telefonnummer": "Telefonnummer till enskilda publiceras inte när de inte behövs för att "
    "förstå beslutet (artikel 5.1 c i EU:s dataskyddsförordning).",
    "e-postadress": "E-postadresser till enskilda publiceras inte när de inte behövs för att "
    "förstå beslutet (artikel 5.1 c i EU:s dataskyddsförordning).",
    "personuppgift": "Uppgifter om enskilda personer publiceras inte när de inte behövs för att "
    "förstå beslutet (artikel 5.1 c i EU:s dataskyddsförordning).",
}
MASK = re.compile(r"\[maskat: ([^\[\]]+)\]")
"""What stands where something was masked; the group is why."""


@dataclass(frozen=True, slots=True)
class Passage:
    """A span of text in the minutes: the path of a text, and character offsets into it.

    A path is "paragrafer.3.bakgrund.0.stycke". An empty span stands for the whole §.
    """

    path: str
    start: int = 0
    end: int = 0

    @property
    def place(self) -> int | None:
        """The index of the passage's §; None on the front page."""
        head, _, rest = self.path.partition(".")
        return int(rest.split(".", 1)[0]) if head == "paragrafer" else None

    @property
    def whole(self) -> bool:
        """Say whether the whole § is meant."""
        return self.start == self.end


def hash_finding_key(key: str) -> str:
    """Shorten a finding's key to an identifier for URLs and forms."""
    return hashlib.sha256(key.encode()).hexdigest()[:12]


@dataclass(frozen=True, slots=True)
class SecrecyFinding:
    """Something that a person must decide to mask or leave visible.

    ``before``, ``text`` and ``after`` are shown to the office alone. ``grounds`` say why a § is
    thought to be confidential, ``provision`` what the register's mark names.
    """

    key: str
    kind: Kind
    passage: Passage
    where: str
    before: str = ""
    text: str = ""
    after: str = ""
    grounds: tuple[str, ...] = ()
    provision: str = ""


@dataclass(frozen=True, slots=True)
class Decision:
    """What somebody has decided about a finding, or a passage masked by hand."""

    key: str
    kind: Kind
    verdict: Verdict
    passage: Passage
    provision: str = ""
    reason: str = ""


class MarkedName(NamedTuple):
    """A name by which any § can tell of a marked case, such as that of an initiative."""

    name: str
    case_number: str
    provision: str
    since: date = date.min  # earlier minutes cannot mean the case by these words


class ParagraphGround(NamedTuple):
    """One reason why a § is secret."""

    paragraph_id: int
    number: int | None
    provision: str
    mark_table: str
    mark_id: int
    is_own: bool | None  # the mark is on the § itself, or on its item, case or record


def format_mask(kind: Kind, provision: str = "") -> str:
    """Return "[maskat: personnummer]" or "[maskat: sekretess, 21 kap. 1 § OSL]"."""
    clean = provision.translate({ord("["): None, ord("]"): None}).strip()
    return f"[maskat: {KIND_WORDS[kind]}{f', {clean}' if clean else ''}]"


def explain_mask(mask_label: str) -> str:
    """Explain in a Swedish sentence why something was masked, given the mask's label."""
    standard_text = _EXPLANATIONS.get(mask_label)
    if standard_text:
        return standard_text
    provision = mask_label.removeprefix(KIND_WORDS[Kind.CONFIDENTIALITY]).lstrip(", ")
    return f"Uppgiften omfattas av sekretess ({provision})." if provision else "Sekretess."


_AROUND = 90  # letters on each side of the first hit


@dataclass(frozen=True, slots=True)
class Piece:
    """A piece of a text; ``hit`` when it is what was searched for."""

    text: str
    hit: bool = False


def highlight_matches(text: str, search_words: Iterable[str]) -> list[Piece]:
    """Return the text around the first hit in pieces, every hit of any of the words marked.

    Without a hit, the beginning of the text.
    """
    flat = " ".join(text.split())
    words = [re.escape(" ".join(word.split())) for word in search_words if word.strip()]
    pattern = re.compile("|".join(sorted(words, key=len, reverse=True)), re.IGNORECASE)
    first_hit = pattern.search(flat) if words else None
    middle = first_hit.start() if first_hit else 0
    start, end = _find_excerpt_bounds(flat, middle)
    excerpt = flat[start:end]
    pieces = [Piece("… ")] if start else []
    position = 0
    for hit in pattern.finditer(excerpt) if first_hit else ():
        pieces += [Piece(excerpt[position : hit.start()]), Piece(hit[0], hit=True)]
        position = hit.end()
    pieces += [Piece(excerpt[position:]), Piece(" …" if end < len(flat) else "")]
    return [piece for piece in pieces if piece.text]


def _find_excerpt_bounds(flat: str, middle: int) -> tuple[int, int]:
    """Return where the shown part begins and ends, between words."""
    start = flat.rfind(" ", 0, max(0, middle - _AROUND)) + 1 if middle > _AROUND else 0
    end = flat.find(" ", middle + 2 * _AROUND)
    return start, len(flat) if end < 0 else end
