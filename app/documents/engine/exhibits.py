"""What a template cannot draw itself: tables of any width, and the table of contents.

They are laid out from data beside a block (``uppstallning``, ``forteckning``), in styles that are
found by name, since Word in Swedish gives them other identities when it saves.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from xml.sax.saxutils import quoteattr

from app.documents.engine.charts import chart_xml, is_tall
from app.documents.engine.vocabulary import KEEP, Run, clean, escape

Data = Mapping[str, Any]

_LETTER = {"Tabelltext": 108, "Tabelltext liten": 90}  # twips that a digit takes
_MARGINS, _LABELS, _ROOMY = 220, 1900, 1400  # twips: of a cell, least for labels, for a column
_NARROW = " \u00a0,.fijlrt"  # half as wide
_WORDY = 16  # letters in a cell that may be broken between words
_LONG = 40  # letters that any column of sentences would like, and the labels twice as many
_STATEMENT, _SHORT = 30, 10  # lines of a table that is never broken: of figures, and any other
_ENDS = 2  # rows that stay together at each end of a longer one
_AFTER = '<w:p><w:pPr><w:spacing w:after="0" w:line="160" w:lineRule="exact"/></w:pPr></w:p>'
_MC = "http://schemas.openxmlformats.org/markup-compatibility/2006"
_W15 = "http://schemas.microsoft.com/office/word/2012/wordml"


def _run(text: str, look: str = "") -> str:
    return f"<w:r>{look}{KEEP}{escape(clean(text))}</w:t></w:r>" if text else ""


def _name(bookmark: int) -> str:
    return f"_Toc9{bookmark:08}"


def _link(bookmark: int, inside: str) -> str:
    return f'<w:hyperlink w:anchor="{_name(bookmark)}" w:history="1">{inside}</w:hyperlink>'


def bookmarked(number: int, xml: str) -> str:
    """Return the text of a run as a place that the contents, or a note's number, leads to."""
    identity = f'w:id="{9000 + number}"'
    start = f'<w:bookmarkStart {identity} w:name="{_name(number)}"/>'
    return f"</w:t></w:r>{start}<w:r>{KEEP}{xml}</w:t></w:r><w:bookmarkEnd {identity}/><w:r>{KEEP}"


def _begin(code: str, more: str = "") -> str:
    return (
        f'<w:r><w:fldChar w:fldCharType="begin"{more}/></w:r>'
        f'<w:r><w:instrText xml:space="preserve"> {code} </w:instrText></w:r>'
        '<w:r><w:fldChar w:fldCharType="separate"/></w:r>'
    )


_END, _TAB = '<w:r><w:fldChar w:fldCharType="end"/></w:r>', "<w:r><w:tab/></w:r>"


def _by_program(word: str = "", others: str = "") -> str:
    """Return what only Word reads, and what all other programs do."""
    return (
        f'<mc:AlternateContent xmlns:mc="{_MC}" xmlns:w15="{_W15}"><mc:Choice Requires="w15">'
        f"{word}</mc:Choice><mc:Fallback>{others}</mc:Fallback></mc:AlternateContent>"
    )


def contents_xml(entries: Sequence[Data], run: Run) -> str:
    """Return the table of contents; whoever lays out the pages counts them (ADR 46).

    Word gets a field to fill, and until it may, a plain list without dots that lead nowhere.
    LibreOffice counts no pages inside such a field, and gets a page reference for each line.
    """
    lines = []
    for place, entry in enumerate(entries, start=1):
        target = _name(entry["bokmarke"])
        number = entry["nummer"] and _begin(f"REF {target} \\n") + _run(entry["nummer"]) + _END
        between = _TAB if entry["nummer"][:1].isdigit() else _run(number and " ")
        page = _by_program(others=_TAB + _begin(f"PAGEREF {target} \\h") + _run(" ") + _END)
        line = _link(entry["bokmarke"], f"{number}{between}{_run(entry['rubrik'])}{page}")
        if place == 1:
            line = _by_program(_begin('TOC \\o "1-2" \\h \\z \\u', ' w:dirty="true"')) + line
        if place == len(entries):
            line += _by_program(_END)
        style = run.look.style(f"toc {entry['niva']}")
        lines.append(f"<w:p><w:pPr>{style}</w:pPr>{line}</w:p>")
    return "".join(lines)


