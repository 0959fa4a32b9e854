"""Content that a template cannot express: tables of any width, and the table of contents.

They are generated from data attached to a block (``uppstallning``, ``poster``). Styles are
looked up by name, because Swedish Word changes their ids when it saves.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from xml.sax.saxutils import quoteattr

from app.documents.word.charts import chart_xml
from app.documents.word.vocabulary import TEXT_TAG, RenderState, escape
from app.kernel.text.cleaning import remove_unprintable

Data = Mapping[str, Any]

_CHAR_WIDTHS = {"Tabelltext": 108, "Tabelltext liten": 90}  # twips per digit
_CELL_MARGINS, _MIN_LABEL_WIDTH, _NUMBER_WIDTH = 220, 1900, 1400  # twips
_NARROW_CHARS = " \u00a0,.fijlrt"  # half as wide
_WRAP_CHARS = 16  # a longer cell may wrap between words
_SENTENCE_CHARS = 40  # preferred width of a column of sentences; double for the label column
# A table of at most this many lines is never split across pages: numeric tables, and others.
_UNSPLIT_NUMERIC_LINES, _UNSPLIT_LINES = 30, 10
_EDGE_ROWS = 2  # rows kept together at each end of a longer table
_SPACER = '<w:p><w:pPr><w:spacing w:after="0" w:line="160" w:lineRule="exact"/></w:pPr></w:p>'
NEW_PAGE = (
    '<w:p><w:pPr><w:keepNext/><w:pageBreakBefore/><w:spacing w:before="0" w:after="0" w:line="20" '
    'w:lineRule="exact"/></w:pPr></w:p>'
)
_BAR_CHARS, _BAR_WIDTH, _MIN_BAR = 9, 1800, 30  # a column of bars: at least, at most; a bar, twips
_MC = "http://schemas.openxmlformats.org/markup-compatibility/2006"
_W15 = "http://schemas.microsoft.com/office/word/2012/wordml"


def _run_xml(text: str, run_props: str = "") -> str:
    return f"<w:r>{run_props}{TEXT_TAG}{escape(remove_unprintable(text))}</w:t></w:r>" if text else ""


def _bookmark_name(bookmark: int) -> str:
    return f"_Toc9{bookmark:08}"


def _link_xml(bookmark: int, content: str) -> str:
    return f'<w:hyperlink w:anchor="{_bookmark_name(bookmark)}" w:history="1">{content}</w:hyperlink>'


def add_bookmark(number: int, xml: str) -> str:
    """Bookmark a run's text as a link target for the table of contents or a note number."""
    id_attr = f'w:id="{9000 + number}"'
    start = f'<w:bookmarkStart {id_attr} w:name="{_bookmark_name(number)}"/>'
    end = f"<w:bookmarkEnd {id_attr}/>"
    return f"</w:t></w:r>{start}<w:r>{TEXT_TAG}{xml}</w:t></w:r>{end}<w:r>{TEXT_TAG}"


def _begin_field(code: str, attributes: str = "") -> str:
    return (
        f'<w:r><w:fldChar w:fldCharType="begin"{attributes}/></w:r>'
        f'<w:r><w:instrText xml:space="preserve"> {code} </w:instrText></w:r>'
        '<w:r><w:fldChar w:fldCharType="separate"/></w:r>'
    )


_END_FIELD, _TAB = '<w:r><w:fldChar w:fldCharType="end"/></w:r>', "<w:r><w:tab/></w:r>"


def _alternate_content(word: str = "", others: str = "") -> str:
    """Wrap XML so that Word reads ``word`` and all other programs read ``others``."""
    return (
        f'<mc:AlternateContent xmlns:mc="{_MC}" xmlns:w15="{_W15}"><mc:Choice Requires="w15">'
        f"{word}</mc:Choice><mc:Fallback>{others}</mc:Fallback></mc:AlternateContent>"
    )


def toc_xml(entries: Sequence[Data], state: RenderState) -> str:
    """Render the table of contents. Page numbers are left to the word processor (ADR 46).

    Word gets a TOC field, which shows a plain list without dot leaders until it is updated.
    LibreOffice does not resolve page numbers inside that field, so it gets a PAGEREF on each line.
    """
    lines = []
    for position, entry in enumerate(entries, start=1):
        target = _bookmark_name(entry["bokmarke"])
        number = entry["nummer"] and _begin_field(f"REF {target} \\n") + _run_xml(entry["nummer"]) + _END_FIELD
        separator = _TAB if entry["nummer"][:1].isdigit() else _run_xml(number and " ")
        page = _alternate_content(others=_TAB + _begin_field(f"PAGEREF {target} \\h") + _run_xml(" ") + _END_FIELD)
        line = _link_xml(entry["bokmarke"], f"{number}{separator}{_run_xml(entry['rubrik'])}{page}")
        if position == 1:
            line = _alternate_content(_begin_field('TOC \\o "1-2" \\h \\z \\u', ' w:dirty="true"')) + line
        if position == len(entries):
            line += _alternate_content(_END_FIELD)
        style = state.look.style_xml(f"toc {entry['niva']}")
        lines.append(f"<w:p><w:pPr>{style}</w:pPr>{line}</w:p>")
    return "".join(lines)


