"""Rich text from a text field: parse it into blocks, and render those as HTML or Word XML.

A block is ``{"stycke": …}``, ``{"punkt": …}`` or ``{"mellanrubrik": …}``. The value is always plain
text, so that search, masking and comparisons can read it. Everything else is in sibling keys:
``utseende`` (bold, italic and link ranges), ``nummer`` and ``niva`` for a list item, and ``tabell``
for a table, whose text has tabs between cells and one line per row.

Inline markup is parsed by markdown-it-py with only ``MARKDOWN_RULES`` enabled. Everything else,
including HTML, is literal text.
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

from app.documents.word.vocabulary import TEXT_TAG, RenderState, Value, clean_text
from app.documents.word.vocabulary import escape as xml_escape
from app.kernel.text.cleaning import BULLET

MARKDOWN_RULES = ("emphasis", "link")
LINK_SCHEMES = ("https://", "http://", "mailto:", "tel:")

_MARKUP_CHARS = frozenset("*_[")
_FORMAT_KEYS = {"strong": "fet", "em": "kursiv"}
# Not markup: * and _ in a URL, between digits (2*3*4), or as a line to write on (____).
_LITERAL_MARKUP = re.compile(r"(?:https?://|www\.)\S*[^\s*_]|_{3,}|(?<=\d)\*(?=\d)")
_PROTECT = {ord("*"): "\ue000", ord("_"): "\ue001"}
_RESTORE = {0xE000: "*", 0xE001: "_"}
_URL = re.compile(r"[a-z]+:(?://)?[!-~]+", re.IGNORECASE)  # after percent-encoding
_BARE_LINK = re.compile(
    r"(?P<web>(?:https?://|www\.)[^\s<>\"”]*[^\s<>\"”.,;:!?)\]’'])"
    r"|(?P<mail>[\w.+-]+@[\w-]+(?:\.[\w-]+)+)"
)


class Span(NamedTuple):
    """A span of uniformly formatted text. ``link`` is its URL, if any."""

    text: str
    bold: bool = False
    italic: bool = False
    link: str = ""


class _InlineParser(MarkdownIt):
    """A Markdown parser limited to ``MARKDOWN_RULES`` and to links with ``LINK_SCHEMES``."""

    def __init__(self) -> None:
        super().__init__("zero")
        self.enable([*MARKDOWN_RULES])

    def normalizeLink(self, url: str) -> str:  # noqa: N802 -- the library's name
        """Restore protected characters and add https:// to a "www." address."""
        restored = url.translate(_RESTORE)
        return super().normalizeLink(
            f"https://{restored}" if restored.startswith("www.") else restored
        )

    def validateLink(self, url: str) -> bool:  # noqa: N802 -- the library's name
        return url.lower().startswith(LINK_SCHEMES) and _URL.fullmatch(url) is not None


_PARSER = _InlineParser()


def parse_inline(text: str) -> dict[str, Value]:
    """Parse inline markup into ``{"text": …}`` and, if there is any formatting, ``utseende``.

    That is a list of ranges like ``{"fran": 0, "till": 4, "fet": True}``, where ``kursiv`` or
    ``lank`` can take the place of ``fet``.
    """
    if _MARKUP_CHARS.isdisjoint(text):  # fast path
        return {"text": text}
    protected = _LITERAL_MARKUP.sub(lambda match: match[0].translate(_PROTECT), text)
    plain, formats = "", list[Value]()
    open_formats: list[tuple[int, dict[str, Value]]] = []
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


def _token_format(token: Token) -> dict[str, Value]:
    if token.tag == "a":
        return {"lank": str(token.attrGet("href"))}
    return {_FORMAT_KEYS[token.tag]: True}


def shift_formats(formats: Any, offset: int) -> list[Value]:
    """Shift format ranges for text that starts at ``offset`` in a longer text."""
    return [{**fmt, "fran": fmt["fran"] + offset, "till": fmt["till"] + offset} for fmt in formats]


def split_spans(text: str, formats: Sequence[Mapping[str, Any]] = ()) -> Iterator[Span]:
    """Split text wherever its formatting changes. Bare URLs and e-mail addresses become links."""
    all_formats = [*formats, *_find_bare_links(text, formats)]
    edges = sorted(
        {0, len(text), *(edge for fmt in all_formats for edge in (fmt["fran"], fmt["till"]))}
    )
    for start, end in pairwise(edges):
        active = [fmt for fmt in all_formats if fmt["fran"] <= start and end <= fmt["till"]]
        link = next(
            (fmt["lank"] for fmt in active if _PARSER.validateLink(fmt.get("lank", ""))), ""
        )
        bold, italic = (any(fmt.get(key) for fmt in active) for key in ("fet", "kursiv"))
        yield Span(text[start:end], bold, italic, link)


