"""Parse an office's own case register into cases with their records. Pure."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date
from itertools import pairwise
from typing import Any

from app.association.organisation.domain.number_patterns import format_pattern_for_display
from app.association.register.domain.case_numbers import ForeignNumber, format_case_number, parse_foreign_number
from app.imports.existing_data.domain import register_outline, times
from app.imports.existing_data.domain.case_numbers import is_excel_month_serial, parse_case_number
from app.imports.existing_data.domain.headers import TableHeader, build_synonyms, find_header, split_stacked_tables
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.origins import NOT_IN_FILE, Origin, Origins, from_cells, get_origins, trace
from app.imports.existing_data.domain.rows import Context, Field, Group, ImportRow, Type, list_included_rows
from app.imports.existing_data.domain.source import SECRECY, Source, SourceCell, SourceLine, SourceTable, comparison_key
from app.kernel.core.clock import today
from app.kernel.text import parsing
from app.kernel.text.cleaning import clean_line

SENTENCES = {
    "moving_in.case_taken": (
        "Numret {number} är redan ett annat ärende här: {heading}. Ändra numret, eller ta inte med ärendet."
    ),
    "moving_in.case_undated": "Fyll i när ärendet öppnades. Det har ingen handling med datum.",
}
_NAMES = {
    "number": "Diarienummer, Vårt dnr, Diarienr, Dnr, Ärendenummer, Ärendenr, Ärende-id, Diarie",
    "year": "År, Diarieår, Årtal",
    "record_number": "Handlingsnummer, Handling nr, Handlingsnr, Aktbilaga, Doknr, Dokumentnummer",
    "serial": "Löpnummer, Löpnr, Nr, Nummer",
    "both": "Ärende och handling, Ärende/handling, Ärendemening/handling, Rubrik/innehåll",
    "heading": (
        "Ärendemening, Ärenderubrik, Ärende, Ärendenamn, Ärendetitel, Ärendets rubrik, "
        "Ärendebeskrivning, Rubrik, Ämne, Titel"
    ),
    "content": (
        "Innehåll, Handling, Handlingsrubrik, Handlingstitel, Handlingsnamn, Dokument, "
        "Dokumenttitel, Dokumentnamn, Dokumentrubrik, Handlingsbeskrivning, Handlingens rubrik, "
        "Handlingar, Beskrivning, Avser, Gäller, Händelse, Titel, Rubrik"
    ),
    "direction": (
        "Riktning, I/U, In/Ut, Ink/Utg, I/U/Uppr, In/Ut/Uppr, In/Ut/Intern, Typ, "
        "Slag, Handlingstyp, Kategori, "
        "Dokumentkategori"
    ),
    "closed_on": (
        "Avslutat den, Avslutat, Avslutad, Avslutsdatum, Avslut, Avslutat datum, "
        "Datum avslutat, Ad acta, "
        "Stängt, Avsl, Avslutningsdatum, Ärendet avslutat, Ärende avslutat, A/a, Klart, Avslut*"
    ),
    "state": "Status, Ärendestatus, Läge",
    "opened_on": "Öppnat, Öppnad, Startdatum, Påbörjat",
    "in": "Inkom den, Inkom, Ankom, Inkommen, Inkommet, Inkommande, Ankomstdatum, Ink, In",
    "out": ("Skickad den, Utgående, Utgick, Utgått, Avsänt, Skickat, Skickad, Expedierat, Expedierad, Utg, Ut"),
    "made": "Upprättad den, Upprättad, Upprättat, Uppr",
    "dated": (
        "Datum, Handlingsdatum, Dokumentdatum, Dat, Registrerad, Registreringsdatum, Regdatum, "
        "Dag, Inkom/upprättad, Inkommen/upprättad, Ink/uppr"
    ),
    "party": (
        "Från eller till, Från/Till, Till/Från, Avs/mott, Avsändare/mottagare, "
        "Avsändare eller mottagare, "
        "Avs/mottagare, Avsändare/mott, Mottagare/avsändare, Korrespondent, Extern part"
    ),
    "sender": "Avsändare, Från, Avs",
    "receiver": "Mottagare, Till, Mott",
    "counterpart": "Motpart, Part, Sökande",
    "secrecy": (
        "Sekretess, Sekr, OSL, Sekretessmarkering, Lagrum, Hemlig, Konfidentiell, Skydd, "
        "Skyddskod, Åtkomstkod, Sekretessbelagd, Sekretess*"
    ),
    "public": "Offentlig, Offentligt",
}
_COLUMNS = build_synonyms(**_NAMES)
_DIRECTIONS = {"in": "Inkommen", "out": "Utgående", "made": "Upprättad"}
_STATES = {"open": "Öppet", "closed": "Avslutat"}
_SECRECY = {"secret": "Sekretess", "public": "Offentligt"}
_DIRECTION_PATTERNS = (
    ("made", re.compile(r"upp.*|up|int.*|egen|ö")),
    ("in", re.compile(r"i|(?:dokument)?in|[ia]nk.*|mottag.*")),
    ("out", re.compile(r"u|(?:dokument)?ut|utg.*|exp.*|skicka.*|sän[td].*")),
)
_NO = {"", "nej", "n", "0", "falskt", "false", "offentlig", "ingen", "hävd", "na"}
_YES = {"x", "ja", "j", "s", "1", "sant", "true", "sekretess", "sekr", "hemlig"}
_STILL_OPEN = re.compile(r"(?:ej|inte|under|pågå|öpp|aktiv|vänt|vilande|inkom|ny|bered|handlägg)")
_CLOSED = re.compile(r"(?!avslutas)(?:\d|(?:x|ja?|a|aa|sant|true|ok)$|avsl|stäng|klar|färdig|adacta|arkiv|makul)")
_RECORD_NUMBER_PATTERN = re.compile(r"(.*\d+[-/:]\d+)[-:.](?!0\d\d)\d{1,3}")  # "-042" is a class, and stays
_YEARLESS = re.compile(rf"\d\d?(?:/\d\d?| {times.MONTH.pattern})", re.IGNORECASE)
_PERIOD_PATTERN = re.compile(rf"(?:{times.MONTH.pattern})? ?(?:20\d\d)?", re.IGNORECASE)
_OURSELVES = re.compile(r"(?:samordnings)?förbundet|kansliet|förbundschefen")
_MAX_SERIAL_GAP = 100
_PLAIN_PATTERN = "{year}-{serial:02d}"  # of a year and a serial in two columns
UNKNOWN_PARTY = "Framgår inte"
UNKNOWN_PROVISION = "Bestämmelsen framgår inte av det tidigare diariet"

GROUPS = (
    Group(
        "numbering",
        "Nya diarienummer",
        (Field("pattern", "Mönster för nya diarienummer", required=True),),
        counted=False,
    ),
    Group(
        "case",
        "Ärenden",
        (
            Field("number", "Diarienummer", required=True),
            Field("heading", "Ärendemening", required=True, copied=True),
            Field("counterpart", "Motpart", copied=True),
            Field("opened_on", "Öppnat", Type.DAY),
            Field("closed", "Avslutat", Type.YES),
            Field("closed_on", "Avslutat den", Type.DAY),
            Field("confidential", "Sekretess", Type.YES),
            Field("provision", "Bestämmelse om sekretess"),
        ),
        title=("number", "heading"),
        adds={"record": "en handling"},
    ),
    Group(
        "record",
        "Handlingar",
        (
            Field("dated", "Datum", Type.DAY, required=True),
            Field("direction", "Riktning", Type.CHOICE, required=True, choices=_DIRECTIONS),
            Field("counterpart", "Från eller till", copied=True),
            Field("content", "Innehåll", required=True, copied=True),
        ),
        title=("dated", "content"),
    ),
)


def _map_headers(source: Source, mapper: Mapper) -> list[TableHeader]:
    parts = [part for table in source.tables for part in split_stacked_tables(table, _COLUMNS)]
    suggested = [_suggest_header(part) for part in parts]
    is_numbered = any(head and head.columns.keys() & {"number", "year"} for head in suggested)
    if not is_numbered and (outline := register_outline.convert_outline_to_table(source, _COLUMNS, mapper)):
        return [_repair_cells(outline, source, mapper)]  # where "Nr" is that of a record
    mapped = (mapper.map_columns(*pair, _COLUMNS) for pair in zip(parts, suggested, strict=True))
    return [_repair_cells(head, source, mapper) for head in mapped if head and _is_register(head)]


def _suggest_header(table: SourceTable) -> TableHeader | None:
    head = find_header(table, _COLUMNS, min_columns=3)
    return _detect_direction_column(head) if head and _is_register(head := _detect_number_column(head)) else None


def _is_register(head: TableHeader) -> bool:
    named = head.columns.keys()
    return bool(named & {"number", "serial"} and named & {"both", "heading", "content"})


def _detect_number_column(head: TableHeader) -> TableHeader:
    """Detect the case number column by its content when it is only called "Ärende"."""
    for column, cell in enumerate(head.line.cells):
        texts = [text for line in head.below if (text := line.at(column).text)]
        unnamed = "number" not in head.columns and comparison_key(cell.text) == "ärende"
        if unnamed and texts and all(parse_foreign_number(text, date.max.year) for text in texts):
            return head.with_column("number", column)
    return head


def _repair_cells(head: TableHeader, source: Source, mapper: Mapper) -> TableHeader:
    """Add the title's or the person's year to yearless dates, and restore zeros that Excel dropped."""
    titles = [title_line.text for title_line in head.above] + [paragraph.text for paragraph in source.paragraphs[:2]]
    title_year = times.find_year(head.table.name, *titles)
    is_outline = head.line in head.below[:1]
    days = {head.columns.get(name) for name in ("dated", "opened_on", "closed_on", *_DIRECTIONS)}
    headings: dict[str, str] = {}

    def repair_cell(line: SourceLine, column: int, cell: SourceCell) -> SourceCell:
        if column in days and _YEARLESS.fullmatch(cell.text):
            # Only a table's own title is taken for certain
            year = None if source.separated or is_outline else title_year
            year = year or mapper.ask_year(title_year if is_outline else None)
            return replace(cell, text=f"{cell.text} {year}", value=None) if year else cell
        if column == head.columns.get("number") and isinstance(cell.value, float):
            text, heading = cell.text.replace(",", "."), head.text(line, "heading")
            while heading and headings.setdefault(text, heading) != heading:
                text += "0"  # 2025.10 has become 2025.1
            return replace(cell, text=text, value=None)
        return cell

    lines = (
        replace(line, cells=tuple(repair_cell(line, *indexed_cell) for indexed_cell in enumerate(line.cells)))
        for line in head.below
    )
    return replace(head, below=tuple(lines))


def _detect_direction_column(head: TableHeader) -> TableHeader:
    """Detect the direction column by its content when it has no usual name."""
    others = {name: n for name, n in head.columns.items() if name != "in"}  # "In/Ut/Intern"
    for column in range(len(head.line.cells)):
        words = {comparison_key(line.at(column).text) for line in head.below} - {""}
        free = "direction" not in head.columns and column not in others.values()
        if free and words and all(map(_parse_direction, words)):
            return head.with_column("direction", column)
    return head


def read_register(source: Source, _context: Context, mapper: Mapper) -> Iterator[ImportRow]:
    """Parse a register into a numbering row and a row per case, with its records."""
    cases: dict[str, list[tuple[TableHeader, SourceLine]]] = {}
    for head in _map_headers(source, mapper):
        number = ""
        for line in head.below:
            line_number = _read_case_number(head, line)
            if len(line.filled) == 1 and line.at(0).text:  # a heading, a page number
                mapper.skip_cells(line.cells if _PERIOD_PATTERN.fullmatch(line.text) else ())
            elif _get_date_cell(head, line).text or (
                re.match(r"\D{0,8}\d", line_number) if line_number else _has_text(head, line)
            ):
                number = line_number or number
                cases.setdefault(number, []).append((head, line))
                counters = (head.cell(line, name) for name in ("serial", "record_number"))
                mapper.skip_cells(cell for cell in counters if any(map(str.isdecimal, cell.text)))
    rows = _flag_unusual_numbers([_build_case_row(number, lines, mapper) for number, lines in cases.items()])
    if next_number := _compute_next_number(rows):
        pattern = format_pattern_for_display(_infer_number_pattern(rows))
        explanation = f"Efter filens sista nummer kommer {next_number}."
        latest = max(parsed_number.year for parsed_number in filter(None, map(_parse_row_number, rows)))
        yield ImportRow(
            "numbering", {"pattern": pattern}, explanation, extra={"year": latest}, origins={"pattern": NOT_IN_FILE}
        )
    rows.sort(key=lambda row: (_parse_row_number(row) or (0, 0))[:2])
    rows[1:] = [_flag_number_gap(before, case_row) for before, case_row in pairwise(rows)]
    yield from rows


def _has_text(head: TableHeader, line: SourceLine) -> bool:
    return any(head.text(line, name) for name in ("both", "content"))


def _flag_number_gap(previous_row: ImportRow, row: ImportRow) -> ImportRow:
    """Flag a large gap from the previous case number, since numbering continues after it."""
    previous, current = _parse_row_number(previous_row), _parse_row_number(row)
    if previous and current and current.year == previous.year and current.serial - previous.serial > _MAX_SERIAL_GAP:
        doubt = f"Numret före är {previous_row['number']}. Stämmer det? Nya ärenden får nummer efter detta."
        return row.with_doubts({"number": doubt})
    return row


def _flag_unusual_numbers(rows: Sequence[ImportRow]) -> list[ImportRow]:
    """Flag case numbers without year and serial when the others have them."""
    typical_number = next((row["number"] for row in rows if _parse_row_number(row)), None)
    doubt = {"number": f"Numret liknar inte de andra, som {typical_number}. Har Excel ändrat det?"}
    return [row.with_doubts(doubt) if typical_number and not _parse_row_number(row) else row for row in rows]


def _read_case_number(head: TableHeader, line: SourceLine) -> str:
    """Read a line's case number: undo Excel dates, add the year, drop a record suffix."""
    cell = head.cell(line, "number" if "number" in head.columns else "serial")
    text = parse_case_number(cell)
    if text.isdecimal() and len(text) < len("2025"):
        title = " ".join([head.table.name, *(title_line.text for title_line in head.above)])
        day = times.parse_or_keep_text(parsing.parse_date, _get_date_cell(head, line).text)
        year = head.text(line, "year").replace(" ", "")  # "2 025"
        years = re.findall(r"\b(?:19|20)\d\d\b", f"{year} {title} {day}")
        return format_case_number(_PLAIN_PATTERN, year=int(years[0]), serial=int(text)) if years else text
    if cell.text.isdecimal() and _has_adjacent_number(head, int(cell.text)):
        return cell.text
    record_match = _RECORD_NUMBER_PATTERN.fullmatch(text)
    return record_match[1] if record_match else text


