"""The one printer of tables that are built from data: those in running text, and exhibits."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, NamedTuple
from xml.sax.saxutils import quoteattr

from app.documents.word import text_width
from app.documents.word.prose import Span, cell_text, parse_table, spans_xml
from app.documents.word.table_layout import CELL_MARGIN, Column, Part, lay_out
from app.documents.word.vocabulary import TEXT_TAG, RenderState, escape
from app.kernel.text.cleaning import remove_unprintable

SMALL_SIZE = 16  # half points, for a template without the "… liten" styles
# A table of at most this many lines is never split across pages: numeric tables, and others.
_UNSPLIT_NUMERIC_LINES, _UNSPLIT_LINES = 30, 10
_UNSPLIT_ROW_LINES = 20  # a row that may not split is cut off if it is higher than the page
_EDGE_ROWS = 2  # rows kept together at each end of a longer table
_MIN_BAR = 30  # twips
_BORDER = 'w:val="single" w:sz="4" w:space="0" w:color="B9C4C8"'
_BORDERS = f"<w:tblBorders><w:top {_BORDER}/><w:bottom {_BORDER}/><w:insideH {_BORDER}/></w:tblBorders>"
_MARGINS = (
    f'<w:tblCellMar><w:left w:w="{CELL_MARGIN}" w:type="dxa"/><w:right w:w="{CELL_MARGIN}" w:type="dxa"/>'
    "</w:tblCellMar>"
)
# Word merges adjacent tables, and a cell must end with a paragraph.
_SPACER = '<w:p><w:pPr><w:spacing w:before="0" w:after="0" w:line="160" w:lineRule="exact"/></w:pPr></w:p>'


class RowKind(StrEnum):
    """The value is the name of the row's paragraph style."""

    PLAIN = "Tabelltext"
    HEAD = "Tabellrubrik"
    SUBHEAD = "Tabellmellanrubrik"
    SUM = "Tabellsumma"


class Cell(NamedTuple):
    """A cell's text. ``colour`` is hex RGB, and ``anchor`` a bookmark that the text links to."""

    spans: tuple[Span, ...]
    colour: str = ""
    anchor: str = ""

    @property
    def text(self) -> str:
        return cell_text(self.spans)


class Row(NamedTuple):
    """A row. ``bar`` is the start and length, in per cent, of what a column of bars shows.

    Two more lengths may follow: of an outline and of a thin line, which the bar is compared with.
    """

    cells: Sequence[Cell]
    kind: RowKind = RowKind.PLAIN
    is_indented: bool = False
    bar: Sequence[int] = ()

    @property
    def is_spanning(self) -> bool:
        return self.kind is RowKind.SUBHEAD and not any(cell.text for cell in self.cells[1:])


@dataclass(frozen=True, slots=True)
class Table:
    """Rows of equal length, of which the first may be a head. Columns are given by index."""

    name: str  # for screen readers
    continued: str  # the caption of each further part
    rows: Sequence[Row]
    numeric: frozenset[int]
    bars: frozenset[int] = frozenset()
    has_remark: bool = False  # the next paragraph belongs to the table


class _Font(NamedTuple):
    is_small: bool
    digit: float  # twips


def prose_table_xml(block: Mapping[str, Any], state: RenderState) -> str:
    """Render a table block of running text."""
    table = parse_table(block)
    rows = [Row([Cell(spans) for spans in row]) for row in table.rows]
    if table.heads:
        rows.insert(0, Row([Cell(spans) for spans in table.heads], RowKind.HEAD))
    return table_xml(Table(table.caption, "Tabellen fortsätter", rows, table.amounts), state)


def table_xml(table: Table, state: RenderState) -> str:
    """Render a table at full width, with its head on every page. See ``table_layout`` for one that is too wide."""
    look = state.look
    digit = text_width.get_digit_width(look.font, look.size(RowKind.PLAIN))
    small_digit = text_width.get_digit_width(look.font, look.sizes.get("tabelltext liten", SMALL_SIZE))
    width = state.cell_width - text_width.WORD_CELL_MARGINS if state.cell_width else look.width
    layout = lay_out(list(_iter_columns(table)), width, digit=digit, small_digit=min(digit, small_digit))
    is_small = layout.is_small and small_digit < digit
    font = _Font(is_small, small_digit if is_small else digit)
    continued = (
        f"<w:p><w:pPr>{look.style_xml('caption')}<w:keepNext/></w:pPr>"
        f"<w:r>{TEXT_TAG}{escape(remove_unprintable(table.continued))}</w:t></w:r></w:p>"
    )
    if not look.style_xml("caption"):
        continued = _SPACER + continued
    parts = continued.join(_part_xml(table, part, font, state) for part in layout.parts)
    return parts if table.has_remark else parts + _SPACER


