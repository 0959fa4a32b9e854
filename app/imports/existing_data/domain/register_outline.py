"""Parse a register with a heading per case and its records listed below. Pure."""

import re
from collections.abc import Iterator

from app.imports.existing_data.domain import flow, times
from app.imports.existing_data.domain.headers import Synonyms, TableHeader, find_header
from app.imports.existing_data.domain.origins import Layout, Passage, from_cells, from_passage, get_origins, trace
from app.imports.existing_data.domain.source import (
    Source,
    SourceCell,
    SourceParagraph,
    SourceTable,
    build_table,
    comparison_key,
)

OutlineRow = dict[str, str]
"""What is said of a case or a record, by the names of a register's columns."""

_CASE = re.compile(
    r"(?:(?i:dnr|diarien(?:umme)?r|ärende)[.:]?\s*)?"
    r"(?P<number>(?:[A-ZÅÄÖ]{1,6} ?)?(?:20\d\d[-/:.]\d{1,4}|\d{1,4}/(?:20)?[12]\d))"
    r"(?:[\s,:–-]*\s(?P<heading>\D.*))?",
    re.DOTALL,
)
_SECRET = re.compile(r"[\s,–-]*[(\[](sekretess|[^()]*OSL[^()]*)[)\]]$", re.IGNORECASE)
_CLOSED = re.compile(r"(?i)[\s,.(–-]*\b(?:(?:ärendet )?avsluta(?:t|d|des)|ad acta):? (?:den )?(\d[^)]*?)[).]*$")
_LABELLED = re.compile(r"([^:\t\d]{2,25})[:\t]\s*(.+)", re.DOTALL)
_BEFORE = re.compile(r"(?:[•*-]|\d\d?[.)\t])?\s*")
_DIRECTION_FIRST_PATTERN = re.compile(
    r"(?P<way>in|ut|[iu](?=\t)|ink\w*|utg\w*|uppr\w*|skicka\w+|exp\w*|från|till)\b\.?[\s,]*"
    r"(?:(?:från|till) )?(?:(?P<party>[^:\t]*?)(?::|\t| [-–] ))?\s*(?P<content>.+)",
    re.IGNORECASE,
)
_DIRECTION_LAST_PATTERN = re.compile(
    r"(?P<content>.+?)[\s,]+\(?(?P<way>ink\w*|in|utg\w*|ut|uppr\w*|skicka\w+)"
    r"(?:,? (?:från|till) (?P<party>[^)]+)|(?=\)?$))\)?",
    re.IGNORECASE,
)
_DIRECTIONS_BY_PREPOSITION = {"från": "in", "till": "ut"}
_CASE_COLUMNS = {"number", "heading", "counterpart", "closed_on", "opened_on", "state", "secrecy"}


def convert_outline_to_table(source: Source, columns: Synonyms, layout: Layout) -> TableHeader | None:
    """Convert a register in outline form to a table with a row per case and record."""
    labels = {comparison_key(word): name for name in _CASE_COLUMNS for word in columns[name]}
    rows: list[OutlineRow] = []
    case: OutlineRow = {}
    label_cells: list[SourceCell] = []
    for part in _list_lines_and_rows(source, columns, label_cells):
        if isinstance(part, dict):
            rows += [part] if case else []
            continue
        label = _LABELLED.fullmatch(part)
        name = labels.get(comparison_key(label[1]), "") if label else ""
        if case_match := _CASE.fullmatch(part):
            case = _trace_row({"number": case_match["number"]} | _parse_heading(case_match["heading"] or ""), part)
            rows.append(case)
        elif label and name:
            case |= _trace_row({name: label[2]}, part)
        elif closed := _CLOSED.match(part):
            case |= _trace_row({"closed_on": closed[1]}, part)
        elif case and (record := _parse_record_line(part)):
            rows.append(_trace_row(record, part))
        elif case and not case.get("heading") and "\t" not in part:
            case |= _trace_row(_parse_heading(part), part)
        else:
            continue
        label_cells += [origin.cell for origin in get_origins(part)[:1]]
    if all("number" in row for row in rows):
        return None
    layout.skip_cells(label_cells)
    return _build_table(rows)


def _trace_row(row: OutlineRow, part: str) -> OutlineRow:
    """Trace values to their line of text, or to the cell beside their label."""
    origins = get_origins(part)[-1:] or from_passage(part)
    return {name: trace(text, origins) for name, text in row.items()}


