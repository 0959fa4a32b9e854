"""Export reports: template data for the Word template ``rapport``, and Excel workbooks."""

import io
import re
from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any

from xlsxwriter import Workbook
from xlsxwriter.worksheet import Worksheet

from app.association.organisation.domain import Letterhead, build_letterhead
from app.documents.word import parse_prose
from app.documents.word.charts import MAX_LABEL_CHARS
from app.funding.figures.domain.exhibits import (
    Caption,
    Cell,
    Chapter,
    Chart,
    Picture,
    Row,
    RowWeight,
    Table,
    Unit,
    WholeDocument,
)
from app.kernel.text.sensitive import mask_personal_numbers
from app.kernel.text.table_writer import new_workbook

Block = dict[str, Any]
_SIGNS = {"done": "✔\u00a0", "rejected": "✘\u00a0", "warning": "◆\u00a0"}
_NOTE = re.compile(r"Not\s(\w+)")
_PER_CENT = re.compile(r"(?<=\d)\s%")
_FLAGS = {
    RowWeight.PLAIN: {},
    RowWeight.HEADING: {"rubrikrad": True},
    RowWeight.SUM: {"summa": True},
}
_MAX_COLUMNS_WITH_BARS = 4  # of numbers; more leave no room for bars
_LISTED, _DEEPEST = 2, 4  # levels of headings: in the contents, and at all


def context(paper: WholeDocument, association: Letterhead, body: str) -> Block:
    """Build the RAPPORT template data for a document."""
    outline = _Outline()
    chapters = list(outline.blocks(paper.chapters, annexes=False))
    signing = [outline.heading("Underskrifter", 1, annexes=False)] if paper.signers else []
    annexes = list(outline.blocks(paper.annexes, annexes=True))
    outline.link_notes([*chapters, *annexes])
    cover = paper.cover
    above_signatures = "\n".join(filter(None, (paper.attestation, paper.signing)))
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": paper.kind,
        "organ": body,
        "datum": paper.day.isoformat(),
        "dnr": paper.case_number,
        "rubrik": paper.title,
        "underrubrik": paper.subtitle,
        "lage": paper.state,
        "framsida": not paper.is_brief,
        "omslag": [{"beskrivning": cover.alt_text, "bild": _picture(cover) | {"omslag": True}}]
        if cover
        else [],
        "omslagstext": cover.caption if cover else "",
        "medlemmar": " · ".join(name.replace(" ", "\u00a0") for name in paper.members),
        "innehall": [{"forteckning": "Innehåll", "poster": outline.entries}],
        "kapitel": (chapters[1:] if paper.is_brief else chapters) + signing,
        "underskrift": above_signatures if paper.signers else "",
        "underskrifter": [
            {"namn": one.name, "funktion": one.function, "undertecknat": one.signed}
            for one in paper.signers
        ],
        "bilagor": annexes,
    }