def _find_bare_links(
    text: str, formats: Sequence[Mapping[str, Any]]
) -> Iterator[Mapping[str, Any]]:
    if "@" not in text and "://" not in text and "www." not in text:  # fast path
        return
    links = [(fmt["fran"], fmt["till"]) for fmt in formats if "lank" in fmt]
    for match in _BARE_LINK.finditer(text):
        if not any(start < match.end() and match.start() < end for start, end in links):
            end = match.end()
            # A closing bracket belongs to an address that has opened it.
            while text.startswith(")", end) and text.count("(", match.start(), end) > text.count(
                ")", match.start(), end
            ):
                end += 1
            address = text[match.start() : end]
            url = f"mailto:{address}" if match["mail"] else _PARSER.normalizeLink(address)
            yield {"fran": match.start(), "till": end, "lank": url}


_AMOUNT = re.compile(
    r"[-–−+±]?\s?\d[\d\s.,]*(?:%|kr|tkr|mkr|kronor|procent|:-|[-–−])?\*?", re.IGNORECASE
)

_EMPTY_CELLS = frozenset({"", "-", "–", "—", "−"})
Cell = tuple[Span, ...]


@dataclass(frozen=True, slots=True)
class ProseTable:
    """A table whose rows all have the same length. ``heads`` is empty without a header row."""

    heads: tuple[Cell, ...]
    rows: tuple[tuple[Cell, ...], ...]
    amounts: frozenset[int]  # indexes of the right-aligned columns

    @property
    def caption(self) -> str:
        """The table's name for screen readers."""
        labels = ", ".join(filter(None, map(cell_text, self.heads)))
        return f"Tabell: {labels}" if labels else "Tabell"


def is_amount(cell: str) -> bool:
    return _AMOUNT.fullmatch(cell.strip("*")) is not None


def cell_text(cell: Cell) -> str:
    return "".join(span.text for span in cell)


def parse_table(block: Mapping[str, Any]) -> ProseTable:
    """Build the table of a block. Rows that masking has shortened are padded with empty cells."""
    start, rows, formats = 0, [], block.get("utseende", ())
    for line in clean_text(block.get("stycke") or block.get("text", "")).split("\n"):
        row = []
        for text in line.split("\t"):
            row.append(tuple(split_spans(text, _slice_formats(formats, start, start + len(text)))))
            start += len(text) + 1
        rows.append(row)
    column_count = max(map(len, rows))
    padded = [tuple(row + [()] * (column_count - len(row))) for row in rows]
    heads = padded.pop(0) if block["tabell"]["rubrikrad"] else ()
    columns = zip(*padded, strict=True)
    amounts = frozenset(
        index for index, column in enumerate(columns) if _has_amounts(column, first=not index)
    )
    return ProseTable(heads, tuple(padded), amounts)


def _slice_formats(
    formats: Sequence[Mapping[str, Any]], start: int, end: int
) -> list[Mapping[str, Any]]:
    return [
        {**fmt, "fran": fmt["fran"] - start, "till": fmt["till"] - start}
        for fmt in formats
        if start <= fmt["fran"] and fmt["till"] <= end
    ]


def _has_amounts(column: Sequence[Cell], *, first: bool) -> bool:
    filled = [text for cell in column if (text := cell_text(cell)) not in _EMPTY_CELLS]
    if first and all(map(_YEAR.fullmatch, filled)):  # years are row labels
        return False
    return bool(filled) and all(map(is_amount, filled))


MAX_LIST_DEPTH = 3  # levels of nested lists
_HEADING = re.compile(r"#{1,6}\s+")
_NUMBER = re.compile(r"(\d{1,2})\.\s+")
_LABEL = re.compile(r"(?:\d+(?:\.\d+)*|[a-zA-Z])[.)][ \t]+|\d+(?:\.\d+)+\t+")  # "1.", "a)", "1.1"
_BULLET_INDENTS = {
    "o": 4,
    "▪": 8,
    "§": 8,
    "\uf0a7": 8,
}  # the indent that Word's nested bullets imply
_TAB_SIZE = 4
_PIPE = re.compile(r"(?:^|\s)\|(?:\s|$)")
_HEADER_RULE = re.compile(r"[\s|:-]*--[\s|:-]*")  # |---|--:| below a table's header row
_YEAR = re.compile(r"(?:19|20)\d\d")
_MIN_CELLS = 3  # to count a single row as a table, or a plain first row as a header