def parse_records_in_cell(cell: str) -> TableHeader | None:
    """Return the records of a cell whose lines each begin with a day."""
    lines = re.split(r"\n(?=\W*\d)|(?<=\)) (?=\d{4}-)", cell)
    rows = [_parse_record_line(line.replace("\n", " ")) for line in lines]
    return _build_table(list(filter(None, rows))) if all(rows) else None


def _build_table(rows: list[OutlineRow]) -> TableHeader:
    names = list(dict.fromkeys(["number", "heading", "content", *(n for r in rows for n in r)]))
    table = build_table([_build_cell(row.get(name, "")) for name in names] for row in [{}, *rows])
    return TableHeader(table, table.lines[0], {name: n for n, name in enumerate(names)}, (), table.lines)


def _build_cell(text: str) -> SourceCell:
    """Make a cell that is accounted for as the cell, or the piece of a line, that the text came from."""
    for origin in get_origins(text):
        place = origin.cell.origin
        return SourceCell(text, origin=Passage(place.text, text) if isinstance(place, Passage) else place)
    return SourceCell(text)


def _list_lines_and_rows(
    source: Source, columns: Synonyms, label_cells: list[SourceCell]
) -> Iterator[str | OutlineRow]:
    """Yield lines of text, and the rows of tables that name their columns; add their labels to a list."""
    reflowed = flow.reflow_paragraphs(source, lambda _, text: text[0].isdigit() or text[0].isupper())
    header = source.separated and find_header(source.separated, columns, min_columns=3)
    for block in [header.table] if header else reflowed.blocks:
        if isinstance(block, SourceParagraph):
            yield from block.text.split("\n")
        else:
            yield from _flatten_table(block, find_header(block, columns, min_columns=3), label_cells)


def _flatten_table(
    table: SourceTable, head: TableHeader | None, label_cells: list[SourceCell]
) -> Iterator[str | OutlineRow]:
    for line in table.lines:
        if head and line.filled == head.line.filled:
            label_cells += line.cells
            continue
        cells = {name: head.cell(line, name) for name in head.columns} if head else {}
        texts_by_column = {name: trace(cell.text, from_cells(cell)) for name, cell in cells.items()}
        if len(line.filled) > 1 and texts_by_column and not _CASE.fullmatch(line.filled[0]):
            texts_by_column.setdefault("content", texts_by_column.pop("heading", "") or texts_by_column.pop("both", ""))
            texts_by_column.setdefault("party", texts_by_column.pop("counterpart", ""))
            label_cells += [cells[name] for name in cells.keys() & {"serial", "number"}]  # of the record
            yield {name: text for name, text in texts_by_column.items() if name not in {"serial", "number"}}
        elif len(line.cells) % 2 == 0 and line.cells[2:] and line.at(0).text[:1].isalpha():
            for label, value in zip(line.cells[::2], line.cells[1::2], strict=True):  # two and two
                yield trace(f"{label.text}\t{value.text}", from_cells(label, value))
        else:
            yield "\t".join(line.filled)


def _parse_heading(text: str) -> OutlineRow:
    closed = _CLOSED.search(text)
    return {"heading": text[: closed.start()], "closed_on": closed[1]} if closed else {"heading": text}


def split_secrecy_mark(heading: str) -> tuple[str, str]:
    """Split "Klagomål (sekretess)" into the heading and the secrecy mark."""
    match = _SECRET.search(heading)
    return (heading[: match.start()], match[1]) if match else (heading, "")


def _parse_record_line(line: str) -> OutlineRow | None:
    """Parse a line that starts with a date into a record's fields; None otherwise."""
    text = _BEFORE.sub("", line, 1)
    day = times.DAY.match(times.normalize_text(text))
    if day is None:
        return None
    rest = text[day.end() :].strip(" \t,:–-.")
    match = _DIRECTION_FIRST_PATTERN.fullmatch(rest) or _DIRECTION_LAST_PATTERN.fullmatch(rest)
    if match is None:
        return {"dated": day["day"], "content": rest}
    direction = _DIRECTIONS_BY_PREPOSITION.get(match["way"].lower(), match["way"])
    details = {"party": match["party"] or "", "content": match["content"]}
    return {"dated": day["day"], "direction": direction} | details
