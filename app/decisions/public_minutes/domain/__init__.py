"""Published minutes: findings, masking decisions, and the texts that the public reads. Pure.

Signatures, places to sign, who took part in each § as figures and the posting's form are left out
before anything is looked for (rule GDPR).
"""

import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import Any, NamedTuple

from dateutil.relativedelta import relativedelta

from app.association.register.domain import PROVISION_EXAMPLE
from app.kernel.text.swedish import format_day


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

SENTENCES: Mapping[str, str] = {
    "disclosure.not_attested": "Protokollet kan publiceras när alla har justerat det.",
    "disclosure.unknown": "Uppgiften som skulle prövas finns inte längre. Ladda om sidan.",
    "disclosure.no_other_number": "Ett personnummer får inte publiceras. Skriv vad det är i "
    "stället, till exempel en period, eller maska det.",
    "disclosure.no_reason": "Skriv varför uppgiften kan stå kvar.",
    "disclosure.no_trial": "Skriv hur sekretessen har prövats och vad prövningen ledde till.",
    "disclosure.no_provision": (
        f"Skriv den bestämmelse som uppgiften är hemlig enligt, till exempel {PROVISION_EXAMPLE}."
    ),
    "disclosure.holds_number": "Skriv inget personnummer här.",
    "disclosure.holds_masked": "Skriv inte den uppgift som ska maskas. Texten visas i loggen.",
    "disclosure.not_there": "Texten finns inte på det stället. Skriv den exakt som den står i protokollet.",
    "disclosure.too_short": "Skriv minst två tecken.",
    "disclosure.undecided": "Protokollet kan inte publiceras: {left}",
    "disclosure.number_left": "Protokollet kan inte publiceras: det som skulle visas innehåller "
    "fortfarande ett personnummer, i {places}.",
    "disclosure.changed": "Något har ändrats sedan du förhandsgranskade. Läs igenom på nytt.",
    "disclosure.same": "Protokollet är redan publicerat i den här lydelsen.",
    "disclosure.withdrawn": "Protokollet har avpublicerats sedan du öppnade sidan. Läs skälet "
    "på sidan Publicering innan du publicerar det igen.",
    "disclosure.not_published": "Protokollet är inte publicerat.",
    "disclosure.no_unpublish_reason": "Skriv varför protokollet avpubliceras.",
    "disclosure.past": "Dagen då protokollet avpubliceras måste ligga framåt i tiden.",
}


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


Data = dict[str, Any]

_FRONT = (
    "dokumenttyp",
    "organ",
    "datum",
    "sammantradesdatum",
    "dnr",
    "rubrik",
    "plats_och_tid",
    "justerare",
    "paragrafspann",
    "beslut_forst",
)
_PERSON = ("namn", "roll", "organisation", "titel", "paragrafer", "ersatter")
_PEOPLE = ("beslutande", "ej_tjanstgorande", "ovriga", "franvarande")
# Nothing else of a § is ever published: what is new in the frozen data has to be let in here.
PARAGRAPH_WORDS = ("forslag_inledning", "beslut_inledning", "reservationer_rubrik", "omedelbart_justerad")
PARAGRAPH_LISTS = (
    "narvaro",
    "jav",
    "bakgrund",
    "forslag",
    "yrkanden",
    "propositionsordning",
    "omrostningar",
    "beslut",
    "reservationer",
    "anteckningar",
    "bilagor",
    "expedieras",
    "rattelser",
)
_BY_SECRETARY = re.compile(r"^Justerat(?= av [^(]+?, [Ss]ekreterare\b)")
FIELD_WORDS: Mapping[str, str] = {
    "rubrik": "Rubrik",
    "plats_och_tid": "Plats och tid",
    "beslutande": "Beslutande",
    "ej_tjanstgorande": "Ej tjänstgörande ersättare",
    "ovriga": "Övriga deltagande",
    "franvarande": "Frånvarande ledamöter",
    "justerare": "Utses att justera",
    "justerat": "Justering",
    "narvaro": "Närvaro",
    "jav": "Jäv",
    "bakgrund": "Bakgrund",
    "forslag": "Förslag",
    "yrkanden": "Yrkanden",
    "propositionsordning": "Propositionsordning",
    "omrostningar": "Omröstning",
    "beslut": "Beslut",
    "reservationer": "Reservationer",
    "anteckningar": "Anteckningar",
    "bilagor": "Bilagor",
    "expedieras": "Expedieras till",
    "rattelser": "Rättelser",
}
"""The parts of the minutes that a passage may be masked in, in the order of the minutes."""

_NOT_TEXT = frozenset({"tal", "nummer", "dnr", "datum", "sammantradesdatum", "paragrafspann"})


def build_public_snapshot(
    frozen: Mapping[str, Any],
    *,
    signed: Sequence[tuple[str, str, str, str]],
    corrections: Mapping[int, Sequence[str]] | None = None,
) -> Data:
    """Select the parts of attested minutes that may be public, before any masking.

    ``signed`` is (name, role, §§ when not all, ISO day) of each signature, told without any mark;
    ``corrections`` are sentences by the number of the §.
    """
    corrections_by_number = corrections or {}
    return {
        **{name: frozen.get(name, "") for name in _FRONT},
        "forbund": {"namn": frozen["forbund"]["namn"]},
        **{name: [_select_person_fields(person) for person in frozen.get(name, ())] for name in _PEOPLE},
        "justerat": [describe_signature(*signature) for signature in signed],
        "paragrafer": [
            _select_paragraph_fields(paragraph, corrections_by_number.get(paragraph["tal"], ()))
            for paragraph in frozen["paragrafer"]
        ],
    }


