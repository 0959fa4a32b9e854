"""Export reports: template data for the Word template ``rapport``, and Excel workbooks."""

import io
import re
from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any

from xlsxwriter import Workbook
from xlsxwriter.worksheet import Worksheet

from app.association.organisation.domain.letterhead import Letterhead, build_letterhead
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
from app.funding.figures.domain.sums import map_sums_across, map_sums_down
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.kernel.text.spreadsheets import sheet_sums
from app.kernel.text.spreadsheets.table_writer import new_workbook, write_number

Block = dict[str, Any]
_SIGNS = {"done": "✔\u00a0", "rejected": "✘\u00a0", "warning": "◆\u00a0"}
_NOTE = re.compile(r"Not\s(\w+)")
_PER_CENT = re.compile(r"(?<=\d)\s%")
_FLAGS = {RowWeight.PLAIN: {}, RowWeight.HEADING: {"rubrikrad": True}, RowWeight.SUM: {"summa": True}}
_MAX_COLUMNS_WITH_BARS = 4  # of numbers; more leave no room for bars
_MAX_CONTENTS_LEVEL, _MAX_HEADING_LEVEL = 2, 4  # levels of headings: in the contents, and at all


def build_report_context(document: WholeDocument, association: Letterhead, body: str) -> Block:
    """Build the RAPPORT template data for a document."""
    outline = _Outline()
    chapters = list(outline.iter_blocks(document.chapters, annexes=False))
    signing = [outline.heading("Underskrifter", 1, annexes=False)] if document.signers else []
    annexes = list(outline.iter_blocks(document.annexes, annexes=True))
    outline.link_notes([*chapters, *annexes])
    cover = document.cover
    above_signatures = "\n".join(filter(None, (document.attestation, document.signing)))
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": document.kind,
        "organ": body,
        "datum": document.day.isoformat(),
        "dnr": document.case_number,
        "rubrik": document.title,
        "underrubrik": document.subtitle,
        "lage": document.state,
        "framsida": not document.is_brief,
        "omslag": [{"beskrivning": cover.alt_text, "bild": _build_picture_block(cover) | {"omslag": True}}]
        if cover
        else [],
        "omslagstext": cover.caption if cover else "",
        "medlemmar": " · ".join(name.replace(" ", "\u00a0") for name in document.members),
        "innehall": [{"forteckning": "Innehåll", "poster": outline.entries}],
        "kapitel": (chapters[1:] if document.is_brief else chapters) + signing,
        "underskrift": above_signatures if document.signers else "",
        "underskrifter": [
            {"namn": signer.name, "funktion": signer.function, "undertecknat": signer.signed}
            for signer in document.signers
        ],
        "bilagor": annexes,
    }


def list_contents(data: Block) -> list[Block]:
    """List the entries of a report's table of contents."""
    return list(data["innehall"][0]["poster"])


def with_entry_values(data: Block, key: str, values: Sequence[object]) -> Block:
    """Give each entry in the contents its value; none of them, unless there is exactly one for each."""
    entries = list_contents(data)
    if len(values) != len(entries):
        return data
    entries = [entry | {key: value} for entry, value in zip(entries, values, strict=True)]
    return data | {"innehall": [data["innehall"][0] | {"poster": entries}]}


