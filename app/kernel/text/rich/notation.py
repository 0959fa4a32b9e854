"""Read text that is stored without blocks, by the markup in it (ADR 56). Pure.

A block is ``{"stycke": …}``, ``{"punkt": …}`` or ``{"mellanrubrik": …}``. The value is always plain
text, so that search, masking and comparisons can read it. Everything else is in sibling keys:
``utseende`` (bold, italic, link and line break ranges), ``nummer``, ``bokstav`` and ``niva`` for a
list item, and ``tabell`` for a table, whose text has tabs between cells and one line per row.

Inline markup is parsed by markdown-it-py with only ``MARKDOWN_RULES`` enabled. Everything else,
including HTML, is literal text. Stored text must keep its reading, so these rules do not change.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from enum import Enum, auto
from itertools import groupby, zip_longest
from typing import Any

from markdown_it import MarkdownIt
from markdown_it.token import Token

from app.kernel.text.cleaning import BULLET, remove_unprintable

Block = dict[str, Any]

MARKDOWN_RULES = ("emphasis", "link")
LINK_SCHEMES = ("https://", "http://", "mailto:", "tel:")

_MARKUP_CHARS = frozenset("*_[")
_FORMAT_KEYS = {"strong": "fet", "em": "kursiv"}
# Not markup: * and _ in a URL, between digits (2*3*4), or as a line to write on (____).
_LITERAL_MARKUP = re.compile(r"(?:https?://|www\.)\S*[^\s*_]|_{3,}|(?<=\d)\*(?=\d)")
_PROTECT = {ord("*"): "\ue000", ord("_"): "\ue001"}
_RESTORE = {0xE000: "*", 0xE001: "_"}
_URL = re.compile(r"[a-z]+:(?://)?[!-~]+", re.IGNORECASE)  # after percent-encoding


class _InlineParser(MarkdownIt):
    """A Markdown parser limited to ``MARKDOWN_RULES`` and to links with ``LINK_SCHEMES``."""

    def __init__(self) -> None:
        super().__init__("zero")
        self.enable([*MARKDOWN_RULES])

    def normalizeLink(self, url: str) -> str:  # noqa: N802 -- the library's name
        """Restore protected characters and add https:// to a "www." address."""
        restored = url.translate(_RESTORE)
        return super().normalizeLink(f"https://{restored}" if restored.startswith("www.") else restored)

    def validateLink(self, url: str) -> bool:  # noqa: N802 -- the library's name
        return url.lower().startswith(LINK_SCHEMES) and _URL.fullmatch(url) is not None


_PARSER = _InlineParser()
normalize_link, is_valid_link = _PARSER.normalizeLink, _PARSER.validateLink


def parse_inline(text: str) -> Block:
    """Parse inline markup into ``{"text": …}`` and, if there is any formatting, ``utseende``.

    That is a list of ranges like ``{"fran": 0, "till": 4, "fet": True}``, where ``kursiv`` or
    ``lank`` can take the place of ``fet``.
    """
    if _MARKUP_CHARS.isdisjoint(text):  # fast path
        return {"text": text}
    protected = _LITERAL_MARKUP.sub(lambda match: match[0].translate(_PROTECT), text)
    plain, formats = "", list[Block]()
    open_formats: list[tuple[int, Block]] = []
    for token in _PARSER.parseInline(protected)[0].children or ():
        if token.nesting > 0:
            open_formats.append((len(plain), _token_format(token)))
        elif token.nesting < 0:
            start, attributes = open_formats.pop()
            plain += str(attributes.get("lank", "")) if start == len(plain) else ""
            formats.append({"fran": start, "till": len(plain), **attributes})
        else:
            plain += token.content.translate(_RESTORE)
    return {"text": plain, "utseende": formats} if formats else {"text": plain}


def _token_format(token: Token) -> Block:
    if token.tag == "a":
        return {"lank": str(token.attrGet("href"))}
    return {_FORMAT_KEYS[token.tag]: True}


def shift_formats(formats: Any, offset: int) -> list[Block]:
    """Shift format ranges for text that starts at ``offset`` in a longer text."""
    return [{**fmt, "fran": fmt["fran"] + offset, "till": fmt["till"] + offset} for fmt in formats]


