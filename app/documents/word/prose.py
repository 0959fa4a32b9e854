"""Render the blocks of running text (see ``kernel.text.rich.notation``) as HTML or Word XML."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from markupsafe import Markup, escape

from app.documents.word.vocabulary import TEXT_TAG, RenderState, Value
from app.documents.word.vocabulary import escape as xml_escape
from app.kernel.text.cleaning import remove_unprintable
from app.kernel.text.rich.editor_tree import find_line_breaks, get_kind
from app.kernel.text.rich.notation import YEAR, Notation, is_amount, is_valid_link, normalize_link, parse_notation
from app.kernel.text.rich.rich_text import RichText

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


def split_spans(text: str, formats: Sequence[Mapping[str, Any]] = ()) -> Iterator[Span]:
    """Split text wherever its formatting changes. Bare URLs and e-mail addresses become links.

    A line break is a span of its own, whose text is a newline.
    """
    all_formats = [*formats, *_find_bare_links(text, formats)]
    if text and not all_formats:
        yield Span(text)
        return
    edges = sorted({0, len(text), *(edge for fmt in all_formats for edge in (fmt["fran"], fmt["till"]))})
    breaks = find_line_breaks(text, formats)
    for start, end in pairwise(edges):
        if start in breaks:
            yield Span("\n")
        if breaks.get(start) or breaks.get(start - 1) == end:
            continue
        active = [fmt for fmt in all_formats if fmt["fran"] <= start and end <= fmt["till"]]
        link = next((fmt["lank"] for fmt in active if is_valid_link(fmt.get("lank", ""))), "")
        bold, italic = (any(fmt.get(key) for fmt in active) for key in ("fet", "kursiv"))
        yield Span(text[start:end], bold, italic, link)


def _find_bare_links(text: str, formats: Sequence[Mapping[str, Any]]) -> Iterator[Mapping[str, Any]]:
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
            url = f"mailto:{address}" if match["mail"] else normalize_link(address)
            yield {"fran": match.start(), "till": end, "lank": url}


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
        return f"Tabell: {labels}".replace("\n", " ") if labels else "Tabell"


def cell_text(cell: Cell) -> str:
    return "".join(span.text for span in cell)


def parse_table(block: Mapping[str, Any]) -> ProseTable:
    """Build the table of a block. Rows that masking has shortened are padded with empty cells."""
    start, rows, formats = 0, [], block.get("utseende", ())
    for line in remove_unprintable(block.get("stycke") or block.get("text", "")).split("\n"):
        row = []
        for text in line.split("\t"):
            row.append(tuple(split_spans(text, _slice_formats(formats, start, start + len(text)))))
            start += len(text) + 1
        rows.append(row)
    column_count = max(map(len, rows))
    padded = [tuple(row + [()] * (column_count - len(row))) for row in rows]
    heads = padded.pop(0) if block["tabell"]["rubrikrad"] else ()
    columns = zip(*padded, strict=True)
    amounts = frozenset(index for index, column in enumerate(columns) if _has_amounts(column, first=not index))
    return ProseTable(heads, tuple(padded), amounts)


def _slice_formats(formats: Sequence[Mapping[str, Any]], start: int, end: int) -> list[Mapping[str, Any]]:
    return [
        {**fmt, "fran": fmt["fran"] - start, "till": fmt["till"] - start}
        for fmt in formats
        if start <= fmt["fran"] and fmt["till"] <= end
    ]


def _has_amounts(column: Sequence[Cell], *, first: bool) -> bool:
    filled = [text for cell in column if (text := cell_text(cell)) not in _EMPTY_CELLS]
    if first and all(map(YEAR.fullmatch, filled)):  # years are row labels
        return False
    return bool(filled) and all(map(is_amount, filled))


def parse_prose(text: str, *, marked: bool = False, pasted: bool = False) -> list[Value]:
    """Return the blocks of a ``RichText``, or read a plain string in the ``Notation`` asked for."""
    if isinstance(text, RichText):
        return list(text.blocks)
    notation = Notation.MARKED if marked else Notation.PASTED if pasted else Notation.SIMPLE
    return list(parse_notation(text, notation))


def parse_prose_lines(text: str, *, marked: bool = False) -> list[Value]:
    """Return text as a list of lines, the format that the templates of 0.1.0 use.

    An ordinary line is a plain string. Any other is ``{"text": …}`` plus its formatting keys.
    """
    if not isinstance(text, RichText):
        text = RichText(text, notation=Notation.MARKED if marked else Notation.NONE)
    return [_block_to_line(block) for block in text.blocks]


def _block_to_line(block: Any) -> Value:
    kind = get_kind(block)
    text, extras = block[kind], {name: value for name, value in block.items() if name != kind}
    if kind == "mellanrubrik":
        return {"text": text, "utseende": [{"fran": 0, "till": len(text), "fet": True}]}
    if kind == "punkt":
        return {"text": text, "niva": 0, **extras}
    return {"text": text, **extras} if extras else text


def line_to_block(line: Any) -> Mapping[str, Any]:
    """Convert a line from ``parse_prose_lines`` back to a block."""
    if not isinstance(line, Mapping):
        return {"stycke": line}
    if "text" not in line:
        return line
    extras = {name: value for name, value in line.items() if name != "text"}
    return {"punkt" if "niva" in line else "stycke": line["text"], **extras}


_GAP = escape("—")
_BREAK = re.compile(r"\s*\n\s*")


@dataclass(slots=True)
class ListItem:
    """A list item and its nested items."""

    text: Markup
    number: int | None = None
    lettered: bool = False
    inside: list[ListItem] = field(default_factory=list)

    @property
    def list_type(self) -> str:
        """The HTML list type, "1" or "a"; empty for a bullet."""
        return "" if self.number is None else "a" if self.lettered else "1"

    @property
    def inner_lists(self) -> list[list[ListItem]]:
        """The nested items, as one list for each run of the same type."""
        return [list(run) for _, run in groupby(self.inside, lambda item: item.list_type)]


type PageBlock = Mapping[str, Any]


def layout_blocks(blocks: Sequence[Any] | None) -> list[PageBlock]:
    """Group blocks for HTML: ``heading``, ``text``, ``table``, or the ``points`` of one list."""
    parts: list[PageBlock] = []
    open_lists: list[tuple[int, list[ListItem]]] = []  # the lists that the next item may continue, by level
    for block in map(line_to_block, blocks or ()):
        if block.get("punkt"):
            list_item = ListItem(_block_html(block, "punkt"), block.get("nummer"), "bokstav" in block)
            level = block.get("niva", 0)
            open_lists = [(depth, items) for depth, items in open_lists if depth <= level]
            if open_lists and open_lists[-1][0] < level:
                open_lists.append((level, open_lists[-1][1][-1].inside))
            elif not open_lists or (len(open_lists) == 1 and _is_other_list_type(open_lists[0][1], list_item)):
                open_lists = [(level, [])]
                parts.append({"points": open_lists[0][1]})
            open_lists[-1][1].append(list_item)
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
    return siblings[0].list_type != list_item.list_type


def _block_html(block: Mapping[str, Any], kind: str) -> Markup:
    return _spans_html(split_spans(block[kind], block.get("utseende", ()))) or _GAP


def _spans_html(spans: Iterable[Span]) -> Markup:
    return Markup("").join(map(_span_html, spans))


def _span_html(span: Span) -> Markup:
    has_breaks = "\n" in span.text
    html = Markup("<br>").join(_BREAK.split(span.text)) if has_breaks else escape(span.text)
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
            {
                "label": cell_text(head),
                "heading": _spans_html(Span(span.text) for span in head),
                "num": index in table.amounts,
            }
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