TextParser = Callable[[str], dict[str, Value]]  # returns a line's text and formatting


def parse_prose(text: str, *, marked: bool = False, pasted: bool = False) -> list[Value]:
    """Parse text into blocks: one per line and one per table.

    A line starting with "- " is a list item and one starting with "# " a heading; blank lines are
    only separators. ``marked`` also enables tables, numbered and nested lists, **bold**, _italic_
    and [links](https://…). ``pasted`` is for text pasted into a plain field: tabs make tables and
    numbers make list items, but no other markup is recognised.
    """
    lines = clean_text(text).split("\n")
    if marked:
        return list(_parse_rich_blocks(lines, parse_inline, _find_separator))
    if pasted:
        return list(_parse_rich_blocks(lines, _parse_plain, _find_tab_separator))
    return [_parse_block(line) for line in map(str.strip, lines) if line]


def _parse_plain(text: str) -> dict[str, Value]:
    return {"text": text}


def parse_prose_lines(text: str, *, marked: bool = False) -> list[Value]:
    """Parse text into a list of lines, the format that release 1 templates use.

    An ordinary line is a plain string. With ``marked``, any other line is ``{"text": …}`` plus its
    formatting keys.
    """
    if not marked:
        return [line for line in map(str.strip, clean_text(text).split("\n")) if line]
    return [_block_to_line(block) for block in parse_prose(text, marked=True)]


def _block_to_line(block: Any) -> Value:
    (kind, text), *extras = block.items()
    if kind == "mellanrubrik":
        return {"text": text, "utseende": [{"fran": 0, "till": len(text), "fet": True}]}
    if kind == "punkt":
        return {"text": text, "niva": 0, **dict(extras)}
    return {"text": text, **dict(extras)} if extras else text


def line_to_block(line: Any) -> Mapping[str, Any]:
    """Convert a line from ``parse_prose_lines`` back to a block."""
    if not isinstance(line, Mapping):
        return {"stycke": line}
    if "text" not in line:
        return line
    extras = {name: value for name, value in line.items() if name != "text"}
    return {"punkt" if "niva" in line else "stycke": line["text"], **extras}


def has_markup(text: str) -> bool:
    """Check whether newly written text contains markup.

    Do not use it on text stored before markup was supported: that must be read as it always was.
    """
    return parse_prose(text, marked=True) != parse_prose(text)


def _parse_block(line: str) -> dict[str, Value]:
    for kind, prefix in (("punkt", BULLET), ("mellanrubrik", _HEADING)):
        match = prefix.match(line)
        if match:
            return {kind: line[match.end() :]}
    return {"stycke": line}


def _parse_rich_blocks(
    lines: Sequence[str], parse_text: TextParser, find_separator: Callable[[str], str]
) -> Iterator[dict[str, Value]]:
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


def _parse_rich_block(line: str, parse_text: TextParser) -> dict[str, Value]:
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


def _build_table_block(
    rows: list[list[str]], parse_text: TextParser, *, has_header: bool
) -> dict[str, Value]:
    """Build a table block: tab-separated cells, with every row padded to the longest."""
    column_count = max(map(len, rows))
    if len(rows[0]) == column_count - 1:  # trimming the text removed the empty top-left cell
        rows[0].insert(0, "")
    filled = [column for column in zip_longest(*rows, fillvalue="") if any(column)]
    rows = [list(row) for row in zip(*filled, strict=True)]
    text, formats = "", list[Value]()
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
    if not others or any(is_amount(cell) and not _YEAR.fullmatch(cell) for cell in first):
        return False
    bold = all(cell.startswith("**") for cell in first if cell)
    return (
        bold or len(first) >= _MIN_CELLS or any(is_amount(cell) for row in others for cell in row)
    )


_GAP = escape("—")
_BREAK = re.compile(r"\s*\n\s*")


@dataclass(slots=True)
class ListItem:
    """A list item and its nested items."""

    text: Markup
    number: int | None = None
    inside: list[ListItem] = field(default_factory=list)


PageBlock: TypeAlias = Mapping[str, Any]