def _has_adjacent_number(head: TableHeader, number: int) -> bool:
    """Say whether an adjacent number exists too, so that this is not an Excel date."""
    near = {str(number - 1), str(number + 1)}
    return is_excel_month_serial(str(number)) and any(head.text(n, "number") in near for n in head.below)


def _get_date_cell(head: TableHeader, line: SourceLine) -> SourceCell:
    cells = (head.cell(line, name) for name in ("dated", *_DIRECTIONS))
    return next((cell for cell in cells if cell.text), SourceCell())


def _build_case_row(number: str, lines: Sequence[tuple[TableHeader, SourceLine]], mapper: Mapper) -> ImportRow:
    """Build a case's review row from its lines, with its records, status and secrecy."""

    def first_text(name: str) -> str:
        return next(filter(None, (clean_line(head.text(line, name)) for head, line in lines)), "")

    has_unstruck_line = any(not line.struck for _, line in lines)
    lines = sorted(lines, key=lambda pair: pair[1].struck)  # facts come from struck rows last
    head, first = lines[0]
    heading, doubts = first_text("heading") or first_text("both") or first_text("content"), {}
    shared = not (first_text("heading") and first_text("content"))  # the two have one column
    if shared and ": " in heading and "both" in head.columns:
        heading = heading.rpartition(": ")[0]
    heading_cells = (head.cell(line, name) for name in ("heading", "both", "content") for head, line in lines)
    heading = trace(heading, from_cells(*heading_cells)[:1])  # for the records that say nothing else
    records = [
        _leave_out_struck(record) if line.struck and has_unstruck_line else record
        for head, line in lines
        for record in _build_record_rows(head, line, heading, mapper)
    ]
    if all(isinstance(record["dated"], date) for record in records):
        records.sort(key=lambda record: record["dated"])
    heading, marked = register_outline.split_secrecy_mark(heading)
    counterpart = first_text("counterpart")
    if not ("counterpart" in head.columns and _has_parties(head)):
        first_incoming = records[0] if records and records[0]["direction"] == "in" else None
        counterpart = first_incoming["counterpart"] if first_incoming else counterpart if not records else ""
    others = {clean_line(head.text(line, "heading")) for head, line in lines} - {"", first_text("heading")}
    if others and not shared:
        doubts["heading"] = f"Samma nummer har också ärendemeningen ”{'”, ”'.join(sorted(others))}”."
    closed, closed_on = _parse_closed_state(first_text("closed_on") or first_text("state"), doubts, mapper)
    secrecy = next((t for h, line in lines if not _is_public(t := h.text(line, "secrecy"))), "")
    not_public = any(comparison_key(head.text(line, "public")) in {"nej", "n", "0"} for head, line in lines)
    secrecy = secrecy or marked or ("ja" if not_public else "")
    if secrecy and not re.search(r"\d ?(?:kap|:\d)", secrecy):
        secrecy = secrecy if mapper.ask("Sekretess", secrecy, _SECRECY, "secret") == "secret" else ""
    elif not secrecy and (noted := _find_secrecy_remark(lines)):
        secrecy = noted if re.search(r"\d ?(?:kap|:\d)", noted) else "ja"
        doubts["confidential"] = "Filen nämner sekretess. Ta bort krysset om det är offentligt."
    if "confidential" not in doubts and (
        comparison_key(secrecy) in _YES or (secrecy and not re.search(r"\d", secrecy))
    ):
        doubts["provision"] = "Det står inte vilken bestämmelse sekretessen stöder sig på."
    values = {
        "number": number,
        "heading": heading,
        "counterpart": counterpart,
        "opened_on": first_text("opened_on"),
        "closed": closed,
        "closed_on": closed_on,
        "confidential": bool(secrecy),
        "provision": "" if comparison_key(secrecy) in _YES else secrecy,
    }
    origins = _list_case_origins(lines, values, secrecy, records)
    case = ImportRow("case", values, first.text, head.table.where(first), doubts, tuple(records), origins=origins)
    return case if has_unstruck_line else _leave_out_struck(case)


