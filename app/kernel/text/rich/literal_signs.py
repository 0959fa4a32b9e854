"""Keep dashes, stars and tabs typed in plain fields from being read as notation. Pure.

Stored text must keep its reading, so the notation cannot change. The typed text is adjusted
instead, in spaces only: a narrow space beside a sign makes it an ordinary letter, a short row
gets the tabs that hold its cells in their columns, and a blank line keeps a list out of a table.
"""

import re
from collections.abc import Container, Iterator, Sequence
from itertools import groupby, pairwise

from app.kernel.text.cleaning import BULLET
from app.kernel.text.rich.notation import separate_lists
from app.kernel.text.rich.rich_text import unquote_cells

_NARROW_SPACE = "\u202f"
_DASH_BEFORE_NUMBER = re.compile(r"(\s*[-–—])[ \u00a0]+(?=\d)")
_FOOTNOTE = re.compile(r"(\s*\*)[ \u00a0]+")
_STAR_IN_WORD = re.compile(r"(?<=[\w%)])\*(?=[\w(])")
_STAR_BETWEEN_DIGITS = re.compile(r"(?<=\d)\*(?=\d)")  # the notation leaves it alone
_ADDRESS = re.compile(r"://|www\.")


def protect_signs(typed: str, stored: str = "") -> str:
    """Adjust spacing so that minus signs, stars and table headers print as typed.

    Lines that are in ``stored`` are left as they are.
    """
    old_lines = set(stored.splitlines())
    lines = unquote_cells(typed.replace("\r\n", "\n")).split("\n")
    lines = list(_end_tables(lines, old_lines))
    lines = list(_protect_markers(list(_pad_heads(lines, old_lines)), old_lines))
    return "\n".join(line if line in old_lines else _protect_stars(line) for line in lines)


def _end_tables(lines: Sequence[str], old_lines: Container[str]) -> Iterator[str]:
    """Put a blank line between a table and a list, unless they were stored side by side."""
    for has_tabs, group in groupby(lines, lambda line: "\t" in line):
        alike = list(group)
        runs = separate_lists(alike) if has_tabs else [alike]
        yield from runs[0]
        for above, run in pairwise(runs):
            if above[-1] not in old_lines or run[0] not in old_lines:
                yield ""
            yield from run


def _pad_heads(lines: Sequence[str], old_lines: Container[str]) -> Iterator[str]:
    """Pad a table's short first row with tabs; the notation would shift it to the right."""
    for has_tabs, group in groupby(lines, lambda line: "\t" in line):
        first, *others = group
        missing = max((line.count("\t") for line in others), default=0) - first.count("\t")
        yield first + "\t" * missing if has_tabs and first not in old_lines else first
        yield from others


def _protect_markers(lines: Sequence[str], old_lines: Container[str]) -> Iterator[str]:
    """Keep minus signs and footnote stars from being read as bullets.

    Dashes are minus signs if each line has a number after its dash; a lone star is a footnote.
    """
    for _, group in groupby(lines, lambda line: BULLET.match(line.lstrip()) is not None):
        run = list(group)
        marker = _FOOTNOTE if len(run) == 1 and _FOOTNOTE.match(run[0]) else _DASH_BEFORE_NUMBER
        is_literal = all(map(marker.match, run))
        for line in run:
            is_new = line not in old_lines
            yield (marker.sub(rf"\1{_NARROW_SPACE}", line, count=1) if is_literal and is_new else line)


def _protect_stars(line: str) -> str:
    """Put narrow spaces around stars inside words, so they are not read as emphasis."""
    if _STAR_BETWEEN_DIGITS.sub("", line).count("*") <= 1:  # emphasis takes two
        return line
    spaced = f"{_NARROW_SPACE}*{_NARROW_SPACE}"
    words = line.split(" ")
    return " ".join(w if _ADDRESS.search(w) else _STAR_IN_WORD.sub(spaced, w) for w in words)