def layout_blocks(blocks: Sequence[Any] | None) -> list[PageBlock]:
    """Group blocks for HTML: ``heading``, ``text``, ``table``, or the ``points`` of one list."""
    parts: list[PageBlock] = []
    open_lists: list[list[ListItem]] = []  # the lists that the next item may continue
    for block in map(line_to_block, blocks or ()):
        if block.get("punkt"):
            list_item = ListItem(_block_html(block, "punkt"), block.get("nummer"))
            del open_lists[block.get("niva", 0) + 1 :]
            if not open_lists or (
                len(open_lists) == 1 and _is_other_list_type(open_lists[0], list_item)
            ):
                open_lists = [[]]
                parts.append({"points": open_lists[0]})
            open_lists[-1].append(list_item)
            open_lists.append(list_item.inside)
            continue
        open_lists = []
        if block.get("tabell"):
            parts.append({"table": _table_context(block)})
        elif block.get("mellanrubrik"):
            parts.append({"heading": _block_html(block, "mellanrubrik")})
        elif block.get("stycke"):
            parts.append({"text": _block_html(block, "stycke")})
    return parts


def _is_other_list_type(siblings: Sequence[ListItem], list_item: ListItem) -> bool:
    return (siblings[0].number is None) != (list_item.number is None)


def _block_html(block: Mapping[str, Any], kind: str) -> Markup:
    return _spans_html(split_spans(block[kind], block.get("utseende", ()))) or _GAP


def _spans_html(spans: Iterable[Span]) -> Markup:
    return Markup("").join(map(_span_html, spans))


def _span_html(span: Span) -> Markup:
    html = Markup("<br>").join(map(escape, _BREAK.split(span.text)))
    if span.italic:
        html = Markup("<em>{}</em>").format(html)
    if span.bold:
        html = Markup("<strong>{}</strong>").format(html)
    return Markup('<a href="{}">{}</a>').format(span.link, html) if span.link else html


def _table_context(block: Mapping[str, Any]) -> PageBlock:
    table = parse_table(block)
    heads = table.heads or ((),) * len(table.rows[0])
    return {
        "caption": table.caption,
        "headed": bool(table.heads),
        "columns": [
            {"label": cell_text(head), "num": index in table.amounts}
            for index, head in enumerate(heads)
        ],
        "rows": [[_spans_html(cell) for cell in row] for row in table.rows],
    }


_RELS_NS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_CHILD = re.compile(r"<(\w+:\w+)(?:\s[^>]*)?(?:/>|(?<!/)>.*?</\1>)", re.DOTALL)
_RUN_PROPS = (  # the order that the schema requires
    *("rStyle", "rFonts", "b", "bCs", "i", "iCs", "caps", "smallCaps", "strike", "dstrike"),
    *("outline", "shadow", "emboss", "imprint", "noProof", "snapToGrid", "vanish", "webHidden"),
    *("color", "spacing", "w", "kern", "position", "sz", "szCs", "highlight", "u"),
)
_RUN_PROP_ORDER = {f"w:{name}": index for index, name in enumerate(_RUN_PROPS)}
_BOLD = {"w:b": "<w:b/>", "w:bCs": "<w:bCs/>"}
_ITALIC = {"w:i": "<w:i/>", "w:iCs": "<w:iCs/>"}
_LINK = {"w:color": '<w:color w:val="1D4B5A"/>', "w:u": '<w:u w:val="single"/>'}
_GRID_WIDTH = 9000  # shared among the columns; the table itself fills its container
_MAX_COLUMN_CHARS = 40  # longer content does not widen a column
_BORDER = 'w:val="single" w:sz="4" w:space="0" w:color="B9C4C8"'
_BORDERS = (
    f"<w:tblBorders><w:top {_BORDER}/><w:bottom {_BORDER}/><w:insideH {_BORDER}/></w:tblBorders>"
)
# Word merges adjacent tables, and a cell must end with a paragraph.
_SPACER = (
    '<w:p><w:pPr><w:spacing w:before="0" w:after="0" w:line="120" w:lineRule="exact"/></w:pPr>'
    "</w:p>"
)


def spans_xml(spans: Iterable[Span], run_props: str, state: RenderState) -> str:
    """Render spans inside an open ``<w:t>`` of a run with ``run_props``.

    A formatted span closes that run and reopens it, so the XML also ends inside an open ``<w:t>``.
    """
    xml = ""
    for span in spans:
        if span.bold or span.italic or span.link:
            xml += f"</w:t></w:r>{_span_xml(span, run_props, state)}<w:r>{run_props}{TEXT_TAG}"
        else:
            xml += xml_escape(span.text)
    return xml