def _list_case_origins(
    lines: Sequence[tuple[TableHeader, SourceLine]], values: dict[str, Any], secrecy: str, records: Sequence[ImportRow]
) -> Origins:
    """Name the cells of a case's values. Where its lines disagree, only those that were followed."""

    def list_cells(*names: str) -> list[SourceCell]:
        return [cell for name in names for head, line in lines if (cell := head.cell(line, name)).text]

    def name_first(*names: str) -> tuple[Origin, ...]:
        cells = list_cells(*names)
        return from_cells(*(cell for cell in cells if cell.text == cells[0].text))

    years = [cell for cell in list_cells("year") if cell.text.replace(" ", "").isdecimal()]
    state_pattern = _CLOSED if values["closed"] else _STILL_OPEN
    states = [cell for cell in list_cells("state") if state_pattern.match(comparison_key(cell.text))]
    marks = [cell for cell in list_cells("secrecy") if cell.text == secrecy or _is_public(cell.text)]
    marks += [cell for cell in list_cells("public") if comparison_key(cell.text) in _YES | _NO]
    if secrecy:
        marks += [cell for _, line in lines for cell in line.cells if SECRECY.search(cell.text)]
        marks += [cell for cell in list_cells("heading", "both") if secrecy in cell.text]
    secrecy_origins = from_cells(*marks) or NOT_IN_FILE  # which is then the sheet's name
    return {
        "number": from_cells(*(list_cells("number") or list_cells("serial")), *years),
        "heading": from_cells(*list_cells("heading", "both", "content")),
        "counterpart": from_cells(*list_cells("counterpart")) + (records[0].origins["counterpart"] if records else ()),
        "opened_on": name_first("opened_on"),
        "closed": name_first("closed_on", "state") + from_cells(*states),
        "closed_on": name_first("closed_on", "state"),
        "confidential": secrecy_origins,
        "provision": secrecy_origins,
    }