class _Piece(NamedTuple):
    """As many columns of a table as the page has room for, after the labels."""

    columns: Sequence[int]
    widths: Sequence[int]
    style: str


def exhibit_xml(table: Data, run: Run) -> str:
    """Return a table, under its chart if it has one; one too wide goes on in another below."""
    chart = chart_xml(table["diagram"], run) if "diagram" in table else ""
    if chart and is_tall(table["diagram"]):
        chart += _caption(f"{table['namn']} – i siffror", run)
    between = _caption(f"{table['namn']}, fortsättning", run)
    tables = between.join(_table(table, piece, run) for piece in _pieces(table, run.look.width))
    return chart + tables + ("" if table.get("anmarkning_foljer") else _AFTER)


def _caption(text: str, run: Run) -> str:
    return f"<w:p><w:pPr>{run.look.style('caption')}</w:pPr>{_run(text)}</w:p>"


def _length(text: str) -> int:
    """Return about how many digits wide a text is."""
    return len(text) - sum(map(text.count, _NARROW)) // 2


def _letters(table: Data, column: int) -> tuple[int, int]:
    """Return how many letters a column needs at least, and how many it would like."""
    head = table["kolumner"][column]
    texts = [row["celler"][column] for row in table["rader"] if not _spans(row)]
    longest = max(map(_length, texts), default=0)
    words = [_length(word) + 1 for text in (head["rubrik"], *texts) for word in text.split(" ")]
    least = max(min(max(words), _WORDY), longest if head["tal"] else min(longest, _WORDY))
    spare = int(bool(column) and not head["tal"])
    of_figures = all(one["tal"] for one in table["kolumner"][2:])
    sentences = longest > _LONG // 2 and not head["tal"] and not of_figures
    liked = _LONG * (1 if column else 2) if sentences else longest
    return least + spare, max(least, liked) + spare


def _spans(row: Data) -> bool:
    return bool(row.get("rubrikrad")) and not any(row["celler"][1:])


def _pieces(table: Data, width: int) -> Iterator[_Piece]:
    letters = [_letters(table, column) for column in range(len(table["kolumner"]))]
    for style, letter in _LETTER.items():  # noqa: B007 -- the last one tried is taken
        least = [_LABELS, *(_MARGINS + letter * one for one, _ in letters[1:])]
        if sum(least) <= width:
            break
    groups = [[0]]
    for column in range(1, len(least)):
        if groups[-1][1:] and sum(least[one] for one in groups[-1]) + least[column] > width:
            groups.append([0])
        groups[-1].append(column)
    liked = [_MARGINS + letter * one for _, one in letters]
    for group in groups:
        widths = [least[one] for one in group]
        _widen(widths, [liked[one] for one in group], width)
        _widen(widths, [_ROOMY * table["kolumner"][one]["tal"] for one in group], width)
        widths[0] = max(_LABELS, width - sum(widths[1:]))
        yield _Piece(group, widths, style)


def _widen(widths: list[int], liked: Sequence[int], whole: int) -> None:
    """Share what is left of the whole among the columns that would like more."""
    lacks = [max(0, more - now) for now, more in zip(widths, liked, strict=True)]
    left = min(max(0, whole - sum(widths)), sum(lacks))
    for place, lack in enumerate(lacks):
        widths[place] += left * lack // (sum(lacks) or 1)


