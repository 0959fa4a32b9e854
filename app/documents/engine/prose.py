"""Running text from a text field: its blocks, and the same words on a page and in Word.

A block is ``{"stycke": …}``, ``{"punkt": …}`` or ``{"mellanrubrik": …}``: always plain words, which
search, masking and comparisons read. What else is known of them stands beside the words:
``utseende`` (which letters are bold, italic or a link), ``nummer`` and ``niva`` of a point, and
``tabell``, whose words have a tab between cells and a line for each row.

A library reads the signs (markdown-it-py). ``LETS_THROUGH`` is all that it may find; everything
else, HTML too, is text as it stands.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import groupby, pairwise, zip_longest
from typing import Any, NamedTuple, TypeAlias
from xml.sax.saxutils import quoteattr

from markdown_it import MarkdownIt
from markdown_it.token import Token
from markupsafe import Markup, escape

from app.documents.engine.vocabulary import KEEP, Run, Value, clean
from app.documents.engine.vocabulary import escape as xml_escape
from app.kernel.texts import BULLET

LETS_THROUGH = ("emphasis", "link")
SCHEMES = ("https://", "http://", "mailto:", "tel:")

_SIGNS = frozenset("*_[")
_LOOKS = {"strong": "fet", "em": "kursiv"}
# Signs that mark nothing: in an address, between digits (2*3*4), lines to write on (____).
_STANDING = re.compile(r"(?:https?://|www\.)\S*[^\s*_]|_{3,}|(?<=\d)\*(?=\d)")
_HIDDEN = {ord("*"): "\ue000", ord("_"): "\ue001"}
_SHOWN = {0xE000: "*", 0xE001: "_"}
_ADDRESS = re.compile(r"[a-z]+:(?://)?[!-~]+", re.IGNORECASE)  # encoded, as it is followed
_BARE = re.compile(
    r"(?P<web>(?:https?://|www\.)[^\s<>\"”]*[^\s<>\"”.,;:!?)\]’'])|(?P<mail>[\w.+-]+@[\w-]+(?:\.[\w-]+)+)"
)


class Piece(NamedTuple):
    """Words that look the same; ``link`` is the address that they lead to."""

    text: str
    bold: bool = False
    italic: bool = False
    link: str = ""


class _Reader(MarkdownIt):
    """Reads nothing but ``LETS_THROUGH``, and links to ``SCHEMES`` only."""

    def __init__(self) -> None:
        super().__init__("zero")
        self.enable([*LETS_THROUGH])

    def normalizeLink(self, url: str) -> str:  # noqa: N802 -- the library's name
        """Return an address as it is followed: "www.fk.se" is on the web."""
        whole = url.translate(_SHOWN)
        return super().normalizeLink(f"https://{whole}" if whole.startswith("www.") else whole)

    def validateLink(self, url: str) -> bool:  # noqa: N802 -- the library's name
        """Say whether an address may be a link."""
        return url.lower().startswith(SCHEMES) and _ADDRESS.fullmatch(url) is not None


_READER = _Reader()


def marked_words(text: str) -> dict[str, Value]:
    """Return ``{"text": …}`` without the signs and, where there were any, ``utseende``.

    That is a list of ``{"fran": 0, "till": 4, "fet": True}``, with ``kursiv`` or ``lank`` instead.
    """
    if _SIGNS.isdisjoint(text):  # most of it
        return {"text": text}
    hidden = _STANDING.sub(lambda found: found[0].translate(_HIDDEN), text)
    words, looks = "", list[Value]()
    begun: list[tuple[int, dict[str, Value]]] = []
    for token in _READER.parseInline(hidden)[0].children or ():
        if token.nesting > 0:
            begun.append((len(words), _look(token)))
        elif token.nesting < 0:
            start, look = begun.pop()
            words += str(look.get("lank", "")) if start == len(words) else ""
            looks.append({"fran": start, "till": len(words), **look})
        else:
            words += token.content.translate(_SHOWN)
    return {"text": words, "utseende": looks} if looks else {"text": words}


def _look(token: Token) -> dict[str, Value]:
    if token.tag == "a":
        return {"lank": str(token.attrGet("href"))}
    return {_LOOKS[token.tag]: True}


def moved(looks: Any, by: int) -> list[Value]:
    """Return looks of words that come later in a longer text."""
    return [{**one, "fran": one["fran"] + by, "till": one["till"] + by} for one in looks]


def pieces(text: str, looks: Sequence[Mapping[str, Any]] = ()) -> Iterator[Piece]:
    """Part words where their look changes; addresses that are written out are links as well."""
    every = [*looks, *_bare(text, looks)]
    edges = sorted({0, len(text), *(edge for one in every for edge in (one["fran"], one["till"]))})
    for start, end in pairwise(edges):
        here = [one for one in every if one["fran"] <= start and end <= one["till"]]
        link = next((one["lank"] for one in here if _READER.validateLink(one.get("lank", ""))), "")
        bold, italic = (any(one.get(look) for one in here) for look in ("fet", "kursiv"))
        yield Piece(text[start:end], bold, italic, link)


def _bare(text: str, looks: Sequence[Mapping[str, Any]]) -> Iterator[Mapping[str, Any]]:
    if "@" not in text and "://" not in text and "www." not in text:  # most of it
        return
    links = [(one["fran"], one["till"]) for one in looks if "lank" in one]
    for found in _BARE.finditer(text):
        if not any(start < found.end() and found.start() < end for start, end in links):
            address = f"mailto:{found[0]}" if found["mail"] else _READER.normalizeLink(found[0])
            yield {"fran": found.start(), "till": found.end(), "lank": address}


_AMOUNT = re.compile(
    r"[-–−+±]?\s?\d[\d\s.,]*(?:%|kr|tkr|mkr|kronor|procent|:-|[-–−])?\*?", re.IGNORECASE
)

_NOTHING = frozenset({"", "-", "–", "—", "−"})
Cell = tuple[Piece, ...]


@dataclass(frozen=True, slots=True)
class ProseTable:
    """Heads, none when the first row is like the others, and rows; all of them equally long."""

    heads: tuple[Cell, ...]
    rows: tuple[tuple[Cell, ...], ...]
    amounts: frozenset[int]  # the columns that stand to the right

    @property
    def caption(self) -> str:
        """Return what a screen reader calls the table."""
        named = ", ".join(filter(None, map(words, self.heads)))
        return f"Tabell: {named}" if named else "Tabell"


def is_amount(cell: str) -> bool:
    """Say whether a cell holds an amount."""
    return _AMOUNT.fullmatch(cell.strip("*")) is not None


def words(cell: Cell) -> str:
    """Return the text of a cell."""
    return "".join(piece.text for piece in cell)


def table_of(block: Mapping[str, Any]) -> ProseTable:
    """Return the table of a block; where a mask took a cell away there is an empty one."""
    start, rows, looks = 0, [], block.get("utseende", ())
    for line in clean(block.get("stycke") or block.get("text", "")).split("\n"):
        row = []
        for text in line.split("\t"):
            row.append(tuple(pieces(text, _within(looks, start, start + len(text)))))
            start += len(text) + 1
        rows.append(row)
    wide = max(map(len, rows))
    whole = [tuple(row + [()] * (wide - len(row))) for row in rows]
    heads = whole.pop(0) if block["tabell"]["rubrikrad"] else ()
    columns = zip(*whole, strict=True)
    amounts = frozenset(n for n, column in enumerate(columns) if _has_amounts(column, first=not n))
    return ProseTable(heads, tuple(whole), amounts)


def _within(looks: Sequence[Mapping[str, Any]], start: int, end: int) -> list[Mapping[str, Any]]:
    return [
        {**one, "fran": one["fran"] - start, "till": one["till"] - start}
        for one in looks
        if start <= one["fran"] and one["till"] <= end
    ]


def _has_amounts(column: Sequence[Cell], *, first: bool) -> bool:
    filled = [text for cell in column if (text := words(cell)) not in _NOTHING]
    if first and all(map(_YEAR.fullmatch, filled)):  # they name the rows
        return False
    return bool(filled) and all(map(is_amount, filled))


DEEPEST = 3  # points inside points inside points
_HEADING = re.compile(r"#{1,6}\s+")
_NUMBER = re.compile(r"(\d{1,2})\.\s+")
_LABEL = re.compile(r"(?:\d+(?:\.\d+)*|[a-zA-Z])[.)][ \t]+|\d+(?:\.\d+)+\t+")  # "1.", "a)", "1.1"
_INSIDE = {"o": 4, "▪": 8, "§": 8, "\uf0a7": 8}  # how far in Word means the points that it marks so
_TAB = 4
_BETWEEN = re.compile(r"(?:^|\s)\|(?:\s|$)")
_RULE = re.compile(r"[\s|:-]*--[\s|:-]*")  # |---|--:| below the heads of a table
_YEAR = re.compile(r"(?:19|20)\d\d")
_FEWEST = 3  # cells of a table that has one row only, or heads that nothing else tells


Words = Callable[[str], dict[str, Value]]  # the words of a line, and how they look


def prose(text: str, *, marked: bool = False, pasted: bool = False) -> list[Value]:
    """Return the blocks of a text: one for each line, and one for each table.

    A line that begins with "- " is a point, one that begins with "# " a heading; blank lines only
    part the others. In text whose signs are ``marked`` up there are tables, numbered points, points
    inside points, **bold**, _italic_ and [links](https://…) as well. In text that people have
    ``pasted`` into a plain field, tabs make tables and numbers make points, and no other sign means
    anything.
    """
    lines = clean(text).split("\n")
    if marked:
        return list(_marked_blocks(lines, marked_words, _between_cells))
    if pasted:
        return list(_marked_blocks(lines, _as_they_stand, _between_tabs))
    return [_block(line) for line in map(str.strip, lines) if line]


def _as_they_stand(words: str) -> dict[str, Value]:
    return {"text": words}


def prose_lines(text: str, *, marked: bool = False) -> list[Value]:
    """Return a text for a list of lines, as templates of release 1 have them.

    An ordinary line is a plain string. In text whose signs are ``marked`` up others are
    ``{"text": …}`` with what else is known of them.
    """
    if not marked:
        return [line for line in map(str.strip, clean(text).split("\n")) if line]
    return [_as_line(block) for block in prose(text, marked=True)]


def _as_line(block: Any) -> Value:
    (kind, words), *beside = block.items()
    if kind == "mellanrubrik":
        return {"text": words, "utseende": [{"fran": 0, "till": len(words), "fet": True}]}
    if kind == "punkt":
        return {"text": words, "niva": 0, **dict(beside)}
    return {"text": words, **dict(beside)} if beside else words


def as_block(line: Any) -> Mapping[str, Any]:
    """Return a line of a list as the block that it was."""
    if not isinstance(line, Mapping):
        return {"stycke": line}
    if "text" not in line:
        return line
    beside = {name: value for name, value in line.items() if name != "text"}
    return {"punkt" if "niva" in line else "stycke": line["text"], **beside}


def is_marked_up(text: str) -> bool:
    """Say whether a text that somebody writes now has signs that mark something up.

    What was stored before there were any is not asked: it is read as it was.
    """
    return prose(text, marked=True) != prose(text)


def _block(line: str) -> dict[str, Value]:
    for kind, beginning in (("punkt", BULLET), ("mellanrubrik", _HEADING)):
        match = beginning.match(line)
        if match:
            return {kind: line[match.end() :]}
    return {"stycke": line}


def _marked_blocks(
    lines: Sequence[str], read: Words, between: Callable[[str], str]
) -> Iterator[dict[str, Value]]:
    around: list[int] = []  # how far in the points are that the next one may lie inside
    for sign, together in groupby(lines, between):
        found = list(together)
        if sign and (rows := _rows(found, sign)):
            around.clear()
            yield _table(rows, read, headed=sign == "|")
            continue
        for line in filter(str.strip, found):
            block = _marked_block(line.strip(), read)
            if "punkt" in block:
                level = _level(line, around)
                block |= {"niva": level} if level else {}
            else:
                around.clear()
            yield block


def _marked_block(line: str, read: Words) -> dict[str, Value]:
    number = _NUMBER.match(line)
    block = {"punkt": line[number.end() :]} if number else _block(line)
    (kind, words), *_ = block.items()
    found = read(str(words))
    return {kind: found.pop("text"), **found, **({"nummer": int(number[1])} if number else {})}


def _level(line: str, around: list[int]) -> int:
    """Return how many points a point lies inside, by how far in it begins and Word's own signs."""
    blank = line[: len(line) - len(line.lstrip())]
    inside = len(blank.expandtabs(_TAB)) + _INSIDE.get(line.strip()[0], 0)
    while around and around[-1] >= inside:
        around.pop()
    around.append(inside)
    return min(len(around), DEEPEST) - 1


def _between_cells(line: str) -> str:
    """Return the sign between the cells of what may be a row of a table."""
    if "\t" in line and not (BULLET.match(line) and line[0] not in "-–—" and line.count("\t") == 1):
        return "\t"
    return "|" if _BETWEEN.search(line) or _RULE.fullmatch(line) else ""


def _between_tabs(line: str) -> str:
    return _between_cells(line).strip("|")


def _rows(lines: Sequence[str], sign: str) -> list[list[str]]:
    """Return the rows of a table, or nothing when the lines are text with a sign in it."""
    if sign == "\t" and not any("\t" in _unlabelled(line.strip()) for line in lines):
        return []
    cells = [_cells(line, sign) for line in lines if not _RULE.fullmatch(line)]
    return cells if len(cells) > 1 or any(len(row) >= _FEWEST for row in cells) else []


def _unlabelled(line: str) -> str:
    label = BULLET.match(line) or _LABEL.match(line)
    return line[label.end() :] if label else line


def _cells(line: str, sign: str) -> list[str]:
    if sign == "|":
        line = line.strip().removeprefix("|").removesuffix("|")
    return [" ".join(cell.split()) for cell in line.split(sign)]


def _table(rows: list[list[str]], read: Words, *, headed: bool) -> dict[str, Value]:
    """Return the block of a table: a tab between cells, every row with as many as the longest."""
    wide = max(map(len, rows))
    if len(rows[0]) == wide - 1:  # the empty corner went when the text was trimmed
        rows[0].insert(0, "")
    filled = [column for column in zip_longest(*rows, fillvalue="") if any(column)]
    rows = [list(row) for row in zip(*filled, strict=True)]
    words, looks = "", list[Value]()
    for number, row in enumerate(rows):
        words += "\n" if number else ""
        for place, cell in enumerate(row):
            words += "\t" if place else ""
            found = read(cell)
            looks += moved(found.get("utseende", ()), len(words))
            words += str(found["text"])
    return {
        "stycke": words,
        **({"utseende": looks} if looks else {}),
        "tabell": {"rubrikrad": headed or _heads(rows)},
    }


def _heads(rows: Sequence[Sequence[str]]) -> bool:
    """Say whether the first row heads the others: it is bold, or has words above amounts."""
    first, *others = rows
    if not others or any(is_amount(cell) and not _YEAR.fullmatch(cell) for cell in first):
        return False
    bold = all(cell.startswith("**") for cell in first if cell)
    return bold or len(first) >= _FEWEST or any(is_amount(cell) for row in others for cell in row)


_GAP = escape("—")
_BREAK = re.compile(r"\s*\n\s*")


@dataclass(slots=True)
class Point:
    """One point of a list, and the points inside it."""

    text: Markup
    number: int | None = None
    inside: list[Point] = field(default_factory=list)


PageBlock: TypeAlias = Mapping[str, Any]


def laid_out(blocks: Sequence[Any] | None) -> list[PageBlock]:
    """Return what a page lays out: ``heading``, ``text``, ``table``, or ``points`` of one list."""
    parts: list[PageBlock] = []
    around: list[list[Point]] = []  # the lists that the next point may go on with
    for block in map(as_block, blocks or ()):
        if block.get("punkt"):
            point = Point(_text(block, "punkt"), block.get("nummer"))
            del around[block.get("niva", 0) + 1 :]
            if not around or (len(around) == 1 and _other_kind(around[0], point)):
                around = [[]]
                parts.append({"points": around[0]})
            around[-1].append(point)
            around.append(point.inside)
            continue
        around = []
        if block.get("tabell"):
            parts.append({"table": _page_table(block)})
        elif block.get("mellanrubrik"):
            parts.append({"heading": _text(block, "mellanrubrik")})
        elif block.get("stycke"):
            parts.append({"text": _text(block, "stycke")})
    return parts


def _other_kind(points: Sequence[Point], point: Point) -> bool:
    return (points[0].number is None) != (point.number is None)


def _text(block: Mapping[str, Any], kind: str) -> Markup:
    return _html(pieces(block[kind], block.get("utseende", ()))) or _GAP


def _html(cell: Iterable[Piece]) -> Markup:
    return Markup("").join(map(_piece, cell))


def _piece(piece: Piece) -> Markup:
    html = Markup("<br>").join(map(escape, _BREAK.split(piece.text)))
    if piece.italic:
        html = Markup("<em>{}</em>").format(html)
    if piece.bold:
        html = Markup("<strong>{}</strong>").format(html)
    return Markup('<a href="{}">{}</a>').format(piece.link, html) if piece.link else html


def _page_table(block: Mapping[str, Any]) -> PageBlock:
    table = table_of(block)
    heads = table.heads or ((),) * len(table.rows[0])
    return {
        "caption": table.caption,
        "headed": bool(table.heads),
        "columns": [
            {"label": words(head), "num": place in table.amounts}
            for place, head in enumerate(heads)
        ],
        "rows": [[_html(cell) for cell in row] for row in table.rows],
    }


_RELATIONS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_CHILD = re.compile(r"<(\w+:\w+)(?:\s[^>]*)?(?:/>|(?<!/)>.*?</\1>)", re.DOTALL)
_ORDER = (  # of what a run may say about itself, as the schema wants it
    *("rStyle", "rFonts", "b", "bCs", "i", "iCs", "caps", "smallCaps", "strike", "dstrike"),
    *("outline", "shadow", "emboss", "imprint", "noProof", "snapToGrid", "vanish", "webHidden"),
    *("color", "spacing", "w", "kern", "position", "sz", "szCs", "highlight", "u"),
)
_PLACES = {f"w:{name}": place for place, name in enumerate(_ORDER)}
_BOLD = {"w:b": "<w:b/>", "w:bCs": "<w:bCs/>"}
_ITALIC = {"w:i": "<w:i/>", "w:iCs": "<w:iCs/>"}
_LINK = {"w:color": '<w:color w:val="1D4B5A"/>', "w:u": '<w:u w:val="single"/>'}
_WIDTH = 9000  # what the columns share; the table is as wide as the place that it stands in
_WIDEST = 40  # letters of a column that is not made wider
_RULER = 'w:val="single" w:sz="4" w:space="0" w:color="B9C4C8"'
_LINES = f"<w:tblBorders><w:top {_RULER}/><w:bottom {_RULER}/><w:insideH {_RULER}/></w:tblBorders>"
# Word makes one table of two that meet, and a cell has to end with a paragraph.
_AFTER = (
    '<w:p><w:pPr><w:spacing w:before="0" w:after="0" w:line="120" w:lineRule="exact"/></w:pPr>'
    "</w:p>"
)


def inside_run(found: Iterable[Piece], look: str, run: Run) -> str:
    """Return what goes on from a text element of a run that looks so, and ends inside another."""
    xml = ""
    for piece in found:
        if piece.bold or piece.italic or piece.link:
            xml += f"</w:t></w:r>{_wording_piece(piece, look, run)}<w:r>{look}{KEEP}"
        else:
            xml += xml_escape(piece.text)
    return xml


def _wording_piece(piece: Piece, look: str, run: Run) -> str:
    link = run.linked(piece.link) if piece.link else ""
    own = changed(look, bold=piece.bold, italic=piece.italic, link=bool(link))
    xml = f"<w:r>{own}{KEEP}{xml_escape(piece.text)}</w:t></w:r>"
    if not link:
        return xml
    return f'<w:hyperlink xmlns:r="{_RELATIONS}" r:id="{link}" w:history="1">{xml}</w:hyperlink>'


@lru_cache(maxsize=256)
def changed(look: str, *, bold: bool, italic: bool, link: bool) -> str:
    """Return what a run says about itself, ``<w:rPr>…</w:rPr>`` or nothing, with more of it."""
    inner = look.removeprefix("<w:rPr>").removesuffix("</w:rPr>")
    own = {match[1]: match[0] for match in _CHILD.finditer(inner)}
    own |= (_BOLD if bold else {}) | (_ITALIC if italic else {}) | (_LINK if link else {})
    parts = sorted(own, key=lambda name: _PLACES.get(name, len(_PLACES)))
    return f"<w:rPr>{''.join(own[name] for name in parts)}</w:rPr>" if own else ""


def table_xml(block: Mapping[str, Any], run: Run) -> str:
    """Return a table as wide as its place, with heads that are repeated on every page."""
    table = table_of(block)
    headed = bool(table.heads)
    widths = _widths(table)
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in widths)
    style = '<w:tblStyle w:val="Tabell"/>' if "Tabell" in run.look.identities.values() else ""
    rows = [(row, False) for row in table.rows]
    if headed:
        rows.insert(0, (table.heads, True))
    return (
        f'<w:tbl><w:tblPr>{style}<w:tblW w:w="5000" w:type="pct"/>{"" if style else _LINES}'
        f'<w:tblLook w:val="{"0620" if headed else "0600"}" w:firstRow="{int(headed)}" '
        'w:lastRow="0" w:firstColumn="0" w:lastColumn="0" w:noHBand="1" w:noVBand="1"/>'
        f"<w:tblCaption w:val={quoteattr(table.caption)}/></w:tblPr>"
        f"<w:tblGrid>{grid}</w:tblGrid>"
        f"{''.join(_row(row, widths, table.amounts, run, head=head) for row, head in rows)}"
        f"</w:tbl>{_AFTER}"
    )


