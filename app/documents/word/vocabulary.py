"""The schema of a template (a tree of text fields, groups, lists and flags) and render state.

A template author refers to a field by its full path, ``{{paragrafer.beslut.text}}``. The vocabulary
defines which paths exist and what the engine does when a value is empty.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from functools import cached_property
from typing import Any, NamedTuple
from xml.sax.saxutils import quoteattr

from app.kernel.text.cleaning import remove_unprintable

# Built-in lists, for items that the template has no style for.
BULLET_LIST, NUMBERED_LIST, LETTERED_LIST = -1, -2, -3
UNMARKED_LIST = -4  # prints nothing in front of its paragraphs


class NewList(NamedTuple):
    """A list instance to add: the instance it is based on, and where its numbering starts."""

    instance: int
    level: int = 0
    start: int = 1


type Value = str | int | bool | Mapping[str, Value] | Sequence[Value] | None
type Completion = Callable[[Mapping[str, Value]], Mapping[str, Value]]

BLOCK_KEYS = ("mellanrubrik", "stycke", "punkt")


class Empty(Enum):
    """What an empty value means for a field."""

    GAP = "gap"  # the value is expected: printed as a visible gap and reported
    OPTIONAL = "optional"  # normal: a line that contains nothing else is omitted
    BY_HAND = "by_hand"  # filled in on paper: the space is left blank


@dataclass(frozen=True, slots=True)
class Text:
    """A field of plain text. ``help`` is the Swedish explanation for a template author."""

    help: str
    empty: Empty = Empty.GAP


@dataclass(frozen=True, slots=True)
class Flag:
    """A boolean that only controls a block: ``{{#beslut_forst}}`` or ``{{^beslut_forst}}``."""

    help: str


@dataclass(frozen=True, slots=True)
class Group:
    """Fields that belong together: ``{{forbund.namn}}``."""

    help: str
    entries: Mapping[str, Entry]


@dataclass(frozen=True, slots=True)
class Rows:
    """A list. A plain string in it is read as ``{"text": "…"}``.

    With ``running``, items may be rich text: list items, tables and formatting (see
    ``parse_prose_lines``).
    """

    help: str
    entries: Mapping[str, Entry]
    empty: Empty = Empty.OPTIONAL
    running: bool = False


Entry = Text | Flag | Group | Rows


@dataclass(frozen=True, slots=True)
class Shape:
    """The parts of a vocabulary that are needed to compile a template."""

    lists: frozenset[str]
    optional: frozenset[str] = frozenset()  # empty is normal
    by_hand: frozenset[str] = frozenset()  # may be filled in on paper
    running: frozenset[str] = frozenset()  # the ``text`` fields of rich text lists


@dataclass(frozen=True, eq=False)
class Vocabulary:
    """All fields of one kind of document. ``complete`` adds those that are computed from the others."""

    entries: Mapping[str, Entry] = field(default_factory=dict)
    complete: Completion = dict

    @cached_property
    def paths(self) -> Mapping[str, Entry]:
        """Every entry by its full path, in declaration order."""
        return dict(_walk("", self.entries))

    @cached_property
    def shape(self) -> Shape:
        lists = frozenset(path for path, entry in self.paths.items() if isinstance(entry, Rows))
        running = frozenset(
            f"{path}.text" for path, entry in self.paths.items() if isinstance(entry, Rows) and entry.running
        )
        return Shape(lists, self._paths_with(Empty.OPTIONAL), self._paths_with(Empty.BY_HAND), running)

    def _paths_with(self, empty: Empty) -> frozenset[str]:
        return frozenset(
            path for path, entry in self.paths.items() if isinstance(entry, (Text, Rows)) and entry.empty is empty
        )


def _walk(prefix: str, entries: Mapping[str, Entry]) -> Iterator[tuple[str, Entry]]:
    for name, entry in entries.items():
        path = f"{prefix}{name}"
        yield path, entry
        if isinstance(entry, (Group, Rows)):
            yield from _walk(f"{path}.", entry.entries)


GAP = "—"
DEFAULT_SIZE = 22  # half points, for a template that names none
TEXT_TAG = '<w:t xml:space="preserve">'


class Missing:
    """Sentinel type for a key that is absent from the context, as opposed to empty."""


MISSING = Missing()


@dataclass(frozen=True, slots=True)
class ValuePath:
    """A field's location: ``keys`` within the current item of the list ``anchor``.

    An empty ``anchor`` means the top level of the context.
    """

    path: str
    anchor: str
    keys: tuple[str, ...]

    @classmethod
    def parse(cls, path: str, lists: frozenset[str]) -> ValuePath:
        """Split a path at the innermost list that contains it."""
        parts = path.split(".")
        for n in range(len(parts) - 1, 0, -1):
            anchor = ".".join(parts[:n])
            if anchor in lists:
                return cls(path, anchor, tuple(parts[n:]))
        return cls(path, "", tuple(parts))


_SHORT_TEXT = 24  # characters; it is left as it is, so that Word finds the dates of headers and labelled values
_DASH_BEFORE_DIGIT = re.compile(r"[-–]\d")
_UNBROKEN = re.compile(
    r"(?<![\w/=.-])(?:\d{4}-\d\d-\d\d|\d{3,4}-\d{4}|(?<=giro )\d[\d ]{0,9}-\d|§§ [\d/:]+–\d+)(?![\w-])"
)


def _bind(match: re.Match[str]) -> str:
    return match[0].replace(" ", "\u00a0").replace("-", f"</w:t><w:noBreakHyphen/>{TEXT_TAG}")


def escape(text: str) -> str:
    """Escape text for a ``<w:t>`` element. Line breaks and tabs become elements.

    Dates, giro numbers and spans of §§ in a sentence get hyphens and spaces that do not break.
    """
    xml = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
    if len(text) > _SHORT_TEXT and ("-" in xml or "§§" in xml) and _DASH_BEFORE_DIGIT.search(xml):
        xml = _UNBROKEN.sub(_bind, xml)
    if "\n" in xml or "\t" in xml:
        xml = xml.replace("\n", f"</w:t><w:br/>{TEXT_TAG}").replace("\t", f"</w:t><w:tab/>{TEXT_TAG}")
    return xml


def is_empty(value: Value | Missing) -> bool:
    """True for a missing value, None, False, blank text, or an empty list or mapping."""
    if value is MISSING or value is None or value is False:
        return True
    if isinstance(value, str):
        return not remove_unprintable(value).strip()
    return value in ([], {}, ())


def as_text(value: Value | Missing) -> str:
    """Format a scalar for the document. Lists and mappings give ""."""
    if isinstance(value, bool):
        return "Ja" if value else "Nej"
    return remove_unprintable(str(value)) if isinstance(value, (str, int)) else ""


def as_items(value: Value | Missing) -> Sequence[Mapping[str, Value]]:
    """Coerce a value to list items: a string item becomes ``{"text": …}``, a mapping one item."""
    if value is MISSING or value is None:
        return []
    if isinstance(value, list) or (isinstance(value, Sequence) and not isinstance(value, str)):
        return [item if type(item) is dict or isinstance(item, Mapping) else {"text": item} for item in value]
    return [value] if isinstance(value, Mapping) else []


@dataclass(frozen=True, slots=True)
class TemplateStyles:
    """The template's styling, as needed to generate tables and charts."""

    identities: Mapping[str, str] = field(default_factory=dict)  # style id by lower-case name
    colours: Mapping[str, str] = field(default_factory=dict)  # hex RGB by lower-case style name
    font: str = "Arial"
    width: int = 9070  # of the text, in twips
    sizes: Mapping[str, int] = field(default_factory=dict)  # half points by lower-case style name

    def size(self, name: str) -> int:
        """Return a style's font size in half points, or that of ordinary text."""
        return self.sizes.get(name.lower()) or self.sizes.get("normal") or DEFAULT_SIZE

    def style_xml(self, name: str, tag: str = "pStyle") -> str:
        """Return a style reference, or "". A missing "… liten" style falls back to its base."""
        style_ids = self.identities
        style_id = style_ids.get(name.lower()) or style_ids.get(name.lower().removesuffix(" liten"))
        return f"<w:{tag} w:val={quoteattr(style_id)}/>" if style_id else ""

    def colour(self, name: str) -> str:
        """Return a style's text colour, or a near-black default."""
        return self.colours.get(name.lower(), "1B1F23")


@dataclass(slots=True)
class RenderState:
    """Mutable state while one document is rendered."""

    context: Mapping[str, Value]
    shape: Shape
    first_list: int  # the first unused list instance id
    out: list[str] = field(default_factory=list)
    gaps: dict[str, None] = field(default_factory=dict)
    # The current item of each list that is being repeated, by the list's path.
    bound: dict[str, Mapping[str, Value] | None] = field(default_factory=dict)
    # The 1-based number of that item.
    index: dict[str, int] = field(default_factory=dict)
    line: str | None = None  # the current line of a text that is split into paragraphs
    has_data_row: bool = False  # whether the current table has a data row
    cell_width: int = 0  # of the template's cell that is being written, in twips; 0 outside one
    printed_tables: set[bytes] = field(default_factory=set)  # what stands within each <w:tbl> of the table printer
    # The last drawing id used.
    pictures: int = 0
    lists: dict[str, dict[int, int]] = field(default_factory=dict)
    new_lists: list[NewList] = field(default_factory=list)
    # By level: the kind of list, its latest number and its instance.
    counted: dict[int, tuple[int, int, int]] = field(default_factory=dict)
    has_lists: bool = True  # whether the template has a numbering part
    links: dict[str, str] | None = None  # the current part's links; None if it has no .rels
    look: TemplateStyles = field(default_factory=TemplateStyles)
    charts: list[str] = field(default_factory=list)  # the XML of each
    images: dict[str, str] = field(default_factory=dict)  # media type by SHA-256
    bookmarks: set[int] = field(default_factory=set)  # already written
    # Where in ``out`` each § of the minutes starts and ends, and its data.
    paragraph_spans: list[tuple[int, int, Mapping[str, Value]]] = field(default_factory=list)

    def get(self, field_path: ValuePath) -> Value | Missing:
        """Look up a field's value, or return ``MISSING``."""
        value: Value | Missing = self.context
        if field_path.anchor:
            value = self.bound.get(field_path.anchor, MISSING)
        for key in field_path.keys:
            if type(value) is not dict and not isinstance(value, Mapping):
                return None if value is None else MISSING
            value = value.get(key, MISSING)
        return value

    def current_item(self, field_path: ValuePath) -> Mapping[str, Any]:
        """Return the current list item that a field belongs to, or {}."""
        return self.bound.get(field_path.anchor) or {}

    def render_field(self, field_path: ValuePath) -> str:
        """Return a field's escaped text. An empty field may be recorded as a gap."""
        value = self.get(field_path)
        return escape(self.record_gap(field_path, value) if is_empty(value) else as_text(value))

    def record_gap(self, field_path: ValuePath, value: Value | Missing = None) -> str:
        """Record an empty field as a gap and return its placeholder; "" if it may be empty."""
        if field_path.path in self.shape.optional or field_path.path in self.shape.by_hand:
            return ""
        if self.bound.get(field_path.anchor, self.context) is not None:
            self.gaps[self.format_path(field_path)] = None
        return f"[saknas: {field_path.path}]" if value is MISSING else GAP

    def format_path(self, field_path: ValuePath) -> str:
        """Format a path with the current item numbers: ``paragrafer[3].rubrik``."""
        name = ""
        for depth, part in enumerate(parts := field_path.path.split("."), start=1):
            number = self.index.get(".".join(parts[:depth])) if depth < len(parts) else None
            name += ("." if name else "") + part + (f"[{number}]" if number else "")
        return name

    def get_or_add_list(self, path: str, instance: int) -> int:
        """Return the list instance for the current repetition of ``path``, adding it if new."""
        numbers = self.lists.setdefault(path, {})
        if instance not in numbers:
            numbers[instance] = self.add_list(NewList(instance))
        return numbers[instance]

    def add_list(self, new_list: NewList) -> int:
        """Add a list instance and return its id."""
        self.new_lists.append(new_list)
        return self.first_list + len(self.new_lists) - 1

    def list_for_item(self, level: int, number: int | None, *, lettered: bool) -> int:
        """Advance the list counters and return a built-in list instance for an item.

        It is for items that the template's list cannot show. A number that does not follow the
        previous one at its level starts a new instance.
        """
        if number is None:
            return self.get_or_add_list("", BULLET_LIST)
        kind = LETTERED_LIST if lettered else NUMBERED_LIST
        previous_kind, previous, instance = self.counted.get(level, (0, 0, 0))
        if (kind, number) != (previous_kind, previous + 1):
            instance = self.add_list(NewList(kind, level, number))
        self.counted = {depth: counter for depth, counter in self.counted.items() if depth < level}
        self.counted[level] = kind, number, instance
        return instance

    def add_link(self, url: str) -> str:
        """Register a URL and return its relationship id, or "" if the part cannot have links."""
        if self.links is None:
            return ""
        return self.links.setdefault(url, f"klubba{len(self.links) + 1}")