def _table(table: Data, piece: _Piece, run: Run) -> str:
    head = {"celler": [one["rubrik"] for one in table["kolumner"]], "huvud": True}
    rows = zip([head, *table["rader"]], [True, *_kept(table, piece)], strict=True)
    grid = "".join(f'<w:gridCol w:w="{width}"/>' for width in piece.widths)
    return (
        f"<w:tbl><w:tblPr>{run.look.style('Tabell', 'tblStyle')}"
        f'<w:tblW w:w="{sum(piece.widths)}" w:type="dxa"/><w:tblLayout w:type="fixed"/>'
        '<w:tblLook w:val="06A0" w:firstRow="1" w:lastRow="0" w:firstColumn="1" w:lastColumn="0" '
        f'w:noHBand="1" w:noVBand="1"/><w:tblCaption w:val={quoteattr(clean(table["namn"]))}/>'
        f"</w:tblPr><w:tblGrid>{grid}</w:tblGrid>"
        f"{''.join(_row(table, row, piece, run, keep=keep) for row, keep in rows)}</w:tbl>"
    )


def _kept(table: Data, piece: _Piece) -> list[bool]:
    """Say of each row whether it stays on the same page as what follows."""
    rows, letter = table["rader"], _LETTER[piece.style]
    columns = list(zip(piece.columns, piece.widths, strict=True))
    lines = sum(
        1 + max(letter * len(row["celler"][one]) // width for one, width in columns) for row in rows
    )
    figures = sum(one["tal"] for one in table["kolumner"]) * 2 >= len(table["kolumner"]) - 1
    short = lines <= (_STATEMENT if figures and "diagram" not in table else _SHORT)
    kept = [
        short
        or not _ENDS - 1 <= place < len(rows) - _ENDS
        or row.get("rubrikrad", False)
        or rows[place + 1].get("summa", False)
        for place, row in enumerate(rows[:-1])
    ]
    return [*kept, table.get("anmarkning_foljer", False)][: len(rows)]


# Reached is green and missed is red, beside the sign and the word; both read well on white.
_SIGNED = {
    f"{sign}\u00a0": f'<w:rPr><w:b/><w:color w:val="{colour}"/></w:rPr>'
    for sign, colour in (("✔", "1B6B34"), ("✘", "B3261E"))
}
_ROW_STYLES = {"huvud": "Tabellrubrik", "rubrikrad": "Tabellmellanrubrik", "summa": "Tabellsumma"}


def _row(table: Data, row: Data, piece: _Piece, run: Run, *, keep: bool) -> str:
    style = next((name for flag, name in _ROW_STYLES.items() if row.get(flag)), "Tabelltext")
    style += piece.style.removeprefix("Tabelltext")
    own, columns = "", list(zip(piece.columns, piece.widths, strict=True))
    if _spans(row):
        own, columns = f'<w:gridSpan w:val="{len(columns)}"/>', [(0, sum(piece.widths))]
    elif row.get("summa"):
        line = f'w:val="single" w:sz="6" w:space="0" w:color="{run.look.colour(style)}"'
        own = f"<w:tcBorders><w:top {line}/></w:tcBorders>"
    elif row.get("huvud"):
        own = '<w:vAlign w:val="bottom"/>'
    cells = ""
    for column, width in columns:
        text = _run(row["celler"][column], _SIGNED.get(row["celler"][column][:2], ""))
        if column == 1 and "not" in row:
            text = _link(row["not"], text)
        side = '<w:jc w:val="right"/>' if table["kolumner"][column]["tal"] else ""
        # Words keep clear of the figures before them, and a part stands inside its whole.
        if not side and (table["kolumner"][column - 1]["tal"] if column else row.get("indrag")):
            side = f'<w:ind w:left="{_LETTER[piece.style] * (1 if column else 2)}"/>'
        cells += (
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/>{own}</w:tcPr><w:p><w:pPr>'
            f"{run.look.style(style)}{'<w:keepNext/>' * keep}{side}</w:pPr>{text}</w:p></w:tc>"
        )
    repeated = "<w:tblHeader/>" if row.get("huvud") else ""
    return f"<w:tr><w:trPr><w:cantSplit/>{repeated}</w:trPr>{cells}</w:tr>"
