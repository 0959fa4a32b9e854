"""How release 3 printed a plain answer. A frozen copy to compare with: never change what it returns."""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby, zip_longest
from typing import Any

Block = dict[str, Any]
BULLET = re.compile("(?:[-–—*•·‣▪▫■□●○◦\uf000-\uf0ff][ \t\u00a0]+|o(?:\t|[ \u00a0]{2})[ \t\u00a0]*|[§Øüqv]\t+(?!\\d))")
_AMOUNT = re.compile(r"[-–−+±]?\s?\d[\d\s.,]*(?:%|kr|tkr|mkr|kronor|procent|:-|[-–−])?\*?", re.IGNORECASE)


def is_amount(cell: str) -> bool:
    return _AMOUNT.fullmatch(cell.strip("*")) is not None


MAX_LIST_DEPTH = 3  # levels of nested lists
_HEADING = re.compile(r"#{1,6}\s+")
_NUMBER = re.compile(r"(\d{1,2})\.\s+")
_LABEL = re.compile(r"(?:\d+(?:\.\d+)*|[a-zA-Z])[.)][ \t]+|\d+(?:\.\d+)+\t+")  # "1.", "a)", "1.1"
_BULLET_INDENTS = {"o": 4, "▪": 8, "§": 8, "\uf0a7": 8}  # the indent that Word's nested bullets imply
_TAB_SIZE = 4
_HEADER_RULE = re.compile(r"[\s|:-]*--[\s|:-]*")  # |---|--:| below a table's header row
YEAR = re.compile(r"(?:19|20)\d\d")
_MIN_CELLS = 3  # to count a single row as a table, or a plain first row as a header


def read_as_release_3(text: str) -> list[Block]:
    return list(_parse_rich_blocks(text.split("\n")))


def _parse_block(line: str) -> Block:
    """Parse a line as a list item, a heading or a paragraph, by its prefix."""
    for kind, prefix in (("punkt", BULLET), ("mellanrubrik", _HEADING)):
        match = prefix.match(line)
        if match:
            return {kind: line[match.end() :]}
    return {"stycke": line}


def _parse_rich_blocks(lines: Sequence[str]) -> Iterator[Block]:
    indents: list[int] = []  # of the list items that the next one may be nested in
    for separator, group in groupby(lines, _find_separator):
        group_lines = list(group)
        if separator and (rows := _split_rows(group_lines, separator)):
            indents.clear()
            yield _build_table_block(rows)
            continue
        for line in filter(str.strip, group_lines):
            block = _parse_rich_block(line.strip())
            if "punkt" in block:
                level = _nesting_level(line, indents)
                block |= {"niva": level} if level else {}
            else:
                indents.clear()
            yield block


def _parse_rich_block(line: str) -> Block:
    number = _NUMBER.match(line)
    block = {"punkt": line[number.end() :]} if number else _parse_block(line)
    return block | ({"nummer": int(number[1])} if number else {})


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
    return ""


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
    return [" ".join(cell.split()) for cell in line.split(separator)]


def _build_table_block(rows: list[list[str]]) -> Block:
    """Build a table block from rows, padding short rows and dropping empty columns."""
    column_count = max(map(len, rows))
    if len(rows[0]) == column_count - 1:  # trimming the text removed the empty top-left cell
        rows[0].insert(0, "")
    filled = [column for column in zip_longest(*rows, fillvalue="") if any(column)]
    rows = [list(row) for row in zip(*filled, strict=True)]
    return {"stycke": "\n".join(map("\t".join, rows)), "tabell": {"rubrikrad": _has_header_row(rows)}}


def _has_header_row(rows: Sequence[Sequence[str]]) -> bool:
    """Guess whether the first row is a header: bold, wide enough, or text above amounts."""
    first, *others = rows
    if not others or any(is_amount(cell) and not YEAR.fullmatch(cell) for cell in first):
        return False
    bold = all(cell.startswith("**") for cell in first if cell)
    return bold or len(first) >= _MIN_CELLS or any(is_amount(cell) for row in others for cell in row)