_AMOUNT = re.compile(r"[-–−+±]?\s?\d[\d\s.,]*(?:%|kr|tkr|mkr|kronor|procent|:-|[-–−])?\*?", re.IGNORECASE)


def is_amount(cell: str) -> bool:
    return _AMOUNT.fullmatch(cell.strip("*")) is not None


MAX_LIST_DEPTH = 3  # levels of nested lists
_HEADING = re.compile(r"#{1,6}\s+")
_NUMBER = re.compile(r"(\d{1,2})\.\s+")
_LABEL = re.compile(r"(?:\d+(?:\.\d+)*|[a-zA-Z])[.)][ \t]+|\d+(?:\.\d+)+\t+")  # "1.", "a)", "1.1"
_BULLET_INDENTS = {"o": 4, "▪": 8, "§": 8, "\uf0a7": 8}  # the indent that Word's nested bullets imply
_TAB_SIZE = 4
_PIPE = re.compile(r"(?:^|\s)\|(?:\s|$)")
_HEADER_RULE = re.compile(r"[\s|:-]*--[\s|:-]*")  # |---|--:| below a table's header row
YEAR = re.compile(r"(?:19|20)\d\d")
_ITEM_CELLS = 2  # a label and its text
_MIN_CELLS = 3  # to count a single row as a table, or a plain first row as a header


TextParser = Callable[[str], Block]  # returns a line's text and formatting


class Notation(Enum):
    """Which signs of a text mean something."""

    NONE = auto()  # each line is a paragraph
    SIMPLE = auto()  # "- " begins a list item and "# " a heading
    PASTED = auto()  # tabs also make tables, and numbers make list items
    MARKED = auto()  # also bars between cells, **bold**, _italic_ and [links](https://…)


def parse_notation(text: str, notation: Notation) -> list[Block]:
    """Parse text into blocks: one per line and one per table. Blank lines only separate."""
    lines = remove_unprintable(text).split("\n")
    if notation is Notation.MARKED:
        return list(_parse_rich_blocks(lines, parse_inline, _find_separator))
    if notation is Notation.PASTED:
        return list(_parse_rich_blocks(lines, _parse_plain, _find_tab_separator))
    filled = filter(None, map(str.strip, lines))
    if notation is Notation.SIMPLE:
        return list(map(_parse_block, filled))
    return [{"stycke": line} for line in filled]


def parse_literal_table(lines: Sequence[str]) -> Block | None:
    """Make a table of lines with tabs, each cell in its column; None if they are no table."""
    if not (rows := _split_rows(lines, "\t")):
        return None
    width = max(map(len, rows))
    text = "\n".join("\t".join(row + [""] * (width - len(row))) for row in rows)
    return {"stycke": text, "tabell": {"rubrikrad": _has_header_row(rows)}}


def separate_lists(lines: Sequence[str]) -> list[list[str]]:
    """Divide newly typed lines with tabs into tables and the lists beside them.

    A label and its text is no row of a wider table, nor of one with amounts where that text would be.
    ``static/js/editor/plain-text.js`` does the same.
    """
    rows = [[cell.strip() for cell in line.split("\t")] for line in lines]
    width = max(map(len, rows))
    runs: list[list[str]] = []
    was_item = False
    for index, row in enumerate(rows):
        follows_amounts = index > 1 and _has_text_after_amount(rows[index - 1], row)
        is_item = _is_labelled(row) and (len(row) < width or (width == _ITEM_CELLS and (was_item or follows_amounts)))
        if not runs or is_item != was_item:
            runs.append([])
        runs[-1].append(lines[index])
        was_item = is_item
    return runs


def _is_labelled(row: Sequence[str]) -> bool:
    filled = list(filter(None, row))
    return len(filled) == _ITEM_CELLS and not _strip_label(f"{filled[0]}\t")


def _has_text_after_amount(above: Sequence[str], row: Sequence[str]) -> bool:
    return not _is_labelled(above) and is_amount(above[-1]) and not is_amount(row[-1])


def _parse_plain(text: str) -> Block:
    return {"text": text}


def _parse_block(line: str) -> Block:
    """Parse a line as a list item, a heading or a paragraph, by its prefix."""
    for kind, prefix in (("punkt", BULLET), ("mellanrubrik", _HEADING)):
        match = prefix.match(line)
        if match:
            return {kind: line[match.end() :]}
    return {"stycke": line}


