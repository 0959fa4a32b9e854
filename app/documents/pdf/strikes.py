"""Finds the words of a PDF's page that a level line is drawn through."""

from bisect import bisect_left
from itertools import groupby
from typing import Any

import pypdfium2

_MAX_RULE_HEIGHT = 3  # points
_MAX_SHIFT = 1 / 6  # of a character's height, from its middle; an underline is further off
_REACH = 12  # points; no character further from a rule is struck by it
_MIN_COVERED = 0.5  # of a rule's length; a chart's grid and a table's border run mostly beside words


def list_struck_passages(page: Any, text_page: Any) -> list[str]:
    """Return each run of struck characters on a PDFium page, in the file's order."""
    bounds = (path.get_bounds() for path in page.get_objects([pypdfium2.raw.FPDF_PAGEOBJ_PATH], max_depth=1))
    rules = [(left, right, (low + high) / 2) for left, low, right, high in bounds if high - low < _MAX_RULE_HEIGHT]
    if not rules:
        return []
    text = [chr(pypdfium2.raw.FPDFText_GetUnicode(text_page.raw, index)) for index in range(text_page.count_chars())]
    boxes = ((index, text_page.get_charbox(index, loose=True)) for index, sign in enumerate(text) if sign.strip())
    places = sorted(((low + high) / 2, high - low, left, right, index) for index, (left, low, right, high) in boxes)
    middles = [place[0] for place in places]
    struck: set[int] = set()
    for start, end, level in rules:
        near = places[bisect_left(middles, level - _REACH) : bisect_left(middles, level + _REACH)]
        widths = {
            index: right - left
            for middle, height, left, right, index in near
            if abs(level - middle) < height * _MAX_SHIFT and start < (left + right) / 2 < end
        }
        if sum(widths.values()) > (end - start) * _MIN_COVERED:
            struck.update(widths)
    runs = groupby(range(len(text)), lambda index: index in struck or not text[index].strip())
    passages = ("".join(text[index] for index in run) for is_struck, run in runs if is_struck)
    return ["".join(filter(str.isprintable, " ".join(passage.split()))) for passage in passages if passage.strip()]