def _leave_out_struck(row: ImportRow) -> ImportRow:
    return replace(row, left_out=True).with_doubts({"": "Raden är överstruken i filen."})


def _is_public(mark: str) -> bool:
    """Say whether a secrecy cell is empty or says that the case is public."""
    key = comparison_key(mark)
    return key in _NO or re.fullmatch(r"\d?(?:offentlig|öppen|ejsekretess)\w*", key) is not None


def _parse_closed_state(state: str, doubts: dict[str, str], mapper: Mapper) -> tuple[bool, str]:
    """Return whether a case is closed, and when; an unknown status adds to ``doubts``."""
    key = comparison_key(state)
    if not key:
        return False, ""
    if not _STILL_OPEN.match(key) and re.search(r"\d\d", state):
        day = times.DAY.search(times.normalize_text(state))
        return True, day[0] if day else state
    suggestion = "open" if key in _NO or _STILL_OPEN.match(key) else "closed" if _CLOSED.match(key) else ""
    meaning = mapper.ask("Status", state, _STATES, suggestion)
    if not meaning:
        doubts["closed"] = f"Det står ”{state[:40]}”. Kryssa i om ärendet är avslutat."
    return meaning == "closed", ""


def _find_secrecy_remark(lines: Sequence[tuple[TableHeader, SourceLine]]) -> str:
    """Find a cell or sheet name that mentions secrecy outside its column (rule O3)."""
    cells = []
    for head, line in lines:
        cells += [clean_line(cell.text) for n, cell in enumerate(line.cells) if n != head.columns.get("secrecy")]
    sheets = (head.table.name for head, _ in lines)
    return next(filter(SECRECY.search, (*cells, *sheets)), "")