def _parse_rich_blocks(
    lines: Sequence[str], parse_text: TextParser, find_separator: Callable[[str], str]
) -> Iterator[Block]:
    indents: list[int] = []  # of the list items that the next one may be nested in
    for separator, group in groupby(lines, find_separator):
        group_lines = list(group)
        if separator and (rows := _split_rows(group_lines, separator)):
            indents.clear()
            yield _build_table_block(rows, parse_text, has_header=separator == "|")
            continue
        for line in filter(str.strip, group_lines):
            block = _parse_rich_block(line.strip(), parse_text)
            if "punkt" in block:
                level = _nesting_level(line, indents)
                block |= {"niva": level} if level else {}
            else:
                indents.clear()
            yield block


def _parse_rich_block(line: str, parse_text: TextParser) -> Block:
    number = _NUMBER.match(line)
    block = {"punkt": line[number.end() :]} if number else _parse_block(line)
    (kind, text), *_ = block.items()
    inline = parse_text(str(text))
    return {kind: inline.pop("text"), **inline, **({"nummer": int(number[1])} if number else {})}


def _nesting_level(line: str, indents: list[int]) -> int:
    """Return a list item's nesting level from its indent and bullet. Updates ``indents``."""
    whitespace = line[: len(line) - len(line.lstrip())]
    indent = len(whitespace.expandtabs(_TAB_SIZE)) + _BULLET_INDENTS.get(line.strip()[0], 0)
    while indents and indents[-1] >= indent:
        indents.pop()
    indents.append(indent)
    return min(len(indents), MAX_LIST_DEPTH) - 1


def _find_separator(line: str) -> str:
    """Return the cell separator if the line could be a table row, or an empty string."""
    if "\t" in line and not (BULLET.match(line) and line[0] not in "-–—" and line.count("\t") == 1):
        return "\t"
    return "|" if _PIPE.search(line) or _HEADER_RULE.fullmatch(line) else ""


def _find_tab_separator(line: str) -> str:
    """Return a tab if the line could be a tab-separated table row, or an empty string."""
    return _find_separator(line).strip("|")


def _split_rows(lines: Sequence[str], separator: str) -> list[list[str]]:
    """Split lines into table rows, or return [] if they are just text containing the separator."""
    if separator == "\t" and not any("\t" in _strip_label(line.strip()) for line in lines):
        return []
    cells = [_split_cells(line, separator) for line in lines if not _HEADER_RULE.fullmatch(line)]
    return cells if len(cells) > 1 or any(len(row) >= _MIN_CELLS for row in cells) else []


def _strip_label(line: str) -> str:
    label = BULLET.match(line) or _LABEL.match(line)
    return line[label.end() :] if label else line


def _split_cells(line: str, separator: str) -> list[str]:
    if separator == "|":
        line = line.strip().removeprefix("|").removesuffix("|")
    return [" ".join(cell.split()) for cell in line.split(separator)]


def _build_table_block(rows: list[list[str]], parse_text: TextParser, *, has_header: bool) -> Block:
    """Build a table block from rows, padding short rows and dropping empty columns."""
    column_count = max(map(len, rows))
    if len(rows[0]) == column_count - 1:  # trimming the text removed the empty top-left cell
        rows[0].insert(0, "")
    filled = [column for column in zip_longest(*rows, fillvalue="") if any(column)]
    rows = [list(row) for row in zip(*filled, strict=True)]
    text, formats = "", list[Block]()
    for row_index, row in enumerate(rows):
        text += "\n" if row_index else ""
        for cell_index, cell in enumerate(row):
            text += "\t" if cell_index else ""
            inline = parse_text(cell)
            formats += shift_formats(inline.get("utseende", ()), len(text))
            text += str(inline["text"])
    return {
        "stycke": text,
        **({"utseende": formats} if formats else {}),
        "tabell": {"rubrikrad": has_header or _has_header_row(rows)},
    }


def _has_header_row(rows: Sequence[Sequence[str]]) -> bool:
    """Guess whether the first row is a header: bold, wide enough, or text above amounts."""
    first, *others = rows
    if not others or any(is_amount(cell) and not YEAR.fullmatch(cell) for cell in first):
        return False
    bold = all(cell.startswith("**") for cell in first if cell)
    return bold or len(first) >= _MIN_CELLS or any(is_amount(cell) for row in others for cell in row)
