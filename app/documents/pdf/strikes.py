"""Find struck-through text on a PDF page.

A PDF has no attribute for strike-through, only a thin horizontal path (a rule) drawn over the text. Characters count as
struck if a rule passes near their vertical middle and they fill more than half of its length.
"""

from bisect import bisect_left
from typing import Any, NamedTuple

import pypdfium2

from app.documents.pdf.page_images import to_displayed_box

_MAX_RULE_HEIGHT = 3  # points
_MAX_SHIFT = 1 / 6  # of a character's height, from its middle; an underline is further off
_REACH = 12  # points; no character further from a rule is struck by it
_MIN_COVERED = 0.5  # of a rule's length; a chart's grid and a table's border run mostly beside words


class _Rule(NamedTuple):
    left: float
    right: float
    y: float


class _Character(NamedTuple):
    y: float  # of its middle; first, so that characters sort by it
    height: float
    left: float
    right: float
    position: int  # in the page's text


def find_struck_characters(page: Any, text_page: Any, text: str) -> set[int]:
    """Return the indexes of the struck characters in a PDFium page's text."""
    rotation = page.get_rotation()
    rules = _list_rules(page, rotation)
    if not rules:
        return set()
    characters = []
    for position, character in enumerate(text):
        if character.strip():
            left, top, right, bottom = to_displayed_box(text_page.get_charbox(position, loose=True), rotation)
            characters.append(_Character((bottom + top) / 2, bottom - top, left, right, position))
    characters.sort()
    struck: set[int] = set()
    for rule in rules:
        struck |= _find_struck_positions(rule, characters)
    return struck


def _list_rules(page: Any, rotation: int) -> list[_Rule]:
    rules = []
    for path in page.get_objects([pypdfium2.raw.FPDF_PAGEOBJ_PATH], max_depth=1):
        left, top, right, bottom = to_displayed_box(path.get_bounds(), rotation)
        if bottom - top < _MAX_RULE_HEIGHT:
            rules.append(_Rule(left, right, (bottom + top) / 2))
    return rules


def _find_struck_positions(rule: _Rule, characters: list[_Character]) -> set[int]:
    first = bisect_left(characters, rule.y - _REACH, key=lambda character: character.y)
    end = bisect_left(characters, rule.y + _REACH, key=lambda character: character.y)
    crossed = []
    for character in characters[first:end]:
        is_level = abs(rule.y - character.y) < character.height * _MAX_SHIFT
        if is_level and rule.left < (character.left + character.right) / 2 < rule.right:
            crossed.append(character)
    if sum(character.right - character.left for character in crossed) > (rule.right - rule.left) * _MIN_COVERED:
        return {character.position for character in crossed}
    return set()