@dataclass(slots=True)
class _Outline:
    """Tracks heading numbers, as the delivered template counts them, and bookmarks."""

    entries: list[Block] = field(default_factory=list)
    notes: dict[str, int] = field(default_factory=dict)
    numbers: dict[bool, list[int]] = field(default_factory=lambda: {False: [], True: []})
    bookmarks: int = 0

    def blocks(self, chapters: Iterable[Chapter], *, annexes: bool) -> Iterator[Block]:
        for chapter in chapters:
            heading = self.heading(chapter.heading, chapter.level, annexes=annexes)
            yield heading | ({"ny_sida": True} if chapter.starts_page else {})
            level = len(self.numbers[annexes])
            found: list[Block] = []
            for part in chapter.parts:
                if isinstance(part, str):
                    found += self._text(part, level, annexes=annexes)
                elif isinstance(part, Caption):
                    found.append({"tabellrubrik": part.text, **self._place(part.text)})
                elif isinstance(part, Picture):
                    found.append({"stycke": part.alt_text, "bild": _picture(part)})
                    found += [{"anmarkning": part.caption}] if part.caption else []
                else:
                    found += self._exhibit(part, chapter.heading)
            if found[1:] and found[0].keys() == {"stycke"} and "uppstallning" in found[1]:
                found[0] = {"ingress": found[0]["stycke"]}
            yield from found

    def heading(self, text: str, level: int, *, annexes: bool) -> Block:
        """Number a heading and return its block, at most one level below the previous one."""
        numbers = self.numbers[annexes]
        level = min(level, len(numbers) + 1, _DEEPEST)
        numbers[level - 1 :] = [[*numbers, 0][level - 1] + 1]
        text = " ".join(text.split())
        place = self._place(text)
        if level <= _LISTED:
            number = ".".join(map(str, numbers))
            number = number if not annexes else f"Bilaga {number}:" if level == 1 else ""
            self.entries.append({"niva": level, "nummer": number, "rubrik": text, **place})
        return {f"rubrik{level}": text, **place}

    def _place(self, text: str) -> Block:
        self.bookmarks += 1
        if note := _NOTE.match(text):
            self.notes.setdefault(note[1], self.bookmarks)
        return {"bokmarke": self.bookmarks}

    def _text(self, text: str, level: int, *, annexes: bool) -> Iterator[Block]:
        blocks: list[Any] = parse_prose(text, marked=True)
        for block in blocks:
            inner = block.get("mellanrubrik")
            yield self.heading(inner, level + 1, annexes=annexes) if inner else block

    def _exhibit(self, part: Table | Chart, heading: str) -> Iterator[Block]:
        table = part.table if isinstance(part, Chart) else part
        laid_out = _chart(part) if isinstance(part, Chart) else _table(table)
        caption = " ".join(table.caption.split()) or heading
        laid_out |= {"namn": caption, "utan_rubrik": caption == heading}
        laid_out["anmarkning_foljer"] = bool(table.remark.strip())
        yield {"tabellrubrik": caption, "uppstallning": laid_out, **self._place(caption)}
        if table.remark:
            yield {"anmarkning": table.remark}

    def link_notes(self, blocks: Iterable[Block]) -> None:
        """Link each note number in a table to the heading "Not" with that number."""
        for table in filter(None, (block.get("uppstallning") for block in blocks)):
            for row in table["rader"] if table.get("kolumner", [])[1:2] == [_NOTE_COLUMN] else ():
                if (first := row["celler"][1].partition(",")[0]) in self.notes:
                    row["not"] = self.notes[first]


_NOTE_COLUMN = {"rubrik": "Not", "tal": False}


def _picture(picture: Picture) -> Block:
    return {
        "sha256": picture.sha256,
        "typ": picture.media_type,
        "bredd": picture.width,
        "hojd": picture.height,
        "bildtext_foljer": bool(picture.caption),
    }


def _table(table: Table) -> Block:
    noted = table.has_notes
    heads = zip(table.columns, (False, *table.numeric), strict=True)
    columns = [{"rubrik": head, "tal": numeric} for head, numeric in heads]

    def cells(row: Row) -> list[str]:
        said = [_SIGNS.get(cell.mark, "") + cell.text for cell in table.cells_of(row)]
        return [*map(_unbroken, (row.label, *[row.note] * noted, *said))]

    return {
        "kolumner": [columns[0], *[_NOTE_COLUMN] * noted, *columns[1:]],
        "rader": [{"celler": cells(row), **_flags(row)} for row in table.rows],
    }


def _unbroken(text: str) -> str:
    """Put a non-breaking space between a number and its percent sign."""
    return _PER_CENT.sub("\u00a0%", text)


def _flags(row: Row) -> dict[str, bool]:
    return _FLAGS[row.weight] | ({"indrag": True} if row.label.startswith("varav ") else {})


def _chart(chart: Chart) -> Block:
    """Build a chart block if it can show every number, otherwise a table with bars."""
    table = chart.table
    rows = [(row.label, chart.drawn(row)) for row in table.rows]
    cells = [cell for _, drawn in rows for cell in drawn]
    if not any(cell.value for cell in cells):
        return _table(table)
    shows_all = len(chart.series) == len(table.columns) - 1 and not table.has_notes
    if not shows_all or any(not drawn or len(label) > MAX_LABEL_CHARS for label, drawn in rows):
        return _table_with_bars(chart)
    numbers = "; ".join(
        f"{label}: {', '.join(cell.text for cell in drawn)}" for label, drawn in rows
    )
    description = chart.description or table.caption
    return {
        "diagram": {
            "beskrivning": f"{description} {', '.join(chart.names)}. {numbers}.",
            "procent": any(cell.unit is Unit.PER_CENT for cell in cells),
            "nyckel": len(chart.series) > 1,
            "etiketter": [label for label, _ in rows],
            "serier": [
                {
                    "rubrik": name,
                    "varden": [_value(drawn[place]) for _, drawn in rows],
                    "texter": [drawn[place].text for _, drawn in rows],
                }
                for place, name in enumerate(chart.names)
            ],
        }
    }


