"""The marker words, and where each has been seen outside Klubba."""

import email.policy
import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from email.message import Message
from enum import StrEnum
from itertools import product
from typing import NamedTuple

from tests.integration.records.erasure.markers.browser import LETTERS, WORD
from tests.integration.records.erasure.markers.search import find_markers

NEVER_PLANTED = WORD + LETTERS[-1] * 4
_INSIDE_WORDS = re.compile("</?mark>|<wbr>|&shy;|\u00ad".encode())
_SHOWN_PLACES = 6


class Door(StrEnum):
    OUTBOX = "outbox"
    WEB = "answer without a login"
    RELEASE = "release of records"


class Marker(NamedTuple):
    scenario: str
    text: str  # the text that it stands in


class Sighting(NamedTuple):
    marker: Marker
    door: Door
    place: str  # an address, or an e-mail's subject and part


@dataclass
class Markers:
    """A marker is secret from the moment when its scenario is in ``marked``."""

    planted: dict[str, Marker] = field(default_factory=dict)
    marked: set[str] = field(default_factory=set)
    seen: set[Sighting] = field(default_factory=set)
    leaks: set[Sighting] = field(default_factory=set)

    def __post_init__(self) -> None:
        self._unused = (WORD + "".join(letters) for letters in product(LETTERS, repeat=4))

    def plant(self, scenario: str, text: str) -> str:
        word = next(self._unused)
        self.planted[word] = Marker(scenario, text)
        return word

    def list_words_to_search(self) -> list[str]:
        """Return each secret word, and the first of the others."""
        secret = [word for word, marker in self.planted.items() if marker.scenario in self.marked]
        return [*list(self.planted)[1:2], *secret]

    def note(self, words: Iterable[str], door: Door, place: str) -> None:
        for word in self.planted.keys() & set(words):
            sighting = Sighting(self.planted[word], door, place)
            (self.leaks if sighting.marker.scenario in self.marked else self.seen).add(sighting)

    def list_doors(self, scenario: str) -> set[Door]:
        return {sighting.door for sighting in self.seen if sighting.marker.scenario == scenario}

    def describe_leaks(self) -> str:
        """Return a paragraph for each scenario and door, with the places that showed the same texts on one line."""
        texts = defaultdict(set)
        for marker, door, place in self.leaks:
            texts[marker.scenario, door, place].add(marker.text)
        places = defaultdict(list)
        for (scenario, door, place), names in sorted(texts.items()):
            places[scenario, door, ", ".join(sorted(names))].append(place)
        return "\n".join(
            f"{scenario} [{door}] {names}:\n    " + "\n    ".join(found[:_SHOWN_PLACES])
            for (scenario, door, names), found in sorted(places.items())
        )


def find_in_bytes(content: bytes) -> frozenset[str]:
    """Return the markers in a page, a text, an Office file or a PDF."""
    return find_markers(content if content.startswith((b"PK", b"%PDF")) else _INSIDE_WORDS.sub(b"", content))


def map_parts(message: Message) -> dict[str, set[str]]:
    """Return the markers in each part of an e-mail. An attached e-mail counts as one part."""
    parts = defaultdict(set)
    for part in message.walk():
        name = part.get_filename() or part.get_content_type()
        parts["headers"] |= find_in_bytes(" ".join(map(str, part.values())).encode())
        content = b"" if part.is_multipart() else part.get_payload(decode=True)
        parts[name] |= find_in_bytes(content)
        if content and name.endswith(".eml"):
            parts[name].update(*map_parts(email.message_from_bytes(content, policy=email.policy.default)).values())
    return parts