def _iter_columns(table: Table) -> Iterator[Column]:
    first = table.rows[0]
    body = [row for row in table.rows if row.kind is not RowKind.HEAD and not row.is_spanning]
    for index, cell in enumerate(first.cells):
        head = cell.text if first.kind is RowKind.HEAD else ""
        indent = max(_get_indent(table, row, index) for row in table.rows)
        texts = [row.cells[index].text for row in body]
        yield Column(head, texts, index in table.numeric, index in table.bars, indent)


def _get_indent(table: Table, row: Row, column: int) -> int:
    """Return the indent, in digits, of a sub-row's label and of text that follows a numeric column."""
    if column in table.numeric:
        return 0
    if not column:
        return 2 if row.is_indented else 0
    return 1 if column - 1 in table.numeric else 0


def _part_xml(table: Table, part: Part, font: _Font, state: RenderState) -> str:
    style = state.look.style_xml("Tabell", "tblStyle")
    has_head = table.rows[0].kind is RowKind.HEAD
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in part.widths)
    line_counts = [_count_lines(row, part, font) for row in table.rows]
    rows = ""
    for row, lines, keep in zip(table.rows, line_counts, _keep_with_next(table, line_counts), strict=True):
        is_low = lines <= _UNSPLIT_ROW_LINES
        props = "<w:cantSplit/>" if is_low else ""
        props += "<w:tblHeader/>" if is_low and row.kind is RowKind.HEAD else ""
        cells = "".join(_iter_cells_xml(table, row, part, font, state, keep=keep and is_low))
        rows += f"<w:tr><w:trPr>{props}</w:trPr>{cells}</w:tr>"
    content = (
        f'<w:tblPr>{style}<w:tblW w:w="{sum(part.widths)}" w:type="dxa"/>{"" if style else _BORDERS}'
        f'<w:tblLayout w:type="fixed"/>{_MARGINS}<w:tblLook w:val="{"06A0" if has_head else "0680"}" '
        f'w:firstRow="{int(has_head)}" w:lastRow="0" w:firstColumn="1" w:lastColumn="0" w:noHBand="1" w:noVBand="1"/>'
        f"<w:tblCaption w:val={quoteattr(remove_unprintable(table.name))}/>"
        f"</w:tblPr><w:tblGrid>{grid}</w:tblGrid>{rows}"
    )
    state.printed_tables.add(content.encode())
    return f"<w:tbl>{content}</w:tbl>"


def _count_lines(row: Row, part: Part, font: _Font) -> int:
    """Estimate how many lines high a row is."""
    return max(
        sum(1 + int(font.digit * len(line) / width) for line in row.cells[column].text.split("\n"))
        for column, width in zip(part.columns, part.widths, strict=True)
    )


def _keep_with_next(table: Table, line_counts: Sequence[int]) -> list[bool]:
    """Return, for each row, whether it must stay on the same page as what follows."""
    rows = table.rows
    first = 1 if rows[0].kind is RowKind.HEAD else 0
    is_numeric = len(table.numeric) * 2 >= len(rows[0].cells) - 1 and bool(table.numeric)
    is_short = sum(line_counts[first:]) <= (_UNSPLIT_NUMERIC_LINES if is_numeric else _UNSPLIT_LINES)
    keep_next = [
        is_short
        or not first + _EDGE_ROWS - 1 <= index < len(rows) - _EDGE_ROWS
        or row.kind is RowKind.SUBHEAD
        or rows[index + 1].kind is RowKind.SUM
        for index, row in enumerate(rows[:-1])
    ]
    return [*keep_next, table.has_remark]