def _table_with_bars(chart: Chart) -> Block:
    """Return the table with a bar beside each number of the chart's first series."""
    laid_out = _table(chart.table)
    if sum(chart.table.numeric) > _MAX_COLUMNS_WITH_BARS:
        return laid_out
    position = chart.series[0] + 2 + chart.table.has_notes
    laid_out["kolumner"].insert(position, {"rubrik": "", "tal": True, "staplar": True})
    first_series = replace(chart, series=chart.series[:1])
    for row, spans in zip(laid_out["rader"], first_series.spans, strict=True):
        row["celler"].insert(position, "")
        if spans and spans[0][1]:
            row["stapel"] = list(spans[0])
    return laid_out


def _value(cell: Cell) -> float | None:
    if cell.value and cell.unit is Unit.PER_MILLE:
        return cell.value / 10
    if cell.value and cell.unit is Unit.ORE_AS_TKR:
        return cell.value / _PARTS[cell.unit]
    return round(cell.value / 100) if cell.value and cell.unit is Unit.ORE else cell.value


_FORMATS = {
    Unit.ORE: "#,##0",
    Unit.ORE_AS_TKR: "#,##0",
    Unit.COUNT: "#,##0",
    Unit.PER_CENT: "0\\ %",
    Unit.PER_MILLE: "0.0\\ %",
}
_PARTS = {
    Unit.ORE: 100,
    Unit.ORE_AS_TKR: 100_000,
    Unit.COUNT: 1,
    Unit.PER_CENT: 100,
    Unit.PER_MILLE: 1000,
}
_LOOKS: dict[RowWeight, dict[str, object]] = {
    RowWeight.PLAIN: {},
    RowWeight.HEADING: {"bold": True},
    RowWeight.SUM: {"bold": True, "top": 1},
}
_OF_HEADS: dict[str, object] = {"bold": True, "bottom": 1}
_NOT_IN_NAMES = re.compile(r"[\[\]:*?/\\'\x00-\x1f]")
_LONGEST_NAME, _WIDEST, _HEAD = 31, 60, 2  # letters, letters, the row of the heads


def workbook(title: str, tables: Iterable[Table], made_on: date) -> bytes:
    """Build an Excel file, a sheet per table; the same input gives the same bytes."""
    out = io.BytesIO()
    book = new_workbook(out, title, made_on)
    taken: set[str] = set()
    for table in tables:
        name = _sheet_name(mask_personal_numbers(table.caption), taken)
        taken.add(name.lower())
        _fill(book, book.add_worksheet(name), table)
    book.close()
    return out.getvalue()


def _sheet_name(caption: str, taken: Container[str]) -> str:
    name = words = _NOT_IN_NAMES.sub(" ", caption)[:_LONGEST_NAME].strip() or "Tabell"
    number = 1
    while name.lower() in taken:
        number += 1
        name = f"{words[: _LONGEST_NAME - 5]} {number}"
    return name


def _fill(book: Workbook, sheet: Worksheet, table: Table) -> None:
    noted = ["Not"] if table.has_notes else []
    heads = [table.columns[0], *noted, *table.columns[1:]]
    right = [False] * (1 + len(noted)) + list(table.numeric)
    lines = [([Cell(head) for head in heads], _OF_HEADS), *_lines(table)]
    sheet.write_string(0, 0, mask_personal_numbers(table.caption), book.add_format({"bold": True}))
    for row, (cells, look) in enumerate(lines, start=_HEAD):
        for column, cell in enumerate(cells):
            own = {**look, "align": "right" if right[column] else "left", "valign": "top"}
            if cell.value is None or not right[column]:
                text = mask_personal_numbers(cell.text)
                sheet.write_string(row, column, text, book.add_format({**own, "text_wrap": True}))
            else:
                shown = book.add_format({**own, "num_format": _FORMATS[cell.unit]})
                sheet.write_number(row, column, cell.value / _PARTS[cell.unit], shown)
    for column in range(len(heads)):
        longest = max(len(cells[column].text) for cells, _ in lines)
        sheet.set_column(column, column, min(longest, _WIDEST) + 4)
    if table.remark:
        sheet.write_string(_HEAD + len(lines) + 1, 0, mask_personal_numbers(table.remark))
    sheet.freeze_panes(_HEAD + 1, 1)
    sheet.set_paper(9)  # A4
    sheet.fit_to_pages(1, 0)
    sheet.repeat_rows(_HEAD)


def _lines(table: Table) -> list[tuple[list[Cell], dict[str, object]]]:
    noted = table.has_notes
    return [
        (
            [Cell(row.label), *([Cell(row.note)] if noted else []), *table.cells_of(row)],
            _LOOKS[row.weight],
        )
        for row in table.rows
    ]