def _span_xml(span: Span, run_props: str, state: RenderState) -> str:
    rel_id = state.add_link(span.link) if span.link else ""
    props = merge_run_props(run_props, bold=span.bold, italic=span.italic, link=bool(rel_id))
    xml = f"<w:r>{props}{TEXT_TAG}{xml_escape(span.text)}</w:t></w:r>"
    if not rel_id:
        return xml
    return f'<w:hyperlink xmlns:r="{_RELS_NS}" r:id="{rel_id}" w:history="1">{xml}</w:hyperlink>'


@lru_cache(maxsize=256)
def merge_run_props(run_props: str, *, bold: bool, italic: bool, link: bool) -> str:
    """Add bold, italic or link formatting to ``run_props``, which is a ``<w:rPr>`` or empty."""
    inner = run_props.removeprefix("<w:rPr>").removesuffix("</w:rPr>")
    children = {match[1]: match[0] for match in _CHILD.finditer(inner)}
    children |= (_BOLD if bold else {}) | (_ITALIC if italic else {}) | (_LINK if link else {})
    tags = sorted(children, key=lambda name: _RUN_PROP_ORDER.get(name, len(_RUN_PROP_ORDER)))
    return f"<w:rPr>{''.join(children[name] for name in tags)}</w:rPr>" if children else ""


def table_xml(block: Mapping[str, Any], state: RenderState) -> str:
    """Render a full-width table whose header row repeats on every page."""
    table = parse_table(block)
    has_header = bool(table.heads)
    widths = _column_widths(table)
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in widths)
    style = '<w:tblStyle w:val="Tabell"/>' if "Tabell" in state.look.identities.values() else ""
    rows = [(row, False) for row in table.rows]
    if has_header:
        rows.insert(0, (table.heads, True))
    return (
        f'<w:tbl><w:tblPr>{style}<w:tblW w:w="5000" w:type="pct"/>{"" if style else _BORDERS}'
        f'<w:tblLook w:val="{"0620" if has_header else "0600"}" w:firstRow="{int(has_header)}" '
        'w:lastRow="0" w:firstColumn="0" w:lastColumn="0" w:noHBand="1" w:noVBand="1"/>'
        f"<w:tblCaption w:val={quoteattr(table.caption)}/></w:tblPr>"
        f"<w:tblGrid>{grid}</w:tblGrid>"
        f"{''.join(_row_xml(row, widths, table.amounts, state, head=head) for row, head in rows)}"
        f"</w:tbl>{_SPACER}"
    )


def _row_xml(
    row: Sequence[Cell],
    widths: Sequence[int],
    amounts: Container[int],
    state: RenderState,
    *,
    head: bool,
) -> str:
    style_id = "Tabellrubrik" if head else "Tabelltext"
    style = f'<w:pStyle w:val="{style_id}"/>' if style_id in state.look.identities.values() else ""
    props = "<w:rPr><w:b/><w:bCs/></w:rPr>" if head and not style else ""
    keep_next = "<w:keepNext/>" if head else ""
    spacing = "" if style else '<w:spacing w:before="40" w:after="40"/>'
    cells = ""
    for index, (cell, width) in enumerate(zip(row, widths, strict=True)):
        align = '<w:jc w:val="right"/>' if index in amounts else ""
        inner = (
            f"<w:r>{props}{TEXT_TAG}{spans_xml(cell, props, state)}</w:t></w:r>"
            if cell_text(cell)
            else ""
        )
        cells += (
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>'
            f"<w:p><w:pPr>{style}{keep_next}{spacing}{align}</w:pPr>{inner}</w:p></w:tc>"
        )
    return f"<w:tr><w:trPr><w:cantSplit/>{'<w:tblHeader/>' if head else ''}</w:trPr>{cells}</w:tr>"


def _column_widths(table: ProseTable) -> list[int]:
    """Size each column by its content. Headers may wrap between words."""
    wanted = []
    for index in range(len(table.heads or table.rows[0])):
        column = [row[index] for row in table.rows]
        head = cell_text(table.heads[index]) if table.heads else ""
        words = (f"{word}  " for word in head.split())
        longest = max(map(len, (*map(cell_text, column), *words)), default=0)
        wanted.append(min(longest, _MAX_COLUMN_CHARS) + 3)
    return [_GRID_WIDTH * chars // sum(wanted) for chars in wanted]