@dataclass(slots=True)
class _Outline:
    """Tracks heading numbers, as the delivered template counts them, and bookmarks."""

    entries: list[Block] = field(default_factory=list)
    notes: dict[str, int] = field(default_factory=dict)
    numbers: dict[bool, list[int]] = field(default_factory=lambda: {False: [], True: []})
    bookmarks: int = 0

    def iter_blocks(self, chapters: Iterable[Chapter], *, annexes: bool) -> Iterator[Block]:
        """Yield the chapters' template blocks, numbering headings and adding bookmarks."""
        for chapter in chapters:
            heading = self.heading(chapter.heading, chapter.level, annexes=annexes)
            yield heading | ({"ny_sida": True} if chapter.starts_page else {})
            level = len(self.numbers[annexes])
            chapter_blocks: list[Block] = []
            for part in chapter.parts:
                if isinstance(part, str):
                    chapter_blocks += self._iter_text_blocks(part, level, annexes=annexes)
                elif isinstance(part, Caption):
                    chapter_blocks.append({"tabellrubrik": part.text, **self._add_bookmark(part.text)})
                elif isinstance(part, Picture):
                    chapter_blocks.append({"stycke": part.alt_text, "bild": _build_picture_block(part)})
                    chapter_blocks += [{"anmarkning": part.caption}] if part.caption else []
                else:
                    chapter_blocks += self._iter_exhibit_blocks(part, chapter.heading)
            if chapter_blocks[1:] and chapter_blocks[0].keys() == {"stycke"} and "uppstallning" in chapter_blocks[1]:
                chapter_blocks[0] = {"ingress": chapter_blocks[0]["stycke"]}
            yield from chapter_blocks

    def heading(self, text: str, level: int, *, annexes: bool) -> Block:
        """Number a heading and return its block, at most one level below the previous one."""
        numbers = self.numbers[annexes]
        level = min(level, len(numbers) + 1, _MAX_HEADING_LEVEL)
        numbers[level - 1 :] = [[*numbers, 0][level - 1] + 1]
        text = " ".join(text.split())
        bookmark = self._add_bookmark(text)
        if level <= _MAX_CONTENTS_LEVEL:
            number = ".".join(map(str, numbers))
            number = number if not annexes else f"Bilaga {number}:" if level == 1 else ""
            self.entries.append({"niva": level, "nummer": number, "rubrik": text, **bookmark})
        return {f"rubrik{level}": text, **bookmark}

    def _add_bookmark(self, text: str) -> Block:
        """Return the next bookmark, and remember it if the text is a note's heading."""
        self.bookmarks += 1
        if note := _NOTE.match(text):
            self.notes.setdefault(note[1], self.bookmarks)
        return {"bokmarke": self.bookmarks}

    def _iter_text_blocks(self, text: str, level: int, *, annexes: bool) -> Iterator[Block]:
        blocks: list[Any] = parse_prose(text, marked=True)
        for block in blocks:
            subheading = block.get("mellanrubrik")
            yield self.heading(subheading, level + 1, annexes=annexes) if subheading else block

    def _iter_exhibit_blocks(self, part: Table | Chart, heading: str) -> Iterator[Block]:
        table = part.table if isinstance(part, Chart) else part
        layout = _build_chart_block(part) if isinstance(part, Chart) else _build_table_block(table)
        caption = " ".join(table.caption.split()) or heading
        layout |= {"namn": caption, "utan_rubrik": caption == heading}
        remark = table.remark
        if isinstance(part, Chart) and part.is_gauge and any("stapel" in row for row in layout["rader"]):
            remark = f"{_describe_gauges(part)} {remark}".strip()
        layout["anmarkning_foljer"] = bool(remark.strip())
        yield {"tabellrubrik": caption, "uppstallning": layout, **self._add_bookmark(caption)}
        if remark:
            yield {"anmarkning": remark}

    def link_notes(self, blocks: Iterable[Block]) -> None:
        """Link each note number in a table to the heading "Not" with that number."""
        for table in filter(None, (block.get("uppstallning") for block in blocks)):
            for row in table["rader"] if table.get("kolumner", [])[1:2] == [_NOTE_COLUMN] else ():
                if (note_number := row["celler"][1].partition(",")[0]) in self.notes:
                    row["not"] = self.notes[note_number]


_NOTE_COLUMN = {"rubrik": "Not", "tal": False}


def _build_picture_block(picture: Picture) -> Block:
    return {
        "sha256": picture.sha256,
        "typ": picture.media_type,
        "bredd": picture.width,
        "hojd": picture.height,
        "bildtext_foljer": bool(picture.caption),
    }


def _build_table_block(table: Table) -> Block:
    has_notes = table.has_notes
    headings = zip(table.columns, (False, *table.numeric), strict=True)
    columns = [{"rubrik": heading, "tal": numeric} for heading, numeric in headings]

    def format_cells(row: Row) -> list[str]:
        texts = [_SIGNS.get(cell.mark, "") + cell.text for cell in table.get_padded_cells(row)]
        return [*map(_bind_percent_sign, (row.label, *[row.note] * has_notes, *texts))]

    return {
        "kolumner": [columns[0], *[_NOTE_COLUMN] * has_notes, *columns[1:]],
        "rader": [{"celler": format_cells(row), **_get_row_flags(row)} for row in table.rows],
    }