def _has_parties(head: TableHeader) -> bool:
    """Say whether the table has a party, sender or receiver column."""
    return bool({"party", "sender", "receiver"} & {*head.columns})


def _build_record_rows(head: TableHeader, line: SourceLine, heading: str, mapper: Mapper) -> list[ImportRow]:
    """Return a line's record, or each one of a cell that lists them with their days."""
    inner_header = (
        None if _get_date_cell(head, line).text else register_outline.parse_records_in_cell(head.text(line, "content"))
    )
    if inner_header is None:
        return list(filter(None, [_build_record_row(head, line, heading, mapper)]))
    records = filter(None, (_build_record_row(inner_header, entry, heading, mapper) for entry in inner_header.below))
    origins = from_cells(head.cell(line, "content"))
    return [replace(r, where=head.table.where(line), origins=dict.fromkeys(r.values, origins)) for r in records]


def _build_record_row(head: TableHeader, line: SourceLine, heading: str, mapper: Mapper) -> ImportRow | None:
    """Return the record on a line; None when the line only names the case."""
    day, doubts = _get_date_cell(head, line), {}
    content = clean_line(head.text(line, "content") or head.text(line, "both"))
    if not day.text and content in ("", heading):
        return None
    if "content" not in head.columns:
        content = (content or clean_line(head.text(line, "heading"))).removeprefix(f"{heading}: ")
    direction, text = _suggest_direction(head, line), head.text(line, "direction")
    is_text_followed = direction == text or bool(_parse_direction(text))
    if text and not head.columns.keys() & {*_DIRECTIONS, "sender"}:
        direction = mapper.ask("Riktning", text, _DIRECTIONS, direction if direction in _DIRECTIONS else "") or text
        is_text_followed = True
    names = ("party", "receiver" if direction == "out" else "sender")
    party = next(filter(None, (head.text(line, name) for name in names)), "")
    party = party if _has_parties(head) else head.text(line, "counterpart")
    is_own_record = direction == "made" and not _is_external_party(party)
    party = "" if is_own_record or not comparison_key(party) else party  # a dash
    if not party and direction in ("in", "out"):
        doubts["counterpart"] = f"Avsändare eller mottagare saknas och sparas som ”{UNKNOWN_PARTY}”."
    dated = times.parse_or_keep_text(parsing.parse_date, day.text)
    values = {"dated": dated, "direction": direction, "counterpart": party, "content": content or heading}
    if isinstance(dated, date) and dated > today():
        doubts["dated"] = "Datumet ligger i framtiden."
    origins = _list_record_origins(head, line, day, heading, is_text_followed=is_text_followed)
    return ImportRow("record", values, line.text, head.table.where(line), doubts, origins=origins)