def _row(
    row: Sequence[Cell], widths: Sequence[int], amounts: Container[int], run: Run, *, head: bool
) -> str:
    own = "Tabellrubrik" if head else "Tabelltext"
    style = f'<w:pStyle w:val="{own}"/>' if own in run.look.identities.values() else ""
    look = "<w:rPr><w:b/><w:bCs/></w:rPr>" if head and not style else ""
    keep = "<w:keepNext/>" if head else ""
    near = "" if style else '<w:spacing w:before="40" w:after="40"/>'
    cells = ""
    for place, (cell, width) in enumerate(zip(row, widths, strict=True)):
        side = '<w:jc w:val="right"/>' if place in amounts else ""
        inner = f"<w:r>{look}{KEEP}{inside_run(cell, look, run)}</w:t></w:r>" if words(cell) else ""
        cells += (
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>'
            f"<w:p><w:pPr>{style}{keep}{near}{side}</w:pPr>{inner}</w:p></w:tc>"
        )
    return f"<w:tr><w:trPr><w:cantSplit/>{'<w:tblHeader/>' if head else ''}</w:trPr>{cells}</w:tr>"


def _widths(table: ProseTable) -> list[int]:
    """Return the width of each column by what stands in it; heads may be broken between words."""
    wanted = []
    for place, column in enumerate(zip(*table.rows, strict=True)):
        head = words(table.heads[place]) if table.heads else ""
        longest = max(map(len, (*map(words, column), *(f"{word}  " for word in head.split()))))
        wanted.append(min(longest, _WIDEST) + 3)
    return [_WIDTH * one // sum(wanted) for one in wanted]