class _ColumnGroup(NamedTuple):
    """The label column plus as many other columns as fit across the page."""

    columns: Sequence[int]
    widths: Sequence[int]
    style: str


def exhibit_xml(table: Data, state: RenderState) -> str:
    """Render a chart or a table. Columns that do not fit continue in a new table."""
    has_remark = table.get("anmarkning_foljer", False)
    if "diagram" in table:
        return chart_xml(table["diagram"], state, keep_next=has_remark)
    continued = _caption_xml(f"{table['namn']}, fortsättning", state)
    tables = continued.join(_table_xml(table, group, state) for group in _group_columns(table, state.look.width))
    return tables + ("" if has_remark else _SPACER)


def _caption_xml(text: str, state: RenderState) -> str:
    return f"<w:p><w:pPr>{state.look.style_xml('caption')}</w:pPr>{_run_xml(text)}</w:p>"


def _text_width(text: str) -> int:
    """Estimate the width of a text, in digits."""
    return max(len(line) - sum(map(line.count, _NARROW_CHARS)) // 2 for line in text.split("\n"))


def _measure_column(table: Data, column: int) -> tuple[int, int]:
    """Return a column's minimum and preferred width, in characters."""
    head = table["kolumner"][column]
    if head.get("staplar"):
        return _BAR_CHARS, _BAR_CHARS
    texts = [row["celler"][column] for row in table["rader"] if not _is_spanning_row(row)]
    longest = max(map(_text_width, texts), default=0)
    words = [_text_width(word) + 1 for text in (head["rubrik"], *texts) for word in text.split(" ")]
    minimum = max(min(max(words), _WRAP_CHARS), longest if head["tal"] else min(longest, _WRAP_CHARS))
    spare = int(bool(column) and not head["tal"])
    is_numeric = all(other["tal"] for other in table["kolumner"][2:])
    has_sentences = longest > _SENTENCE_CHARS // 2 and not head["tal"] and not is_numeric
    preferred = _SENTENCE_CHARS * (1 if column else 2) if has_sentences else longest
    return minimum + spare, max(minimum, preferred) + spare


def _is_spanning_row(row: Data) -> bool:
    return bool(row.get("rubrikrad")) and not any(row["celler"][1:])


def _group_columns(table: Data, width: int) -> Iterator[_ColumnGroup]:
    """Split the columns into groups that fit the page, choosing font style and widths."""
    char_counts = [_measure_column(table, column) for column in range(len(table["kolumner"]))]
    for style, char_width in _CHAR_WIDTHS.items():  # noqa: B007 -- the last style tried is used below
        minimum = [_MIN_LABEL_WIDTH, *(_CELL_MARGINS + char_width * chars for chars, _ in char_counts[1:])]
        if sum(minimum) <= width:
            break
    groups = [[0]]
    for column in range(1, len(minimum)):
        if groups[-1][1:] and sum(minimum[index] for index in groups[-1]) + minimum[column] > width:
            groups.append([0])
        groups[-1].append(column)
    preferred = [_CELL_MARGINS + char_width * chars for _, chars in char_counts]
    for group in groups:
        widths = [minimum[index] for index in group]
        _widen(widths, [preferred[index] for index in group], width)
        bars = [_BAR_WIDTH * table["kolumner"][index].get("staplar", False) for index in group]
        _widen(widths, bars, width)
        _widen(widths, [_NUMBER_WIDTH * table["kolumner"][index]["tal"] for index in group], width)
        widths[0] = max(_MIN_LABEL_WIDTH, width - sum(widths[1:]))
        yield _ColumnGroup(group, widths, style)


def _widen(widths: list[int], preferred: Sequence[int], total: int) -> None:
    """Share the unused width among the columns below their preferred width, in place."""
    deficits = [max(0, target - current) for current, target in zip(widths, preferred, strict=True)]
    spare = min(max(0, total - sum(widths)), sum(deficits))
    for index, deficit in enumerate(deficits):
        widths[index] += spare * deficit // (sum(deficits) or 1)


def _table_xml(table: Data, group: _ColumnGroup, state: RenderState) -> str:
    head = {"celler": [column["rubrik"] for column in table["kolumner"]], "huvud": True}
    rows = zip([head, *table["rader"]], [True, *_keep_with_next(table, group)], strict=True)
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in group.widths)
    return (
        f"<w:tbl><w:tblPr>{state.look.style_xml('Tabell', 'tblStyle')}"
        f'<w:tblW w:w="{sum(group.widths)}" w:type="dxa"/><w:tblLayout w:type="fixed"/>'
        '<w:tblLook w:val="06A0" w:firstRow="1" w:lastRow="0" w:firstColumn="1" w:lastColumn="0" '
        'w:noHBand="1" w:noVBand="1"/>'
        f"<w:tblCaption w:val={quoteattr(remove_unprintable(table['namn']))}/>"
        f"</w:tblPr><w:tblGrid>{grid}</w:tblGrid>"
        f"{''.join(_row_xml(table, row, group, state, keep=keep) for row, keep in rows)}</w:tbl>"
    )


