"""What a Word file's styles and automatic numbering make of a paragraph."""

import re
from collections.abc import Iterable
from functools import cache
from itertools import islice

from lxml import etree

W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
ON = {"1", "true", "on"}
_OFF = {None, "0", "false", "off"}
_ROMAN = ((100, "c"), (90, "xc"), (50, "l"), (40, "xl"), (10, "x"), (9, "ix"), (5, "v"), (4, "iv"), (1, "i"))
_MAX_CHAIN = 10  # styles that build on each other
_MAX_PROPERTIES = 100  # they come first; to search all of a paragraph for each of its runs takes quadratic time
_MAX_VALUE_LENGTH = 255
_MAX_LEVEL = 8
_MAX_SPELLED = 399  # a higher number is written in figures


@cache
def _qualify(path: str) -> list[str]:
    return [W + name for name in path.split("/")]


def find_property(element: etree._Element | None, path: str) -> etree._Element | None:
    """Return the element at a path like "pPr/pStyle"."""
    for tag in _qualify(path):
        for child in () if element is None else islice(element, _MAX_PROPERTIES):
            if child.tag == tag:
                element = child
                break
        else:
            return None
    return element


def get_value(element: etree._Element | None, path: str) -> str | None:
    """Return ``w:val`` at a path; "1" if it has none, None if absent."""
    element = find_property(element, path)
    return None if element is None else element.get(f"{W}val", "1")[:_MAX_VALUE_LENGTH]


def get_integer(element: etree._Element | None, path: str, default: int) -> int:
    match = re.match(r"-?[0-9]{1,9}", get_value(element, path) or "")
    return int(match[0]) if match else default


def get_list_level(holders: Iterable[etree._Element]) -> int:
    """Return a list item's level, from 0. ``holders`` are the paragraph and its styles."""
    levels = (get_integer(holder, "pPr/numPr/ilvl", -1) for holder in holders)
    return next((level for level in levels if 0 <= level <= _MAX_LEVEL), 0)


def get_first_value(holders: Iterable[etree._Element | None], path: str) -> str | None:
    return next((value for h in holders if (value := get_value(h, path)) is not None), None)


def _index(children: Iterable[etree._Element], tag: str, attribute: str) -> dict[str | None, etree._Element]:
    return {child.get(W + attribute): child for child in children if child.tag == W + tag}


class Styles:
    """The styles of one document."""

    def __init__(self, root: etree._Element) -> None:
        self._styles = _index(root, "style", "styleId")

    def list_chain(self, style_id: str | None) -> list[etree._Element]:
        """Return a style and those that it builds on."""
        chain: list[etree._Element] = []
        while style_id in self._styles and len(chain) < _MAX_CHAIN:
            chain.append(self._styles[style_id])
            style_id = get_value(chain[-1], "basedOn")
        return chain

    def is_on(self, switch: str, run: etree._Element | None, paragraph: etree._Element) -> bool:
        """Look for a switch such as "b" on the run, in its style, and in the paragraph's style."""
        holders = (
            run,
            *self.list_chain(get_value(run, "rPr/rStyle")),
            *self.list_chain(get_value(paragraph, "pPr/pStyle")),
        )
        return get_first_value(holders, f"rPr/{switch}") not in _OFF


class Numbering:
    """The counters of one document's lists."""

    def __init__(self, root: etree._Element) -> None:
        self._lists = _index(root, "num", "numId")
        self._abstract = _index(root, "abstractNum", "abstractNumId")
        self._by_style = {get_value(abstract, "styleLink"): key for key, abstract in self._abstract.items()}
        self._counts: dict[str | None, dict[int, int]] = {}
        self._begun: set[tuple[str | None, int]] = set()

    def count_paragraph(self, holders: list[etree._Element]) -> str:
        """Advance the list counters for a paragraph, and return its number or bullet.

        ``holders`` are the paragraph and its styles.
        """
        list_id = get_first_value(holders, "pPr/numPr/numId")
        if list_id not in self._lists:
            return ""
        list_element = self._lists[list_id]
        depth = get_list_level(holders)
        abstract_id = get_value(list_element, "abstractNumId")
        if list_style := get_value(self._abstract.get(abstract_id), "numStyleLink"):
            abstract_id = self._by_style.get(list_style)
        levels = _index(islice(self._abstract.get(abstract_id, list_element), _MAX_PROPERTIES), "lvl", "ilvl")
        overrides = _index(islice(list_element, _MAX_PROPERTIES), "lvlOverride", "ilvl")
        levels |= {n: lvl for n, holder in overrides.items() if (lvl := find_property(holder, "lvl")) is not None}
        level, counts = levels.get(str(depth)), self._counts.setdefault(abstract_id, {})
        if get_value(level, "numFmt") == "bullet":
            text = (get_value(level, "lvlText") or "").strip()
            return text if text.lower() == "att" else "-"
        restart = get_integer(overrides.get(str(depth)), "startOverride", -1)
        if restart >= 0 and (list_id, depth) not in self._begun:
            counts[depth] = restart - 1
        self._begun.add((list_id, depth))
        counts[depth] = counts.get(depth, get_integer(level, "start", 1) - 1) + 1
        for higher in range(depth):  # a skipped level counts as begun
            counts.setdefault(higher, get_integer(levels.get(str(higher)), "start", 1))
        for deeper in [other for other in counts if other > depth]:
            del counts[deeper]

        def write_level(match: re.Match[str]) -> str:
            at = int(match[1]) - 1
            return _format_list_number(counts.get(at, 1), get_value(levels.get(str(at)), "numFmt") or "")

        return re.sub(r"%(\d)", write_level, get_value(level, "lvlText") or "")


def _format_list_number(count: int, number_format: str) -> str:
    text = "" if number_format == "none" else str(count).zfill(2 if number_format == "decimalZero" else 1)
    if not 0 < count <= _MAX_SPELLED:
        return text
    if number_format.endswith("Letter"):
        rounds, index = divmod(count - 1, 26)
        text = chr(ord("a") + index) * (rounds + 1)
    elif number_format.endswith("Roman"):
        text, remainder = "", count
        for worth, sign in _ROMAN:
            times, remainder = divmod(remainder, worth)
            text += sign * times
    return text.upper() if number_format.startswith("upper") else text