def _iter_cells_xml(
    table: Table, row: Row, part: Part, font: _Font, state: RenderState, *, keep: bool
) -> Iterator[str]:
    style_name = f"{row.kind} liten" if font.is_small else str(row.kind)
    style = state.look.style_xml(style_name)
    props, columns = "", list(zip(part.columns, part.widths, strict=True))
    if row.is_spanning:
        props, columns = f'<w:gridSpan w:val="{len(columns)}"/>', [(0, sum(part.widths))]
    elif row.kind is RowKind.SUM:
        border = f'w:val="single" w:sz="6" w:space="0" w:color="{state.look.colour(style_name)}"'
        props = f"<w:tcBorders><w:top {border}/></w:tcBorders>"
    elif row.kind is RowKind.HEAD:
        props = '<w:vAlign w:val="bottom"/>'
    paragraph_props = style + ("<w:keepNext/>" if keep else "")
    paragraph_props += "" if style else '<w:spacing w:before="40" w:after="40"/>'
    is_bold = not style and row.kind is not RowKind.PLAIN
    is_resized = font.is_small and style_name.lower() not in state.look.identities
    for column, width in columns:
        if column in table.bars and row.bar:
            yield _bar_cell_xml(row.bar, width, state, keep=keep)
            continue
        cell = row.cells[column]
        indent = _get_indent(table, row, column)
        if (text_width.measure(cell.text) + indent) * font.digit + 2 * CELL_MARGIN > width:
            cell = cell._replace(spans=tuple(_bind_amounts(cell)))
        align = '<w:jc w:val="right"/>' if column in table.numeric else ""
        if indent:
            align = f'<w:ind w:left="{int(font.digit * indent)}"/>'
        yield (
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/>{props}</w:tcPr>'
            f"<w:p><w:pPr>{paragraph_props}{align}</w:pPr>"
            f"{_text_xml(cell, state, is_bold=is_bold, is_resized=is_resized)}</w:p></w:tc>"
        )


def _bind_amounts(cell: Cell) -> Iterator[Span]:
    """Keep the amounts whole in a cell that may wrap, also where the formatting changes within one."""
    text, start = text_width.bind_amounts(cell.text), 0
    for span in cell.spans:
        yield span._replace(text=text[start : start + len(span.text)])
        start += len(span.text)


def _text_xml(cell: Cell, state: RenderState, *, is_bold: bool, is_resized: bool) -> str:
    if not cell.text:
        return ""
    props = "<w:b/><w:bCs/>" if is_bold or cell.colour else ""
    props += f'<w:color w:val="{cell.colour}"/>' if cell.colour else ""
    props += f'<w:sz w:val="{SMALL_SIZE}"/><w:szCs w:val="{SMALL_SIZE}"/>' if is_resized else ""
    props = f"<w:rPr>{props}</w:rPr>" if props else ""
    xml = f"<w:r>{props}{TEXT_TAG}{spans_xml(cell.spans, props, state)}</w:t></w:r>"
    return f'<w:hyperlink w:anchor="{cell.anchor}" w:history="1">{xml}</w:hyperlink>' if cell.anchor else xml


def _bar_cell_xml(span: Sequence[int], width: int, state: RenderState, *, keep: bool) -> str:
    """Draw a bar as a shaded empty paragraph; ``span`` is its start and length in per cent."""
    room = width - 2 * CELL_MARGIN
    scale = room - _MIN_BAR if span[2:] else room  # the edge of an outline stands outside it
    start, length, *compared = (scale * share // 100 for share in span)
    colour = state.look.colour("Diagram")
    shading = f'<w:shd w:val="clear" w:color="auto" w:fill="{colour}"/>'

    def draw(look: str, twips: int, *, before: int, height: int) -> str:
        return (
            f"<w:p><w:pPr>{'<w:keepNext/>' * keep}{look}"
            f'<w:spacing w:before="{before}" w:after="0" w:line="{height}" w:lineRule="exact"/>'
            f'<w:ind w:left="{start}" w:right="{max(0, room - start - max(twips, _MIN_BAR))}"/>'
            '<w:rPr><w:sz w:val="2"/></w:rPr></w:pPr></w:p>'
        )

    if compared:
        outline, line = compared
        edge = f'w:val="single" w:sz="4" w:space="0" w:color="{colour}"'
        box = f"<w:pBdr><w:top {edge}/><w:left {edge}/><w:bottom {edge}/><w:right {edge}/></w:pBdr>"
        underline = f'<w:pBdr><w:bottom w:val="single" w:sz="12" w:space="0" w:color="{colour}"/></w:pBdr>'
        bars = (
            draw(box if outline else "", outline, before=50, height=80)
            + draw(shading if length else "", length, before=0, height=110)
            + draw(underline if line else "", line, before=0, height=30)
            + draw("", room, before=0, height=40)
        )
    else:
        bars = draw(shading, length, before=70, height=150)
    return f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>{bars}</w:tc>'