def _keep_with_next(table: Data, group: _ColumnGroup) -> list[bool]:
    """Return, for each row, whether it must stay on the same page as what follows."""
    rows, char_width = table["rader"], _CHAR_WIDTHS[group.style]
    columns = list(zip(group.columns, group.widths, strict=True))
    lines = sum(
        1 + max(char_width * len(row["celler"][column_index]) // width for column_index, width in columns)
        for row in rows
    )
    is_numeric = sum(column["tal"] for column in table["kolumner"]) * 2 >= len(table["kolumner"]) - 1
    is_short = lines <= (_UNSPLIT_NUMERIC_LINES if is_numeric else _UNSPLIT_LINES)
    keep_next = [
        is_short
        or not _EDGE_ROWS - 1 <= index < len(rows) - _EDGE_ROWS
        or row.get("rubrikrad", False)
        or rows[index + 1].get("summa", False)
        for index, row in enumerate(rows[:-1])
    ]
    return [*keep_next, table.get("anmarkning_foljer", False)][: len(rows)]


# Met is green and missed is red, in addition to the symbol and word. Both are legible on white.
_STATUS_FORMATS = {
    f"{sign}\u00a0": f'<w:rPr><w:b/><w:color w:val="{colour}"/></w:rPr>'
    for sign, colour in (("✔", "1B6B34"), ("✘", "B3261E"))
}
_ROW_STYLES = {"huvud": "Tabellrubrik", "rubrikrad": "Tabellmellanrubrik", "summa": "Tabellsumma"}


def _row_xml(table: Data, row: Data, group: _ColumnGroup, state: RenderState, *, keep: bool) -> str:
    style = next((name for flag, name in _ROW_STYLES.items() if row.get(flag)), "Tabelltext")
    style += group.style.removeprefix("Tabelltext")
    props, columns = "", list(zip(group.columns, group.widths, strict=True))
    if _is_spanning_row(row):
        props, columns = f'<w:gridSpan w:val="{len(columns)}"/>', [(0, sum(group.widths))]
    elif row.get("summa"):
        border = f'w:val="single" w:sz="6" w:space="0" w:color="{state.look.colour(style)}"'
        props = f"<w:tcBorders><w:top {border}/></w:tcBorders>"
    elif row.get("huvud"):
        props = '<w:vAlign w:val="bottom"/>'
    cells = ""
    for column, width in columns:
        if table["kolumner"][column].get("staplar") and row.get("stapel"):
            cells += _bar_cell_xml(row["stapel"], width, state, keep=keep)
            continue
        text = _run_xml(row["celler"][column], _STATUS_FORMATS.get(row["celler"][column][:2], ""))
        if column == 1 and "not" in row:
            text = _link_xml(row["not"], text)
        align = '<w:jc w:val="right"/>' if table["kolumner"][column]["tal"] else ""
        # Indent text that follows a numeric column, and the labels of sub-rows.
        if not align and (table["kolumner"][column - 1]["tal"] if column else row.get("indrag")):
            align = f'<w:ind w:left="{_CHAR_WIDTHS[group.style] * (1 if column else 2)}"/>'
        cells += (
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/>{props}</w:tcPr><w:p><w:pPr>'
            f"{state.look.style_xml(style)}{'<w:keepNext/>' * keep}{align}"
            f"</w:pPr>{text}</w:p></w:tc>"
        )
    header = "<w:tblHeader/>" if row.get("huvud") else ""
    return f"<w:tr><w:trPr><w:cantSplit/>{header}</w:trPr>{cells}</w:tr>"


def _bar_cell_xml(span: Sequence[int], width: int, state: RenderState, *, keep: bool) -> str:
    """Draw a bar as a shaded empty paragraph; ``span`` is its start and length in per cent."""
    room = width - _CELL_MARGINS
    start, length = (room * share // 100 for share in span)
    return (
        f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>'
        f"<w:p><w:pPr>{'<w:keepNext/>' * keep}"
        f'<w:shd w:val="clear" w:color="auto" w:fill="{state.look.colour("Diagram")}"/>'
        '<w:spacing w:before="70" w:after="0" w:line="150" w:lineRule="exact"/>'
        f'<w:ind w:left="{start}" w:right="{max(0, room - start - max(length, _MIN_BAR))}"/>'
        '<w:rPr><w:sz w:val="2"/></w:rPr></w:pPr></w:p></w:tc>'
    )