def _list_record_origins(
    head: TableHeader, line: SourceLine, day: SourceCell, heading: str, *, is_text_followed: bool
) -> Origins:
    def list_cells(*names: str) -> list[SourceCell]:
        return [head.cell(line, name) for name in names if name in head.columns]

    parties = list_cells("party", "sender", "receiver", "counterpart")
    days = [cell for cell in list_cells("dated", *_DIRECTIONS) if cell.text == day.text]
    crosses = [cell for cell in list_cells(*_DIRECTIONS) if comparison_key(cell.text) in _YES]
    ourselves = [cell for cell in parties if not _is_external_party(cell.text)]
    return {
        "dated": from_cells(*days),
        "direction": from_cells(*(list_cells("direction") if is_text_followed else ()), *crosses, *ourselves)
        or from_cells(*days),
        "counterpart": from_cells(*parties),
        "content": from_cells(*list_cells("content", "both", "heading")) + get_origins(heading),
    }


def _suggest_direction(head: TableHeader, line: SourceLine) -> str:
    """Infer a record's direction from its columns or sheet name; else return the text."""
    text = head.text(line, "direction")
    if direction := _parse_direction(text):
        return direction
    filled = [name for name in _DIRECTIONS if head.text(line, name)]
    if not filled and {"sender", "receiver"} <= {*head.columns}:
        sides = (("in", "sender"), ("out", "receiver"))
        others = (candidate for candidate, name in sides if _is_external_party(head.text(line, name)))
        filled = list(others) or ["made"]
    if not filled and not text:  # a sheet for each direction
        return _parse_direction(head.table.name.partition(" ")[0])
    return filled[0] if len(filled) == 1 else text


