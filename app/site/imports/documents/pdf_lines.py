"""Group a PDF page's positioned characters into lines, paragraphs and cells."""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from app.site.imports.domain.flow import is_cut, together
from app.site.imports.domain.source import SourceCell, SourceParagraph, kept

_GAP = 0.75  # of a line's height: wider than any space
_SPACE = 0.25  # of its height too
_CLOSE = 0.6  # of its height too: more lies between paragraphs than between lines
_DIGITS_APART = 0.1  # a tab that ended just before its stop; digits are never spaced so
_AN_ADDRESS = re.compile(r"\S*@\S*\n[a-z.-]+|[a-z]\S*\n\S*@\S*")  # that a narrow cell has broken
_A_REST = re.compile(r"(?!(?:och|för|med|av|om|på|i|till|från|kommun)\b)(?:[a-zåäö]|\d\d?$)")
_A_BULLET = re.compile(r"^[\ue000-\uf8ff]\s*")  # of Word's symbol fonts


class Letter(NamedTuple):
    """A positioned character, with any space or tab that precedes it."""

    sign: str
    left: float
    bottom: float
    right: float
    top: float
    bold: bool


Letters = list[Letter]


def lines_of(letters: Iterable[Letter]) -> list[Letters]:
    """Group characters into lines in writing order, which keeps a cell's lines together."""
    lines: list[Letters] = []
    for one in letters:
        last, sign = lines[-1][-1] if lines else None, one.sign
        if last is None or not last.bottom <= (one.bottom + one.top) / 2 <= last.top:
            lines.append([])
        else:
            widest = _DIGITS_APART if (last.sign[-1] + sign).isdecimal() else _GAP
            if one.left - last.right > widest * (one.top - one.bottom):
                sign = f"\t{sign.strip()}"
        lines[-1].append(one._replace(sign=sign))
    return lines


def text_of(line: Letters) -> str:
    return _A_BULLET.sub("• ", "".join(one.sign for one in line).strip())


def is_close(line: Letters, following: Letters) -> bool:
    """Say whether a line lies right below another, as in a paragraph."""
    height = line[-1].top - line[-1].bottom
    return -height < line[-1].bottom - following[0].top < height * _CLOSE


def paragraphs_of(lines: Sequence[Letters], page: int, edge: float) -> Iterator[SourceParagraph]:
    """Yield a paragraph per line, joining lines broken inside a word, address or number."""
    text = ""
    for line, following in zip(lines, [*lines[1:], []], strict=False):
        text = together(text, text_of(line)) if text else text_of(line)
        close = bool(following) and is_close(line, following)
        if not (close and is_cut(text)):
            wrapped = close and _had_no_room(line, following, edge)
            starts = tuple(one.left for one in line if one is line[0] or one.sign[0] == "\t")
            bold = is_bold(line)
            yield SourceParagraph(kept(text), bold=bold, page=page, wrapped=wrapped, starts=starts)
            text = ""


def is_bold(line: Letters) -> bool:
    """Say whether all of a line is bold."""
    return all(one.bold for one in line)


def _had_no_room(line: Letters, following: Letters, edge: float) -> bool:
    end = next((one.left for one in following[1:] if one.sign[0].isspace()), following[-1].right)
    space = (line[-1].top - line[-1].bottom) * _SPACE
    return line[-1].right + space + end - following[0].left > edge


def cell_of(lines: Sequence[Letters], edge: float, page: int = 0) -> SourceCell:
    """Build a table cell, rejoining lines that were only wrapped by the cell's width."""
    found = tuple(paragraphs_of(lines, page, edge))
    full = {text_of(line) for line, below in pairwise(lines) if _is_full(line, below[0], edge)}
    between = ["", *(_between(last, one, full) for last, one in pairwise(found))]
    text = "".join(sign + one.text for sign, one in zip(between, found, strict=False))
    return SourceCell(text, bold=bool(lines) and all(map(is_bold, lines)), paragraphs=found)


def _is_full(line: Letters, following: Letter, edge: float) -> bool:
    """Say whether one word fills a line, so that not even one more letter had room."""
    room = edge - line[-1].right
    return " " not in text_of(line) and -1 < room < following.right - following.left


def _between(line: SourceParagraph, following: SourceParagraph, full: set[str]) -> str:
    if not line.wrapped or line.bold != following.bold or following.text.startswith("• "):
        return "\n"
    broken = line.text in full and line.text[-1].isalnum() and _A_REST.match(following.text)
    return "" if broken or _AN_ADDRESS.fullmatch(f"{line.text}\n{following.text}") else " "
