"""What signers read, what has changed since they did, and when they are reminded. Pure."""

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from app.kernel.text.rich.rich_text import format_label
from app.kernel.text.swedish import join_words
from app.kernel.text.word_diff import TextPiece, diff_words
from app.meetings.minutes.domain.signatures.signing_deadline import AttestationDates

FRONT = 0  # the place of what is no §: who was there, where and when, who signs
FRONT_WORDS = "Första sidan"
_WEEK = 7  # days

Data = Mapping[str, Any]
Fingerprints = Mapping[str, str]

_PARAGRAPH_PARTS = {
    "rubrik": "Rubrik",
    "dnr": "Diarienummer",
    "narvaro": "Närvaro",
    "jav": "Jäv",
    "bakgrund": "Bakgrund",
    "forslag": "Förslag till beslut",
    "yrkanden": "Yrkanden",
    "propositionsordning": "Propositionsordning",
    "omrostningar": "Omröstning",
    "beslut": "Beslut",
    "reservationer": "Reservationer",
    "anteckningar": "Anteckningar",
    "omedelbart_justerad": "Omedelbar justering",
    "bilagor": "Bilagor",
    "expedieras": "Expedieras till",
}
_FRONT_PARTS = {
    "plats_och_tid": "Plats och tid",
    "beslutande": "Beslutande",
    "ej_tjanstgorande": "Ej tjänstgörande ersättare",
    "ovriga": "Övriga deltagande",
    "franvarande": "Frånvarande ledamöter",
    "justerare": "Utses att justera",
    "justeringens_plats_och_tid": "Justeringens plats och tid",
    "paragrafspann": "Paragrafer",
    "underskrifter": "Underskrifter",
}
_EXTRA_PERSON_KEYS = ("ersatter", "paragrafer")  # what a person's own line leaves out


@dataclass(frozen=True, slots=True)
class Difference:
    """One part of a § in two versions, with deletions and insertions marked."""

    label: str
    before: tuple[TextPiece, ...]
    after: tuple[TextPiece, ...]


@dataclass(frozen=True, slots=True)
class ReadingRow:
    """A version that a signer has read, with a fingerprint of each § as it was shown."""

    person_id: int
    version_id: int
    version_number: int
    read_at: datetime
    fingerprints: Fingerprints


@dataclass(frozen=True, slots=True)
class WaitingSigner:
    """Somebody whose signature a frozen version waits for, and when they were last reminded."""

    version_id: int
    meeting_on: date
    over_on: date
    paragraph_id: int | None
    person_id: int
    name: str
    email: str
    signer_id: int


def map_parts_by_place(context: Data) -> dict[int, Data]:
    """Return the parts that can be commented on: the front page, and each § by its number."""
    return {FRONT: context, **{paragraph["tal"]: paragraph for paragraph in context.get("paragrafer", ())}}


def map_labels_by_place(context: Data) -> dict[int, str]:
    """Return the label of the front page and of each §: "Första sidan", "§ 58"."""
    return {
        FRONT: FRONT_WORDS,
        **{paragraph["tal"]: paragraph["nummer"] for paragraph in context.get("paragrafer", ())},
    }


def extract_texts(place: int, part: Data) -> dict[str, str]:
    """Return the text under each label of a §, or of the front page; what is empty is left out."""
    labels = _FRONT_PARTS if place == FRONT else _PARAGRAPH_PARTS
    texts_by_label = {label: _to_readable_text(part.get(name)) for name, label in labels.items()}
    return {label: text for label, text in texts_by_label.items() if text}


def _to_readable_text(node: Any) -> str:
    """Flatten a value of the frozen context to readable text, a line for each list item."""
    if isinstance(node, str):
        return node
    if isinstance(node, Mapping):
        return _mapping_to_text(node)
    if isinstance(node, Sequence):
        return "\n".join(filter(None, (_to_readable_text(element) for element in node)))
    return ""


def _mapping_to_text(node: Mapping[str, Any]) -> str:
    if "text" in node:
        return ", ".join(filter(None, [node["text"], *(node.get(n, "") for n in _EXTRA_PERSON_KEYS)]))
    has_lists = any(isinstance(child, list) for child in node.values())
    joined = ("\n" if has_lists else ", ").join(filter(None, (_to_readable_text(child) for child in node.values())))
    number = node.get("nummer")  # of a point in a list
    return f"{format_label(node)}{joined}" if isinstance(number, int) else joined


def compute_fingerprints(context: Data) -> dict[str, str]:
    """Return a short hash of each part's text, keyed by its place as a string (for JSON).

    Two parts with the same hash read the same.
    """
    return {str(place): _hash_texts(extract_texts(place, part)) for place, part in map_parts_by_place(context).items()}


def _hash_texts(texts_by_label: Mapping[str, str]) -> str:
    return hashlib.sha256(json.dumps(texts_by_label, sort_keys=True).encode()).hexdigest()[:16]


def list_changed_places(before: Fingerprints, context: Data) -> list[int]:
    """Return the places whose text differs from the fingerprints taken when it was read."""
    current = compute_fingerprints(context)
    return [int(place) for place, fingerprint in current.items() if before.get(place) != fingerprint]


def describe_changed_places(before: Fingerprints, context: Data) -> str:
    """Return "§ 58 och § 63 har ändrats sedan dess", or that nothing has."""
    labels = map_labels_by_place(context)
    changed_labels = [labels[place] for place in list_changed_places(before, context)]
    if not changed_labels:
        return "inget har ändrats sedan dess"
    return f"{join_words(changed_labels)} har ändrats sedan dess"


def diff_part(place: int, before: Data | None, after: Data) -> list[Difference]:
    """Return the differences in a part, label by label; all of its text when it is new."""
    old, new = extract_texts(place, before or {}), extract_texts(place, after)
    return [
        Difference(label, *diff_words(old.get(label, ""), new.get(label, "")))
        for label in dict.fromkeys([*new, *old])
        if old.get(label) != new.get(label)
    ]


def list_reminder_offsets(dates: AttestationDates, today: date) -> list[int]:
    """List the days on which signers are reminded, counted from the deadline (rule K7).

    Reminders go on the first reminder day, the day before the deadline, the deadline, the day after
    it, and then once a week. The list ends with the first weekly one after today.
    """
    first = (dates.remind_on - dates.last_day).days
    weekly = range(_WEEK, max((today - dates.last_day).days, 0) + _WEEK + 1, _WEEK)
    return [offset for offset in sorted({first, -1, 0, 1, *weekly}) if offset >= first]
