"""Content that a template cannot express: tables of any width, and the table of contents.

They are generated from data attached to a block (``uppstallning``, ``poster``). Styles are
looked up by name, because Swedish Word changes their ids when it saves.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from app.documents.word.charts import chart_xml
from app.documents.word.prose import Span
from app.documents.word.tables import Cell, Row, RowKind, Table, table_xml
from app.documents.word.vocabulary import TEXT_TAG, RenderState, escape
from app.kernel.text.cleaning import remove_unprintable

Data = Mapping[str, Any]

# Met is green and missed is red, in addition to the symbol and word. Both are legible on white.
_STATUS_COLOURS = {"✔\u00a0": "1B6B34", "✘\u00a0": "B3261E"}
NEW_PAGE = (
    '<w:p><w:pPr><w:keepNext/><w:pageBreakBefore/><w:spacing w:before="0" w:after="0" w:line="20" '
    'w:lineRule="exact"/></w:pPr></w:p>'
)
PROBE_MARKS = ("[[[", "]]]")
"""Stand around the page numbers of a copy that is laid out only to learn them."""
_MC = "http://schemas.openxmlformats.org/markup-compatibility/2006"
_W15 = "http://schemas.microsoft.com/office/word/2012/wordml"


def _run_xml(text: str) -> str:
    return f"<w:r>{TEXT_TAG}{escape(remove_unprintable(text))}</w:t></w:r>" if text else ""


def _bookmark_name(bookmark: int) -> str:
    return f"_Toc9{bookmark:08}"


def add_bookmark(number: int, xml: str) -> str:
    """Bookmark a run's text as a link target for the table of contents or a note number."""
    id_attr = f'w:id="{9000 + number}"'
    start = f'<w:bookmarkStart {id_attr} w:name="{_bookmark_name(number)}"/>'
    end = f"<w:bookmarkEnd {id_attr}/>"
    return f"</w:t></w:r>{start}<w:r>{TEXT_TAG}{xml}</w:t></w:r>{end}<w:r>{TEXT_TAG}"


def _begin_field(code: str) -> str:
    return (
        '<w:r><w:fldChar w:fldCharType="begin"/></w:r>'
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


def _page_xml(entry: Data) -> str:
    """Render a line's page reference. Without a stored number only programs that compute it unasked get one."""
    page = entry.get("sida", "")
    field = _begin_field(f"PAGEREF {_bookmark_name(entry['bokmarke'])} \\h") + _run_xml(page or " ") + _END_FIELD
    if entry.get("provas"):  # in the smallest type, so that no line breaks elsewhere
        before, after = (f'<w:r><w:rPr><w:sz w:val="2"/></w:rPr>{TEXT_TAG}{mark}</w:t></w:r>' for mark in PROBE_MARKS)
        return _TAB + before + field + after
    return _TAB + field if page else _alternate_content(others=_TAB + field)


def toc_xml(entries: Sequence[Data], state: RenderState) -> str:
    """Render the table of contents. An entry's ``sida`` is its page number, if that has been measured (ADR 46).

    Word gets the lines inside a TOC field, which its user can update. It is never marked as outdated, since Word
    would then ask a question. LibreOffice does not resolve page numbers inside that field, so it gets only the lines.
    """
    lines = []
    for position, entry in enumerate(entries, start=1):
        target = _bookmark_name(entry["bokmarke"])
        number = entry["nummer"] and _begin_field(f"REF {target} \\n") + _run_xml(entry["nummer"]) + _END_FIELD
        # A subheading without a number skips the number's tab stop, or a short one would have its page there.
        is_tabbed = entry["nummer"][:1].isdigit() or entry["niva"] > 1
        separator = _TAB if is_tabbed else _run_xml(number and " ")
        content = f"{number}{separator}{_run_xml(entry['rubrik'])}{_page_xml(entry)}"
        line = f'<w:hyperlink w:anchor="{target}" w:history="1">{content}</w:hyperlink>'
        if position == 1:
            line = _alternate_content(_begin_field('TOC \\o "1-2" \\h \\z \\u')) + line
        if position == len(entries):
            line += _alternate_content(_END_FIELD)
        style = state.look.style_xml(f"toc {entry['niva']}")
        lines.append(f"<w:p><w:pPr>{style}</w:pPr>{line}</w:p>")
    return "".join(lines)


def exhibit_xml(exhibit: Data, state: RenderState) -> str:
    """Render a chart or a table."""
    has_remark = exhibit.get("anmarkning_foljer", False)
    if "diagram" in exhibit:
        return chart_xml(exhibit["diagram"], state, keep_next=has_remark)
    columns = exhibit["kolumner"]
    head = Row([_build_cell(column["rubrik"]) for column in columns], RowKind.HEAD)
    table = Table(
        name=exhibit["namn"],
        continued=f"{exhibit['namn']}, fortsättning",
        rows=[head, *map(_build_row, exhibit["rader"])],
        numeric=frozenset(index for index, column in enumerate(columns) if column["tal"]),
        bars=frozenset(index for index, column in enumerate(columns) if column.get("staplar")),
        has_remark=has_remark,
    )
    return table_xml(table, state)


def _build_row(row: Data) -> Row:
    cells = [_build_cell(text) for text in row["celler"]]
    if "not" in row:
        cells[1] = cells[1]._replace(anchor=_bookmark_name(row["not"]))
    kind = RowKind.SUBHEAD if row.get("rubrikrad") else RowKind.SUM if row.get("summa") else RowKind.PLAIN
    return Row(cells, kind, is_indented=bool(row.get("indrag")), bar=row.get("stapel") or ())


def _build_cell(text: str) -> Cell:
    return Cell((Span(remove_unprintable(text)),), colour=_STATUS_COLOURS.get(text[:2], ""))