def _bind_percent_sign(text: str) -> str:
    """Put a non-breaking space between a number and its percent sign."""
    return _PER_CENT.sub("\u00a0%", text)


def _get_row_flags(row: Row) -> dict[str, bool]:
    return _FLAGS[row.weight] | ({"indrag": True} if row.label.startswith("varav ") else {})


def _build_chart_block(chart: Chart) -> Block:
    """Build a chart; a table with bars if it cannot show all, a plain one if all is zero."""
    table = chart.table
    rows = [(row.label, chart.get_series_cells(row)) for row in table.rows]
    cells = [cell for _, drawn in rows for cell in drawn]
    if not any(cell.value for cell in cells):
        return _build_table_block(table)
    shows_all = len(chart.series) == len(table.columns) - 1 and not table.has_notes
    if chart.is_gauge or not shows_all or any(not drawn or len(label) > MAX_LABEL_CHARS for label, drawn in rows):
        return _build_table_with_bars(chart)
    numbers = "; ".join(f"{label}: {', '.join(cell.text for cell in drawn)}" for label, drawn in rows)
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
                    "varden": [_get_chart_value(drawn[series_index]) for _, drawn in rows],
                    "texter": [drawn[series_index].text for _, drawn in rows],
                }
                for series_index, name in enumerate(chart.names)
            ],
        }
    }


def _build_table_with_bars(chart: Chart) -> Block:
    """Return the table with a bar beside each number of the chart's first series, or a gauge after the labels."""
    layout = _build_table_block(chart.table)
    if sum(chart.table.numeric) > _MAX_COLUMNS_WITH_BARS:
        return layout
    if chart.is_gauge:
        layout["kolumner"].insert(1, {"rubrik": "", "tal": True, "staplar": True})
        for row, gauge in zip(layout["rader"], chart.gauges, strict=True):
            row["celler"].insert(1, "")
            if gauge and any(gauge):
                row["stapel"] = [0, gauge.filled, gauge.outline, gauge.mark or 0]
        return layout
    position = chart.series[0] + 2 + chart.table.has_notes
    layout["kolumner"].insert(position, {"rubrik": "", "tal": True, "staplar": True})
    first_series = replace(chart, series=chart.series[:1])
    for row, spans in zip(layout["rader"], first_series.spans, strict=True):
        row["celler"].insert(position, "")
        if spans and spans[0][1]:
            row["stapel"] = list(spans[0])
    return layout


def _describe_gauges(chart: Chart) -> str:
    names = [*chart.names, *([] if chart.mark is None else [chart.table.columns[chart.mark + 1]])]
    shapes = ("Mörk stapel", "Ofylld stapel", "Tunn linje")
    return " ".join(f"{shape}: {name.lower()}." for shape, name in zip(shapes, names, strict=False))


def _get_chart_value(cell: Cell) -> float | None:
    """Convert a cell's value to the plotted unit: per cent, tkr or whole kronor."""
    if cell.value and cell.unit is Unit.PER_MILLE:
        return cell.value / 10
    if cell.value and cell.unit is Unit.ORE_AS_TKR:
        return cell.value / _UNIT_DIVISORS[cell.unit]
    return round(cell.value / 100) if cell.value and cell.unit is Unit.ORE else cell.value


_FORMATS = {
    Unit.ORE: "#,##0",
    Unit.ORE_AS_TKR: "#,##0",
    Unit.COUNT: "#,##0",
    Unit.PER_CENT: "0\\ %",
    Unit.PER_MILLE: "0.0\\ %",
}
_UNIT_DIVISORS = {Unit.ORE: 100, Unit.ORE_AS_TKR: 100_000, Unit.COUNT: 1, Unit.PER_CENT: 100, Unit.PER_MILLE: 1000}
_ROW_STYLES: dict[RowWeight, dict[str, object]] = {
    RowWeight.PLAIN: {},
    RowWeight.HEADING: {"bold": True},
    RowWeight.SUM: {"bold": True, "top": 1},
}
_HEADER_STYLE: dict[str, object] = {"bold": True, "bottom": 1}
_INVALID_SHEET_NAME_CHARS = re.compile(r"[\[\]:*?/\\'\x00-\x1f]")
_LONGEST_NAME, _WIDEST, _HEAD = 31, 60, 2  # letters, letters, the row of the heads


