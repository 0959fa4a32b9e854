"""What a Word file's styles and automatic numbering make of a paragraph."""

import re
from collections.abc import Iterable
from functools import cache

from lxml import etree

W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_OFF = {None, "0", "false", "off"}
_ROMAN = ((10, "x"), (9, "ix"), (5, "v"), (4, "iv"), (1, "i"))
_MAX_CHAIN = 10  # styles that build on each other


@cache
def _qualify(path: str) -> list[str]:
    return [W + name for name in path.split("/")]


def get_value(element: etree._Element | None, path: str) -> str | None:
    """Return ``w:val`` at a path like "pPr/pStyle"; "1" if it has none, None if absent."""
    for tag in _qualify(path):
        element = None if element is None else next(element.iterchildren(tag), None)
    return None if element is None else element.get(f"{W}val", "1")


def get_first_value(holders: Iterable[etree._Element | None], path: str) -> str | None:
    return next((value for h in holders if (value := get_value(h, path)) is not None), None)


def _index(root: etree._Element, tag: str, attribute: str) -> dict[str | None, etree._Element]:
    return {child.get(W + attribute): child for child in root.iterfind(W + tag)}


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
        self._counts: dict[str | None, dict[int, int]] = {}
        self._begun: set[tuple[str | None, int]] = set()

    def count_paragraph(self, holders: list[etree._Element]) -> str:
        """Advance the list counters for a paragraph, and return its number or bullet.

        ``holders`` are the paragraph and its styles.
        """
        list_id = get_first_value(holders, "pPr/numPr/numId")
        if list_id not in self._lists:
            return ""
        list_element, depth = (self._lists[list_id], int(get_first_value(holders, "pPr/numPr/ilvl") or 0))
        abstract_id = get_value(list_element, "abstractNumId")
        levels = _index(self._abstract.get(abstract_id, list_element), "lvl", "ilvl")
        overrides = _index(list_element, "lvlOverride", "ilvl")
        levels |= {n: lvl for n, holder in overrides.items() for lvl in holder.iterfind(f"{W}lvl")}
        level, counts = levels.get(str(depth)), self._counts.setdefault(abstract_id, {})
        if get_value(level, "numFmt") == "bullet":
            text = (get_value(level, "lvlText") or "").strip()
            return text if text.lower() == "att" else "-"
        restart = get_value(overrides.get(str(depth)), "startOverride")
        if restart and (list_id, depth) not in self._begun:
            counts[depth] = int(restart) - 1
        self._begun.add((list_id, depth))
        counts[depth] = counts.get(depth, int(get_value(level, "start") or 1) - 1) + 1
        for deeper in [other for other in counts if other > depth]:
            del counts[deeper]

        def write_level(match: re.Match[str]) -> str:
            at = int(match[1]) - 1
            return _format_list_number(counts.get(at, 1), get_value(levels.get(str(at)), "numFmt") or "")

        return re.sub(r"%(\d)", write_level, get_value(level, "lvlText") or "")


def _format_list_number(count: int, number_format: str) -> str:
    text = "" if number_format == "none" else str(count).zfill(2 if number_format == "decimalZero" else 1)
    if number_format.endswith("Letter"):
        text = chr(ord("a") + (count - 1) % 26)
    elif number_format.endswith("Roman"):
        text, remainder = "", min(count, 39)
        for worth, sign in _ROMAN:
            times, remainder = divmod(remainder, worth)
            text += sign * times
    return text.upper() if number_format.startswith("upper") else text
