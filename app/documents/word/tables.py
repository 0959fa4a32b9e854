"""Print the tables of running text as Word XML."""

from collections.abc import Container, Iterator, Mapping, Sequence
from typing import Any
from xml.sax.saxutils import quoteattr

from app.documents.word.prose import Cell, ProseTable, cell_text, parse_table, spans_xml
from app.documents.word.vocabulary import TEXT_TAG, RenderState

_GRID_WIDTH = 9000  # shared among the columns; the table itself fills its container
_MAX_COLUMN_CHARS = 40  # longer content does not widen a column
_WORD_MAX_COLUMNS, _COLUMNS_PER_PART = 63, 8
_BORDER = 'w:val="single" w:sz="4" w:space="0" w:color="B9C4C8"'
_BORDERS = f"<w:tblBorders><w:top {_BORDER}/><w:bottom {_BORDER}/><w:insideH {_BORDER}/></w:tblBorders>"
# Word merges adjacent tables, and a cell must end with a paragraph.
_SPACER = '<w:p><w:pPr><w:spacing w:before="0" w:after="0" w:line="120" w:lineRule="exact"/></w:pPr></w:p>'


def table_xml(block: Mapping[str, Any], state: RenderState) -> str:
    """Render a full-width table whose header row repeats on every page."""
    return "".join(_table_part_xml(part, state) for part in _split_wide_table(parse_table(block)))


def _split_wide_table(table: ProseTable) -> Iterator[ProseTable]:
    """Split a table that Word cannot open into readable parts, each with the first column."""
    column_count = len(table.heads or table.rows[0])
    if column_count <= _WORD_MAX_COLUMNS:
        yield table
        return
    for start in range(1, column_count, _COLUMNS_PER_PART):
        columns = (0, *range(start, min(start + _COLUMNS_PER_PART, column_count)))
        yield ProseTable(
            heads=table.heads and tuple(table.heads[column] for column in columns),
            rows=tuple(tuple(row[column] for column in columns) for row in table.rows),
            amounts=frozenset(n for n, column in enumerate(columns) if column in table.amounts),
        )


def _table_part_xml(table: ProseTable, state: RenderState) -> str:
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
    row: Sequence[Cell], widths: Sequence[int], amounts: Container[int], state: RenderState, *, head: bool
) -> str:
    style_id = "Tabellrubrik" if head else "Tabelltext"
    style = f'<w:pStyle w:val="{style_id}"/>' if style_id in state.look.identities.values() else ""
    props = "<w:rPr><w:b/><w:bCs/></w:rPr>" if head and not style else ""
    keep_next = "<w:keepNext/>" if head else ""
    spacing = "" if style else '<w:spacing w:before="40" w:after="40"/>'
    cells = ""
    for index, (cell, width) in enumerate(zip(row, widths, strict=True)):
        align = '<w:jc w:val="right"/>' if index in amounts else ""
        inner = f"<w:r>{props}{TEXT_TAG}{spans_xml(cell, props, state)}</w:t></w:r>" if cell_text(cell) else ""
        cells += (
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>'
            f"<w:p><w:pPr>{style}{keep_next}{spacing}{align}</w:pPr>{inner}</w:p></w:tc>"
        )
    return f"<w:tr><w:trPr><w:cantSplit/>{'<w:tblHeader/>' if head else ''}</w:trPr>{cells}</w:tr>"


def _column_widths(table: ProseTable) -> list[int]:
    """Size each column by its content. Headers may wrap between words."""
    preferred = []
    for index in range(len(table.heads or table.rows[0])):
        column = [row[index] for row in table.rows]
        head = cell_text(table.heads[index]) if table.heads else ""
        words = (f"{word}  " for word in head.split())
        longest = max(map(len, (*map(cell_text, column), *words)), default=0)
        preferred.append(min(longest, _MAX_COLUMN_CHARS) + 3)
    return [_GRID_WIDTH * chars // sum(preferred) for chars in preferred]
