"""Group a PDF page's positioned characters into lines, paragraphs and cells."""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from app.imports.existing_data.domain.flow import ends_mid_word, join_wrapped_lines
from app.imports.existing_data.domain.source import SourceCell, SourceParagraph, sanitize_text

_GAP = 0.75  # of a line's height: wider than any space
_SPACE = 0.25  # of its height too
_CLOSE = 0.6  # of its height too: more lies between paragraphs than between lines
_DIGITS_APART = 0.1  # a tab that ended just before its stop; digits are never spaced so
_BROKEN_EMAIL_PATTERN = re.compile(r"\S*@\S*\n[a-z.-]+|[a-z]\S*\n\S*@\S*")  # that a narrow cell has broken
_WORD_REMAINDER_PATTERN = re.compile(r"(?!(?:och|för|med|av|om|på|i|till|från|kommun)\b)(?:[a-zåäö]|\d\d?$)")
_BULLET_PATTERN = re.compile(r"^[\ue000-\uf8ff]\s*")  # of Word's symbol fonts


class Glyph(NamedTuple):
    """A positioned character, with any space or tab that precedes it."""

    sign: str
    left: float
    bottom: float
    right: float
    top: float
    bold: bool
    struck: bool = False

    def is_level_with(self, other: Glyph) -> bool:
        return other.bottom <= (self.bottom + self.top) / 2 <= other.top


Glyphs = list[Glyph]


def group_into_lines(glyphs: Iterable[Glyph]) -> list[Glyphs]:
    """Group characters into lines in writing order, which keeps a cell's lines together. Struck ones are left out."""
    lines: list[Glyphs] = []
    previous = None
    for glyph in glyphs:
        char = glyph.sign
        if previous is None or not (previous.is_level_with(glyph) or glyph.is_level_with(previous)):
            lines.append([])
        else:
            widest = _DIGITS_APART if (previous.sign[-1] + char).isdecimal() else _GAP
            if glyph.left - previous.right > widest * (glyph.top - glyph.bottom):
                char = f"\t{char.strip()}"
            elif previous.struck and previous.sign[0].isspace():  # the space or tab before struck text stays
                char = previous.sign[0] + char.strip()
        previous = glyph._replace(sign=char)
        if not glyph.struck:
            lines[-1].append(previous)
    return [line for line in lines if line]


def get_line_text(line: Glyphs) -> str:
    return _BULLET_PATTERN.sub("• ", "".join(glyph.sign for glyph in line).strip())


def is_directly_above(line: Glyphs, following: Glyphs) -> bool:
    """Say whether a line lies right below another, as in a paragraph."""
    height = line[-1].top - line[-1].bottom
    return -height < line[-1].bottom - following[0].top < height * _CLOSE


def build_paragraphs(lines: Sequence[Glyphs], page: int, right_edge: float) -> Iterator[SourceParagraph]:
    """Yield a paragraph per line, joining lines broken inside a word, address or number."""
    text = ""
    for line, following in zip(lines, [*lines[1:], []], strict=False):
        text = join_wrapped_lines(text, get_line_text(line)) if text else get_line_text(line)
        close = bool(following) and is_directly_above(line, following)
        if not (close and ends_mid_word(text)):
            wrapped = close and _is_wrapped_at_edge(line, following, right_edge)
            starts = tuple(glyph.left for glyph in line if glyph is line[0] or glyph.sign[0] == "\t")
            bold = is_bold(line)
            yield SourceParagraph(sanitize_text(text), bold=bold, page=page, wrapped=wrapped, starts=starts)
            text = ""


def is_bold(line: Glyphs) -> bool:
    """Say whether all of a line is bold."""
    return all(glyph.bold for glyph in line)


def _is_wrapped_at_edge(line: Glyphs, following: Glyphs, right_edge: float) -> bool:
    first_word_end = next((glyph.left for glyph in following[1:] if glyph.sign[0].isspace()), following[-1].right)
    space = (line[-1].top - line[-1].bottom) * _SPACE
    return line[-1].right + space + first_word_end - following[0].left > right_edge


def build_cell(lines: Sequence[Glyphs], right_edge: float, page: int = 0) -> SourceCell:
    """Build a table cell, rejoining lines that were only wrapped by the cell's width."""
    paragraphs = tuple(build_paragraphs(lines, page, right_edge))
    full_lines = {
        get_line_text(line) for line, below in pairwise(lines) if _is_filled_by_one_word(line, below[0], right_edge)
    }
    text = paragraphs[0].text if paragraphs else ""
    for last, paragraph in pairwise(paragraphs):
        text += _choose_line_separator(last, paragraph, full_lines) + paragraph.text
    return SourceCell(text, bold=bool(lines) and all(map(is_bold, lines)), paragraphs=paragraphs)


def _is_filled_by_one_word(line: Glyphs, following: Glyph, edge: float) -> bool:
    """Say whether one word fills a line, so that not even one more letter had room."""
    room = edge - line[-1].right
    return " " not in get_line_text(line) and -1 < room < following.right - following.left


def _choose_line_separator(line: SourceParagraph, following: SourceParagraph, full_lines: set[str]) -> str:
    if not line.wrapped or line.bold != following.bold or following.text.startswith("• "):
        return "\n"
    broken = line.text in full_lines and line.text[-1].isalnum() and _WORD_REMAINDER_PATTERN.match(following.text)
    return "" if broken or _BROKEN_EMAIL_PATTERN.fullmatch(f"{line.text}\n{following.text}") else " "