def describe_signature(name: str, role: str, spans: str, day: str) -> str:
    """Return "Justerat av Bo Almqvist, ordförande (§§ 57–63), den 28 november 2016."."""
    signed = f"{role} ({spans})" if spans else role
    return f"Justerat av {name}, {signed}, den {format_day(date.fromisoformat(day))}."


def word_signatures(snapshot: Mapping[str, Any]) -> Data:
    """Say that the secretary has signed, not attested. It is done when a snapshot is shown, so its sum stays."""
    sentences = [_BY_SECRETARY.sub("Undertecknat", sentence) for sentence in snapshot["justerat"]]
    return {**snapshot, "justerat": sentences}


def _select_person_fields(person: Mapping[str, Any]) -> Data:
    return {name: person[name] for name in _PERSON if name in person}


def _select_paragraph_fields(paragraph: Mapping[str, Any], corrections: Sequence[str]) -> Data:
    return {
        **{name: paragraph[name] for name in ("tal", "nummer", "rubrik", "dnr")},
        **{name: paragraph.get(name, "") for name in PARAGRAPH_WORDS},
        **{name: paragraph.get(name, []) for name in PARAGRAPH_LISTS},
        "bilagor": [{"text": annex["text"]} for annex in paragraph["bilagor"]],
        "rattelser": list(corrections),
    }


def iter_texts(node: Any, *steps: str) -> Iterator[tuple[str, str]]:
    """Yield (path, text) for every readable text in a snapshot, in order."""
    if isinstance(node, str):
        if node:
            yield ".".join(steps), node
    elif isinstance(node, Mapping | Sequence):
        for name, inner in node.items() if isinstance(node, Mapping) else enumerate(node):
            if name not in _NOT_TEXT:
                yield from iter_texts(inner, *steps, str(name))


def get_text(snapshot: Mapping[str, Any], path: str) -> str:
    """Return the text at a path, or "" if the snapshot has none there."""
    node: Any = snapshot
    try:
        for step in path.split("."):
            node = node[int(step) if step.isdecimal() else step]
    except LookupError:
        return ""
    return node if isinstance(node, str) else ""


def get_path_part(path: str) -> str:
    """Return the part that a path lies in: "bakgrund" of "paragrafer.3.bakgrund.0.stycke"."""
    steps = path.split(".")
    part = steps[2] if steps[0] == "paragrafer" else steps[0]
    return {
        "forslag_inledning": "forslag",
        "beslut_inledning": "beslut",
        "reservationer_rubrik": "reservationer",
        "omedelbart_justerad": "anteckningar",
    }.get(part, part)


def describe_path(snapshot: Mapping[str, Any], path: str) -> str:
    """Return in words where a path leads: "§ 63, Bakgrund", "Första sidan, Plats och tid"."""
    steps = path.split(".")
    if steps[0] != "paragrafer":
        return f"Första sidan, {FIELD_WORDS.get(steps[0], 'Sidhuvud')}"
    label = str(snapshot["paragrafer"][int(steps[1])]["nummer"])
    return f"{label}, {FIELD_WORDS[get_path_part(path)]}" if len(steps) > 2 else label  # noqa: PLR2004


def build_anchor(label: str) -> str:
    """Return the id of a § on its page: "p-63" from "§ 63", "p-63-2026" from "§ 63/2026"."""
    words = "".join(char if char.isalnum() else " " for char in label.replace("§", ""))
    return "-".join(["p", *words.split()])


def build_search_text(paragraph: Mapping[str, Any]) -> str:
    """Return the text of a § for the search, a line each, without the words before every list."""
    return "\n".join(
        text for path, text in iter_texts(paragraph) if path not in PARAGRAPH_WORDS and not path.endswith(".lank")
    )


def choose_version_tag(*, is_unpublished: bool, is_latest: bool) -> tuple[str, str]:
    """Return the style and label of a published version's state tag."""
    if is_unpublished:
        return "skipped", "Avpublicerad"
    return ("done", "Publicerad") if is_latest else ("coming", "Ersatt")


def choose_masking_tag(*, is_masked: bool, is_whole: bool) -> tuple[str, str]:
    """Return the style and label of what was decided about a finding."""
    if not is_masked:
        return "done", "Omaskat"
    return "locked", "Hela paragrafen maskad" if is_whole else "Maskat"


def compute_unpublish_day(published_on: date, months: int) -> date | None:
    """Return the day when publication ends, so many months later; None without an end.

    The last day of a shorter month stands in for a day that it lacks.
    """
    return published_on + relativedelta(months=months) if months else None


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


class Formality(NamedTuple):
    """How much of a § is about the meeting itself."""

    is_standing: bool = False  # the agenda, the attesters or the previous minutes
    takes_note: bool = False  # by its outcome, or because it is information or an anmälan
    is_immediate: bool = False


def list_substantive_clauses(paragraph: Mapping[str, Any], formality: Formality) -> list[str]:
    """Return a §'s att-satser; none if it is procedural or only takes note."""
    clauses = [clause["text"] if isinstance(clause, Mapping) else clause for clause in paragraph["beslut"]]
    if formality.is_immediate:
        clauses = clauses[:-1]  # the declaration is always printed last
    only_takes_note = formality.takes_note and len(clauses) == 1
    return [] if formality.is_standing or only_takes_note else clauses