def _parse_direction(text: str) -> str:
    return next((direction for direction, words in _DIRECTION_PATTERNS if words.fullmatch(comparison_key(text))), "")


def _is_external_party(party: str) -> bool:
    return bool(comparison_key(party)) and not _OURSELVES.match(comparison_key(party))


def compute_opening_date(row: ImportRow) -> date | None:
    """Return a case's stated opening date, or else the date of its first record."""
    days = ([row["opened_on"]], [record["dated"] for record in row.list_children("record")], [row["closed_on"]])
    valid_days = ([day for day in candidates if isinstance(day, date)] for candidates in days)
    return next((min(candidates) for candidates in valid_days if candidates), None)


def _parse_row_number(row: ImportRow) -> ForeignNumber | None:
    day = compute_opening_date(row)
    return parse_foreign_number(row["number"], day.year if day else date.max.year)


def _infer_number_pattern(rows: Sequence[ImportRow]) -> str:
    """Infer the number pattern from the latest year; "2025-07" says more than "2025-13"."""
    numbers = list(filter(None, map(_parse_row_number, rows)))
    year = max((number.year for number in numbers), default=0)
    latest = [number for number in numbers if number.year == year]
    fits = Counter(
        pattern
        for pattern in sorted({number.pattern for number in latest}, key=len, reverse=True)
        for number in latest
        if _format_number(pattern, number) == _format_number(number.pattern, number)
    )
    return fits.most_common(1)[0][0] if fits else ""


def _format_number(pattern: str, number: ForeignNumber) -> str:
    return format_case_number(pattern, year=number.year, serial=number.serial)


def _compute_next_number(cases: Sequence[ImportRow]) -> str | None:
    last = max(filter(None, map(_parse_row_number, cases)), default=None)
    return _format_number(_infer_number_pattern(cases), last._replace(serial=last.serial + 1)) if last else None


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return one file's cases and the next case number as JSON."""
    cases = list_included_rows(rows, "case")
    field_names = ("number", "heading", "counterpart", "closed_on", "confidential")
    return {
        "cases": [
            row.as_json(*field_names) | {"records": [record.as_json() for record in row.list_children("record")]}
            for row in cases
        ],
        "next_number": _compute_next_number(cases),
    }
