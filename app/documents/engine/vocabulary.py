"""The words that a template may use: a tree of text fields, groups, lists and flags.

A template author writes a field by its whole path, ``{{paragrafer.beslut.text}}``. The vocabulary
says which paths exist, and what the engine does where the data has nothing to say.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from functools import cached_property
from typing import Any, NamedTuple, TypeAlias
from xml.sax.saxutils import quoteattr

POINTS, NUMBERS = -1, -2  # lists of the engine's own, for points that a template has no style for


class NewList(NamedTuple):
    """A list instance that is added: from which one of the template, and where it starts."""

    instance: int
    level: int = 0
    start: int = 1


Value: TypeAlias = "str | int | bool | Mapping[str, Value] | Sequence[Value] | None"

BLOCKS = ("mellanrubrik", "stycke", "punkt")
BESIDE = ("utseende", "nummer", "niva", "tabell", "bokmarke", "uppstallning", "poster")


class Empty(Enum):
    """What an empty value means for a field."""

    GAP = "gap"  # something is missing: printed as a visible gap and reported
    OPTIONAL = "optional"  # quite normal: the line that holds nothing else disappears
    BY_HAND = "by_hand"  # filled in with a pen: the place stays, empty


@dataclass(frozen=True, slots=True)
class Text:
    """A field of plain text. ``help`` is the Swedish explanation for a template author."""

    help: str
    empty: Empty = Empty.GAP


@dataclass(frozen=True, slots=True)
class Flag:
    """A yes or no that only opens a block: ``{{#beslut_forst}}`` or ``{{^beslut_forst}}``."""

    help: str


@dataclass(frozen=True, slots=True)
class Group:
    """Fields that belong together: ``{{forbund.namn}}``."""

    help: str
    entries: Mapping[str, Entry]


@dataclass(frozen=True, slots=True)
class Rows:
    """A list. A plain string in it is read as ``{"text": "…"}``.

    What is ``running`` may hold points, tables and words with a look (``prose_lines``).
    """

    help: str
    entries: Mapping[str, Entry]
    empty: Empty = Empty.OPTIONAL
    running: bool = False


Entry = Text | Flag | Group | Rows


@dataclass(frozen=True, slots=True)
class Shape:
    """What the engine has to know of a vocabulary in order to lay out a template."""

    lists: frozenset[str]
    optional: frozenset[str] = frozenset()  # empty is normal
    by_hand: frozenset[str] = frozenset()  # a person may fill it in on paper
    running: frozenset[str] = frozenset()  # the text of a list that holds running text


@dataclass(frozen=True, eq=False)
class Vocabulary:
    """All fields of one kind of document, looked up by whole path."""

    entries: Mapping[str, Entry] = field(default_factory=dict)

    @cached_property
    def paths(self) -> Mapping[str, Entry]:
        """Every entry by its whole path, in the order of declaration."""
        return dict(_walk("", self.entries))

    @cached_property
    def shape(self) -> Shape:
        """Lists, and the paths whose emptiness is no gap."""
        lists = frozenset(path for path, entry in self.paths.items() if isinstance(entry, Rows))
        running = frozenset(
            f"{path}.text"
            for path, entry in self.paths.items()
            if isinstance(entry, Rows) and entry.running
        )
        return Shape(lists, self._with(Empty.OPTIONAL), self._with(Empty.BY_HAND), running)

    def _with(self, empty: Empty) -> frozenset[str]:
        return frozenset(
            path
            for path, entry in self.paths.items()
            if isinstance(entry, (Text, Rows)) and entry.empty is empty
        )


def _walk(prefix: str, entries: Mapping[str, Entry]) -> Iterator[tuple[str, Entry]]:
    for name, entry in entries.items():
        path = f"{prefix}{name}"
        yield path, entry
        if isinstance(entry, (Group, Rows)):
            yield from _walk(f"{path}.", entry.entries)


GAP = "—"
_NEW_LINE = re.compile("\r\n|[\r\x0b\x85\u2028\u2029]")
_ILLEGAL = re.compile("[^\t\n\x20-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")
KEEP = '<w:t xml:space="preserve">'


class Missing:
    """Stands for a value that the data does not hold at all."""


MISSING = Missing()


@dataclass(frozen=True, slots=True)
class ValuePath:
    """Where a value is found: below the present item of the list ``anchor``, or at the top."""

    path: str
    anchor: str
    keys: tuple[str, ...]

    @classmethod
    def of(cls, path: str, lists: frozenset[str]) -> ValuePath:
        """Split a path at the nearest list around it."""
        parts = path.split(".")
        for n in range(len(parts) - 1, 0, -1):
            anchor = ".".join(parts[:n])
            if anchor in lists:
                return cls(path, anchor, tuple(parts[n:]))
        return cls(path, "", tuple(parts))


def clean(text: str) -> str:
    """Keep what XML can hold; every kind of line break becomes a newline."""
    if text.isprintable():  # most text, and far cheaper to find out
        return text
    return _ILLEGAL.sub("", _NEW_LINE.sub("\n", text))


def escape(text: str) -> str:
    """Clean text as the content of a text element; line breaks and tabs become elements."""
    xml = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
    if "\n" in xml or "\t" in xml:
        xml = xml.replace("\n", f"</w:t><w:br/>{KEEP}").replace("\t", f"</w:t><w:tab/>{KEEP}")
    return xml


def empty(value: Value | Missing) -> bool:
    """Nothing to say: absent, None, False, blank text, an empty list or mapping."""
    if isinstance(value, str):
        return not clean(value).strip()
    return value is None or value is False or value is MISSING or value in ([], {}, ())


def as_text(value: Value | Missing) -> str:
    """A value in words; lists and mappings have no text of their own."""
    if isinstance(value, bool):
        return "Ja" if value else "Nej"
    return clean(str(value)) if isinstance(value, (str, int)) else ""


def items(value: Value | Missing) -> Sequence[Mapping[str, Value]]:
    """The items of a list; a plain string is read as ``{"text": …}``, a mapping as one item."""
    if isinstance(value, Mapping):
        return [value]
    if not isinstance(value, Sequence) or isinstance(value, str):
        return []
    return [
        item if type(item) is dict or isinstance(item, Mapping) else {"text": item}
        for item in value
    ]


@dataclass(frozen=True, slots=True)
class Look:
    """What the engine has to know of a template to lay out a table or a chart in it."""

    identities: Mapping[str, str] = field(default_factory=dict)  # of styles, by name in lower case
    colours: Mapping[str, str] = field(default_factory=dict)  # the same way; six digits
    font: str = "Arial"
    width: int = 9070  # of the text, in twips

    def style(self, name: str, tag: str = "pStyle") -> str:
        """Return the element that names a style; a small one that is lacking gives the usual."""
        known = self.identities
        identity = known.get(name.lower()) or known.get(name.lower().removesuffix(" liten"))
        return f"<w:{tag} w:val={quoteattr(identity)}/>" if identity else ""

    def colour(self, name: str) -> str:
        """Return the colour of a style's letters."""
        return self.colours.get(name.lower(), "1B1F23")


@dataclass(slots=True)
class Run:
    """The state of filling one document once."""

    context: Mapping[str, Value]
    shape: Shape
    first_list: int  # the first free number for a list instance
    out: list[str] = field(default_factory=list)
    gaps: dict[str, None] = field(default_factory=dict)
    bound: dict[str, Mapping[str, Value] | None] = field(default_factory=dict)
    index: dict[str, int] = field(default_factory=dict)
    line: str | None = None  # the present line of a text that became several paragraphs
    kept: bool = False  # whether the table being written has got a row
    pictures: int = 0
    lists: dict[str, dict[int, int]] = field(default_factory=dict)
    new_lists: list[NewList] = field(default_factory=list)
    counted: dict[int, tuple[int, int]] = field(default_factory=dict)  # number, instance by level
    has_lists: bool = True  # whether the template has a part for lists
    links: dict[str, str] | None = None  # of the present part, if it can have any
    look: Look = field(default_factory=Look)
    charts: list[str] = field(default_factory=list)  # the XML of each
    bookmarks: set[int] = field(default_factory=set)  # those that are written

    def get(self, place: ValuePath) -> Value | Missing:
        """The value at a place, or ``MISSING``."""
        value: Value | Missing = self.context
        if place.anchor:
            value = self.bound.get(place.anchor, MISSING)
        for key in place.keys:
            if type(value) is not dict and not isinstance(value, Mapping):
                return None if value is None else MISSING
            value = value.get(key, MISSING)
        return value

    def block(self, place: ValuePath) -> Mapping[str, Any]:
        """The item of a list that a value belongs to, with what else it tells."""
        return self.bound.get(place.anchor) or {}

    def text(self, place: ValuePath) -> str:
        """The escaped text of a field, or a visible gap."""
        value = self.get(place)
        return escape(self.gap(place, value) if empty(value) else as_text(value))

    def gap(self, place: ValuePath, value: Value | Missing = None) -> str:
        """What is printed where there is nothing: remembered as a gap unless that is normal."""
        if place.path in self.shape.optional or place.path in self.shape.by_hand:
            return ""
        if self.bound.get(place.anchor, self.context) is not None:
            self.gaps[self.named(place)] = None
        return f"[saknas: {place.path}]" if value is MISSING else GAP

    def named(self, place: ValuePath) -> str:
        """A path with the number of each item: ``paragrafer[3].rubrik``."""
        name = ""
        for n, part in enumerate(parts := place.path.split("."), start=1):
            number = self.index.get(".".join(parts[:n])) if n < len(parts) else None
            name += ("." if name else "") + part + (f"[{number}]" if number else "")
        return name

    def list_number(self, path: str, instance: int) -> int:
        """The list instance in force for the present repetition of ``path``."""
        numbers = self.lists.setdefault(path, {})
        if instance not in numbers:
            numbers[instance] = self.new_list(NewList(instance))
        return numbers[instance]

    def new_list(self, new: NewList) -> int:
        """Start a list; returns its instance."""
        self.new_lists.append(new)
        return self.first_list + len(self.new_lists) - 1

    def point(self, level: int, number: int | None) -> int:
        """The list instance of a point that the template's own list has no place for."""
        if number is None:
            return self.list_number("", POINTS)
        before, instance = self.counted.get(level, (0, 0))
        if number != before + 1 or not instance:
            instance = self.new_list(NewList(NUMBERS, level, number))
        self.counted = {at: one for at, one in self.counted.items() if at < level}
        self.counted[level] = number, instance
        return instance

    def linked(self, address: str) -> str:
        """The name that the present part has for an address, or nothing where it can have none."""
        if self.links is None:
            return ""
        return self.links.setdefault(address, f"klubba{len(self.links) + 1}")
