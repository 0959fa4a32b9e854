"""Parse a register with a heading per case and its records listed below. Pure."""

import re
from collections.abc import Iterator

from app.imports.existing_data.domain import flow, times
from app.imports.existing_data.domain.headers import Synonyms, TableHeader, find_header
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.source import Source, SourceParagraph, SourceTable, build_table, comparison_key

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


def convert_outline_to_table(source: Source, columns: Synonyms, mapper: Mapper) -> TableHeader | None:
    """Convert a register in outline form to a table with a row per case and record."""
    labels = {comparison_key(word): name for name in _CASE_COLUMNS for word in columns[name]}
    rows: list[OutlineRow] = []
    case: OutlineRow = {}
    used: list[str] = []
    for part in _list_lines_and_rows(source, columns):
        if isinstance(part, dict):
            rows += [part] if case else []
            used += [" ".join(part.values())] if case else []
            continue
        label = _LABELLED.fullmatch(part)
        name = labels.get(comparison_key(label[1]), "") if label else ""
        if case_match := _CASE.fullmatch(part):
            case = {"number": case_match["number"]} | _parse_heading(case_match["heading"] or "")
            rows.append(case)
        elif label and name:
            case[name] = label[2]
        elif closed := _CLOSED.match(part):
            case["closed_on"] = closed[1]
        elif case and (record := _parse_record_line(part)):
            rows.append(record)
        elif case and not case.get("heading") and "\t" not in part:
            case |= _parse_heading(part)
        else:
            continue
        used.append(part)
    if all("number" in row for row in rows):
        return None
    for text in used:
        mapper.use_text(text)
    return _build_table(rows)


def parse_records_in_cell(cell: str) -> TableHeader | None:
    """Return the records of a cell whose lines each begin with a day."""
    lines = re.split(r"\n(?=\W*\d)|(?<=\)) (?=\d{4}-)", cell)
    rows = [_parse_record_line(line.replace("\n", " ")) for line in lines]
    return _build_table(list(filter(None, rows))) if all(rows) else None


def _build_table(rows: list[OutlineRow]) -> TableHeader:
    names = list(dict.fromkeys(["number", "heading", "content", *(n for r in rows for n in r)]))
    table = build_table([row.get(name, "") for name in names] for row in [{}, *rows])
    return TableHeader(table, table.lines[0], {name: n for n, name in enumerate(names)}, (), table.lines)


def _list_lines_and_rows(source: Source, columns: Synonyms) -> Iterator[str | OutlineRow]:
    """Yield lines of text, and the rows of tables that name their columns."""
    reflowed = flow.reflow_paragraphs(source, lambda _, text: text[0].isdigit() or text[0].isupper())
    header = source.separated and find_header(source.separated, columns, min_columns=3)
    for block in [header.table] if header else reflowed.blocks:
        if isinstance(block, SourceParagraph):
            yield from block.text.split("\n")
        else:
            yield from _flatten_table(block, find_header(block, columns, min_columns=3))


def _flatten_table(table: SourceTable, head: TableHeader | None) -> Iterator[str | OutlineRow]:
    for line in table.lines:
        if head and line.filled == head.line.filled:
            continue
        texts_by_column = {name: head.text(line, name) for name in head.columns} if head else {}
        if len(line.filled) > 1 and texts_by_column and not _CASE.fullmatch(line.filled[0]):
            texts_by_column.setdefault("content", texts_by_column.pop("heading", "") or texts_by_column.pop("both", ""))
            texts_by_column.setdefault("party", texts_by_column.pop("counterpart", ""))
            yield {name: text for name, text in texts_by_column.items() if name not in {"serial", "number"}} | {
                "read": " ".join([*head.line.filled, *(head.text(line, n) for n in head.columns)]) if head else ""
            }
        elif len(line.cells) % 2 == 0 and line.cells[2:] and line.at(0).text[:1].isalpha():
            texts = [cell.text for cell in line.cells]  # labels and values, two and two
            yield from map("\t".join, zip(texts[::2], texts[1::2], strict=True))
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
