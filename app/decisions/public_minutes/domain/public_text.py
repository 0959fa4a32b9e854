"""The parts of the minutes that the public reads, and the path to each text in them. Pure."""

import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import Any, NamedTuple

from app.kernel.text.swedish import format_day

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
        yield ".".join(steps), node
    elif isinstance(node, Mapping | Sequence):
        for name, inner in node.items() if isinstance(node, Mapping) else enumerate(node):
            if inner and name not in _NOT_TEXT:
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