def build_workbook(title: str, tables: Iterable[Table], made_on: date) -> bytes:
    """Build an Excel file, a sheet per table; the same input gives the same bytes."""
    buffer = io.BytesIO()
    book = new_workbook(buffer, title, made_on)
    used_names: set[str] = set()
    for table in tables:
        name = _build_sheet_name(mask_personal_numbers(table.caption), used_names)
        used_names.add(name.lower())
        _fill_sheet(book, book.add_worksheet(name), table)
    book.close()
    return buffer.getvalue()


def _build_sheet_name(caption: str, used_names: Container[str]) -> str:
    """Turn a caption into a valid sheet name, numbered if it is already in use."""
    name = base_name = _INVALID_SHEET_NAME_CHARS.sub(" ", caption)[:_LONGEST_NAME].strip() or "Tabell"
    number = 1
    while name.lower() in used_names:
        number += 1
        name = f"{base_name[: _LONGEST_NAME - 5]} {number}"
    return name


def _fill_sheet(book: Workbook, sheet: Worksheet, table: Table) -> None:
    """Write a table to a sheet with personnummer masked, and set up its printing."""
    note_heading = ["Not"] if table.has_notes else []
    headings = [table.columns[0], *note_heading, *table.columns[1:]]
    is_right_aligned = [False] * (1 + len(note_heading)) + list(table.numeric)
    lines = [([Cell(heading) for heading in headings], _HEADER_STYLE), *_list_sheet_rows(table)]
    formulas = _map_formulas(table, first_row=_HEAD + 1, first_column=1 + len(note_heading))
    sheet.write_string(0, 0, mask_personal_numbers(table.caption), book.add_format({"bold": True}))
    for row, (cells, row_style) in enumerate(lines, start=_HEAD):
        for column, cell in enumerate(cells):
            cell_style = {**row_style, "align": "right" if is_right_aligned[column] else "left", "valign": "top"}
            if cell.value is None or not is_right_aligned[column]:
                text = mask_personal_numbers(cell.text)
                sheet.write_string(row, column, text, book.add_format({**cell_style, "text_wrap": True}))
            else:
                number_format = book.add_format({**cell_style, "num_format": _FORMATS[cell.unit]})
                number = cell.value / _UNIT_DIVISORS[cell.unit]
                write_number(sheet, (row, column), number, number_format, formulas.get((row, column), ""))
    for column in range(len(headings)):
        longest = max(len(cells[column].text) for cells, _ in lines)
        sheet.set_column(column, column, min(longest, _WIDEST) + 4)
    if table.remark:
        sheet.write_string(_HEAD + len(lines) + 1, 0, mask_personal_numbers(table.remark))
    sheet.freeze_panes(_HEAD + 1, 1)
    sheet.set_paper(9)  # A4
    sheet.fit_to_pages(1, 0)
    sheet.repeat_rows(_HEAD)


def _map_formulas(table: Table, *, first_row: int, first_column: int) -> dict[tuple[int, int], str]:
    """Map the place in the sheet of each sum to its formula, given the place of the table's first figure."""
    formulas = {}
    for (row, column), columns in map_sums_across(table).items():
        sheet_columns = range(first_column + columns.start, first_column + columns.stop)
        formulas[first_row + row, first_column + column] = sheet_sums.sum_columns(first_row + row, sheet_columns)
    for (row, column), terms in map_sums_down(table).items():
        signs_by_row = {first_row + index: sign for index, sign in terms.items()}
        formulas[first_row + row, first_column + column] = sheet_sums.sum_rows(signs_by_row, first_column + column)
    return formulas


def _list_sheet_rows(table: Table) -> list[tuple[list[Cell], dict[str, object]]]:
    has_notes = table.has_notes
    return [
        (
            [Cell(row.label), *([Cell(row.note)] if has_notes else []), *table.get_padded_cells(row)],
            _ROW_STYLES[row.weight],
        )
        for row in table.rows
    ]
