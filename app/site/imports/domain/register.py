"""Parse an office's own case register into cases with their records. Pure."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date
from itertools import pairwise
from typing import Any

from app.association.organisation.domain import format_pattern_for_display
from app.association.register.domain import ForeignNumber, format_case_number, parse_foreign_number
from app.kernel.core.clock import today
from app.kernel.text import parsing
from app.kernel.text.cleaning import clean_line
from app.site.imports.domain import register_outline, times
from app.site.imports.domain.case_numbers import case_number_in, is_a_lost_day
from app.site.imports.domain.heads import Head, find_head, parted, synonyms
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.rows import Context, Field, Group, ImportRow, Type, taken
from app.site.imports.domain.source import SECRECY, Source, SourceCell, SourceLine, SourceTable, key

SENTENCES = {
    "moving_in.case_taken": (
        "Numret {number} är redan ett annat ärende här: {heading}. Ändra numret, eller ta inte "
        "med ärendet."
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
    "out": (
        "Skickad den, Utgående, Utgick, Utgått, Avsänt, Skickat, Skickad, "
        "Expedierat, Expedierad, Utg, Ut"
    ),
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
_COLUMNS = synonyms(**_NAMES)
_DIRECTIONS = {"in": "Inkommen", "out": "Utgående", "made": "Upprättad"}
_STATES = {"open": "Öppet", "closed": "Avslutat"}
_SECRECY = {"secret": "Sekretess", "public": "Offentligt"}
_SAID = (
    ("made", re.compile(r"upp.*|up|int.*|egen|ö")),
    ("in", re.compile(r"i|(?:dokument)?in|[ia]nk.*|mottag.*")),
    ("out", re.compile(r"u|(?:dokument)?ut|utg.*|exp.*|skicka.*|sän[td].*")),
)
_NO = {"", "nej", "n", "0", "falskt", "false", "offentlig", "ingen", "hävd", "na"}
_YES = {"x", "ja", "j", "s", "1", "sant", "true", "sekretess", "sekr", "hemlig"}
_STILL_OPEN = re.compile(r"(?:ej|inte|under|pågå|öpp|aktiv|vänt|vilande|inkom|ny|bered|handlägg)")
_CLOSED = re.compile(
    r"(?!avslutas)(?:\d|(?:x|ja?|a|aa|sant|true|ok)$|avsl|stäng|klar|färdig|adacta|arkiv|makul)"
)
_OF_A_RECORD = re.compile(r"(.*\d+[-/:]\d+)[-:.](?!0\d\d)\d{1,3}")  # "-042" is a class, and stays
_YEARLESS = re.compile(rf"\d\d?(?:/\d\d?| {times.MONTH.pattern})", re.IGNORECASE)
_A_PERIOD = re.compile(rf"(?:{times.MONTH.pattern})? ?(?:20\d\d)?", re.IGNORECASE)
_OURSELVES = re.compile(r"(?:samordnings)?förbundet|kansliet|förbundschefen")
_LEAP = 100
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
            Field("heading", "Ärendemening", required=True),
            Field("counterpart", "Motpart"),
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
            Field("counterpart", "Från eller till"),
            Field("content", "Innehåll", required=True),
        ),
        title=("dated", "content"),
    ),
)


def _heads(source: Source, mapper: Mapper) -> list[Head]:
    parts = [part for table in source.tables for part in parted(table, _COLUMNS)]
    suggested = [_suggest_head(part) for part in parts]
    is_numbered = any(head and head.columns.keys() & {"number", "year"} for head in suggested)
    if not is_numbered and (outline := register_outline.head_of(source, _COLUMNS, mapper)):
        return [outline]  # where "Nr" is that of a record
    mapped = (mapper.map_columns(*pair, _COLUMNS) for pair in zip(parts, suggested, strict=True))
    return [_mended(head, source) for head in mapped if head and _is_register(head)]


def _suggest_head(table: SourceTable) -> Head | None:
    head = find_head(table, _COLUMNS, at_least=3)
    return _directed(head) if head and _is_register(head := _numbered(head)) else None


def _is_register(head: Head) -> bool:
    named = head.columns.keys()
    return bool(named & {"number", "serial"} and named & {"both", "heading", "content"})


def _numbered(head: Head) -> Head:
    """Detect the case number column by its content when it is only called "Ärende"."""
    for column, cell in enumerate(head.line.cells):
        texts = [text for line in head.below if (text := line.at(column).text)]
        unnamed = "number" not in head.columns and key(cell.text) == "ärende"
        if unnamed and texts and all(parse_foreign_number(text, date.max.year) for text in texts):
            others = {name: n for name, n in head.columns.items() if n != column}
            return replace(head, columns=others | {"number": column})
    return head


def _mended(head: Head, source: Source) -> Head:
    """Add the title's year to yearless dates, and restore zeros that Excel dropped."""
    titles = [one.text for one in head.above] + [one.text for one in source.paragraphs[:2]]
    year = None if source.separated else times.year_in(head.table.name, *titles)
    days = {head.columns.get(name) for name in ("dated", "opened_on", "closed_on", *_DIRECTIONS)}
    headings: dict[str, str] = {}

    def whole(line: SourceLine, column: int, cell: SourceCell) -> SourceCell:
        if year and column in days and _YEARLESS.fullmatch(cell.text):
            return replace(cell, text=f"{cell.text} {year}", value=None)
        if column == head.columns.get("number") and isinstance(cell.value, float):
            text, heading = cell.text.replace(",", "."), head.text(line, "heading")
            while heading and headings.setdefault(text, heading) != heading:
                text += "0"  # 2025.10 has become 2025.1
            return replace(cell, text=text, value=None)
        return cell

    lines = (
        replace(line, cells=tuple(whole(line, *one) for one in enumerate(line.cells)))
        for line in head.below
    )
    return replace(head, below=tuple(lines))


def _directed(head: Head) -> Head:
    """Detect the direction column by its content when it has no usual name."""
    others = {name: n for name, n in head.columns.items() if name != "in"}  # "In/Ut/Intern"
    for column in range(len(head.line.cells)):
        words = {key(line.at(column).text) for line in head.below} - {""}
        free = "direction" not in head.columns and column not in others.values()
        if free and words and all(any(w.fullmatch(one) for _, w in _SAID) for one in words):
            return replace(
                head,
                columns={name: n for name, n in head.columns.items() if n != column}
                | {"direction": column},
            )
    return head


def read(source: Source, _context: Context, mapper: Mapper) -> Iterator[ImportRow]:
    """Parse a register into a row per case, with its records as children."""
    cases: dict[str, list[tuple[Head, SourceLine]]] = {}
    for head in _heads(source, mapper):
        number = ""
        for line in head.below:
            own = _number(head, line)
            if len(line.filled) == 1 and line.at(0).text:  # a heading, a page number
                mapper.use_cells(line.cells if _A_PERIOD.fullmatch(line.text) else ())
            elif _dated(head, line).text or (
                re.match(r"\D{0,8}\d", own) if own else _has_text(head, line)
            ):
                number = own or number
                cases.setdefault(number, []).append((head, line))
                mapper.use_line(head, line)
    rows = _odd_ones_marked([_case(number, lines, mapper) for number, lines in cases.items()])
    if following := _next_number(rows):
        pattern = format_pattern_for_display(_pattern(rows))
        told = f"Efter filens sista nummer kommer {following}."
        latest = max(one.year for one in filter(None, map(_read, rows)))
        yield ImportRow("numbering", {"pattern": pattern}, told, extra={"year": latest})
    rows.sort(key=lambda row: (_read(row) or (0, 0))[:2])
    rows[1:] = [_after(before, one) for before, one in pairwise(rows)]
    yield from rows


def _has_text(head: Head, line: SourceLine) -> bool:
    return any(head.text(line, name) for name in ("both", "content"))


def _after(before: ImportRow, row: ImportRow) -> ImportRow:
    """Flag a large gap from the previous case number, since numbering continues after it."""
    last, own = _read(before), _read(row)
    if not (last and own and own.year == last.year and own.serial - last.serial > _LEAP):
        return row
    doubt = f"Numret före är {before['number']}. Stämmer det? Nya ärenden får nummer efter detta."
    return row.doubted({"number": doubt})


def _odd_ones_marked(rows: Sequence[ImportRow]) -> list[ImportRow]:
    """Flag case numbers without year and serial when the others have them."""
    usual = next((one["number"] for one in rows if _read(one)), None)
    doubt = {"number": f"Numret liknar inte de andra, som {usual}. Har Excel ändrat det?"}
    return [one.doubted(doubt) if usual and not _read(one) else one for one in rows]


def _number(head: Head, line: SourceLine) -> str:
    """Return the case number as the office wrote it, before Excel made it a date."""
    cell = head.cell(line, "number" if "number" in head.columns else "serial")
    text = case_number_in(cell)
    if text.isdecimal() and len(text) < len("2025"):
        title = " ".join([head.table.name, *(one.text for one in head.above)])
        day = times.or_text(parsing.parse_date, _dated(head, line).text)
        year = head.text(line, "year").replace(" ", "")  # "2 025"
        years = re.findall(r"\b(?:19|20)\d\d\b", f"{year} {title} {day}")
        return (
            format_case_number(_PLAIN_PATTERN, year=int(years[0]), serial=int(text))
            if years
            else text
        )
    if cell.text.isdecimal() and _counts_on(head, int(cell.text)):
        return cell.text
    of_a_record = _OF_A_RECORD.fullmatch(text)
    return of_a_record[1] if of_a_record else text


def _counts_on(head: Head, number: int) -> bool:
    """Say whether an adjacent number exists too, so that this is not an Excel date."""
    near = {str(number - 1), str(number + 1)}
    return is_a_lost_day(str(number)) and any(head.text(n, "number") in near for n in head.below)


def _dated(head: Head, line: SourceLine) -> SourceCell:
    cells = (head.cell(line, name) for name in ("dated", *_DIRECTIONS))
    return next((cell for cell in cells if cell.text), SourceCell())


def _case(number: str, lines: Sequence[tuple[Head, SourceLine]], mapper: Mapper) -> ImportRow:
    def cell(name: str) -> str:
        return next(filter(None, (clean_line(head.text(line, name)) for head, line in lines)), "")

    standing = any(not line.struck for _, line in lines)
    lines = sorted(lines, key=lambda pair: pair[1].struck)  # facts come from struck rows last
    head, first = lines[0]
    heading, doubts = cell("heading") or cell("both") or cell("content"), {}
    shared = not (cell("heading") and cell("content"))  # the two have one column
    if shared and ": " in heading and "both" in head.columns:
        heading = heading.rpartition(": ")[0]
    records = [
        _leave_out_struck(record) if line.struck and standing else record
        for head, line in lines
        for record in _records(head, line, heading, mapper)
    ]
    if all(isinstance(one["dated"], date) for one in records):
        records.sort(key=lambda one: one["dated"])
    heading, marked = register_outline.without_secrecy(heading)
    counterpart = cell("counterpart")
    if not ("counterpart" in head.columns and _has_parties(head)):
        came = records[0] if records and records[0]["direction"] == "in" else None
        counterpart = came["counterpart"] if came else counterpart if not records else ""
    others = {clean_line(head.text(line, "heading")) for head, line in lines} - {
        "",
        cell("heading"),
    }
    if others and not shared:
        doubts["heading"] = (
            f"Samma nummer har också ärendemeningen ”{'”, ”'.join(sorted(others))}”."
        )
    closed, closed_on = _closing(cell("closed_on") or cell("state"), doubts, mapper)
    secrecy = next((t for h, line in lines if not _is_public(t := h.text(line, "secrecy"))), "")
    not_public = any(key(head.text(line, "public")) in {"nej", "n", "0"} for head, line in lines)
    secrecy = secrecy or marked or ("ja" if not_public else "")
    if secrecy and not re.search(r"\d ?(?:kap|:\d)", secrecy):
        secrecy = (
            secrecy if mapper.ask("Sekretess", secrecy, _SECRECY, "secret") == "secret" else ""
        )
    elif not secrecy and (noted := _speaks_of_secrecy(lines)):
        secrecy = noted if re.search(r"\d ?(?:kap|:\d)", noted) else "ja"
        doubts["confidential"] = "Filen nämner sekretess. Ta bort krysset om det är offentligt."
    if "confidential" not in doubts and (
        key(secrecy) in _YES or (secrecy and not re.search(r"\d", secrecy))
    ):
        doubts["provision"] = "Det står inte vilken bestämmelse sekretessen stöder sig på."
    values = {
        "number": number,
        "heading": heading,
        "counterpart": counterpart,
        "opened_on": cell("opened_on"),
        "closed": closed,
        "closed_on": closed_on,
        "confidential": bool(secrecy),
        "provision": "" if key(secrecy) in _YES else secrecy,
    }
    case = ImportRow("case", values, first.text, head.table.where(first), doubts, tuple(records))
    return case if standing else _leave_out_struck(case)


def _leave_out_struck(row: ImportRow) -> ImportRow:
    return replace(row, left_out=True).doubted({"": "Raden är överstruken i filen."})


def _is_public(mark: str) -> bool:
    return (
        key(mark) in _NO
        or re.fullmatch(r"\d?(?:offentlig|öppen|ejsekretess)\w*", key(mark)) is not None
    )


def _closing(state: str, doubts: dict[str, str], mapper: Mapper) -> tuple[bool, str]:
    """Return whether a case is closed, and when; a status without a day is mapped once."""
    day = times.DAY.search(times.flat(state))
    if not key(state) or (not _STILL_OPEN.match(key(state)) and re.search(r"\d\d", state)):
        return bool(key(state)), day[0] if day else state if key(state) else ""
    is_open = key(state) in _NO or _STILL_OPEN.match(key(state))
    suggestion = "open" if is_open else "closed" if _CLOSED.match(key(state)) else ""
    meaning = mapper.ask("Status", state, _STATES, suggestion)
    if not meaning:
        doubts["closed"] = f"Det står ”{state[:40]}”. Kryssa i om ärendet är avslutat."
    return meaning == "closed", ""


def _speaks_of_secrecy(lines: Sequence[tuple[Head, SourceLine]]) -> str:
    """Find a cell or sheet name that mentions secrecy outside its column (rule O3)."""
    cells = (
        clean_line(cell.text)
        for head, line in lines
        for column, cell in enumerate(line.cells)
        if column != head.columns.get("secrecy")
    )
    sheets = (head.table.name for head, _ in lines)
    return next(filter(SECRECY.search, (*cells, *sheets)), "")


def _has_parties(head: Head) -> bool:
    return bool({"party", "sender", "receiver"} & {*head.columns})


def _records(head: Head, line: SourceLine, heading: str, mapper: Mapper) -> list[ImportRow]:
    """Return a line's record, or each one of a cell that lists them with their days."""
    inside = (
        None if _dated(head, line).text else register_outline.listed(head.text(line, "content"))
    )
    if inside is None:
        return list(filter(None, [_record(head, line, heading, mapper)]))
    records = filter(None, (_record(inside, entry, heading, mapper) for entry in inside.below))
    return [replace(entry, where=head.table.where(line)) for entry in records]


def _record(head: Head, line: SourceLine, heading: str, mapper: Mapper) -> ImportRow | None:
    """Return the record on a line; None when the line only names the case."""
    day, doubts = _dated(head, line), {}
    content = clean_line(head.text(line, "content") or head.text(line, "both"))
    if not day.text and content in ("", heading):
        return None
    if "content" not in head.columns:
        content = (content or clean_line(head.text(line, "heading"))).removeprefix(f"{heading}: ")
    direction, text = _suggest_direction(head, line), head.text(line, "direction")
    if text and not head.columns.keys() & {*_DIRECTIONS, "sender"}:
        direction = (
            mapper.ask("Riktning", text, _DIRECTIONS, direction if direction in _DIRECTIONS else "")
            or text
        )
    names = ("party", "receiver" if direction == "out" else "sender")
    party = next(filter(None, (head.text(line, name) for name in names)), "")
    party = party if _has_parties(head) else head.text(line, "counterpart")
    ours = direction == "made" and not _is_another(party)
    party = "" if ours or not key(party) else party  # a dash
    if not party and direction in ("in", "out"):
        doubts["counterpart"] = (
            f"Avsändare eller mottagare saknas och sparas som ”{UNKNOWN_PARTY}”."
        )
    values = {
        "dated": times.or_text(parsing.parse_date, day.text),
        "direction": direction,
        "counterpart": party,
    }
    values["content"] = content or heading
    if isinstance(values["dated"], date) and values["dated"] > today():
        doubts["dated"] = "Datumet ligger i framtiden."
    return ImportRow("record", values, line.text, head.table.where(line), doubts)


def _suggest_direction(head: Head, line: SourceLine) -> str:
    """Return what a column says, or which of several columns is filled."""
    text = head.text(line, "direction")
    for direction, words in _SAID:
        if words.fullmatch(key(text)):
            return direction
    filled = [name for name in _DIRECTIONS if head.text(line, name)]
    if not filled and {"sender", "receiver"} <= {*head.columns}:
        sides = (("in", "sender"), ("out", "receiver"))
        others = (way for way, name in sides if _is_another(head.text(line, name)))
        filled = list(others) or ["made"]
    if not filled and not text:  # a sheet for each direction
        filled = [
            way for way, words in _SAID if words.fullmatch(key(head.table.name.partition(" ")[0]))
        ]
    return filled[0] if len(filled) == 1 else text


def _is_another(party: str) -> bool:
    return bool(key(party)) and not _OURSELVES.match(key(party))


def opened_on(row: ImportRow) -> date | None:
    """Return a case's stated opening date, or else the date of its first record."""
    days = [row["opened_on"]], [one["dated"] for one in row.of("record")], [row["closed_on"]]
    known = ([day for day in some if isinstance(day, date)] for some in days)
    return next((min(some) for some in known if some), None)


def _read(row: ImportRow) -> ForeignNumber | None:
    day = opened_on(row)
    return parse_foreign_number(row["number"], day.year if day else date.max.year)


def _pattern(rows: Sequence[ImportRow]) -> str:
    """Infer the number pattern from the latest year; "2025-07" says more than "2025-13"."""
    numbers = list(filter(None, map(_read, rows)))
    year = max((one.year for one in numbers), default=0)
    latest = [one for one in numbers if one.year == year]
    fits = Counter(
        pattern
        for pattern in sorted({one.pattern for one in latest}, key=len, reverse=True)
        for one in latest
        if _written(pattern, one) == _written(one.pattern, one)
    )
    return fits.most_common(1)[0][0] if fits else ""


def _written(pattern: str, number: ForeignNumber) -> str:
    return format_case_number(pattern, year=number.year, serial=number.serial)


def _next_number(cases: Sequence[ImportRow]) -> str | None:
    last = max(filter(None, map(_read, cases)), default=None)
    return _written(_pattern(cases), last._replace(serial=last.serial + 1)) if last else None


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return one file's cases and the next case number as JSON."""
    cases = taken(rows, "case")
    told = ("number", "heading", "counterpart", "closed_on", "confidential")
    return {
        "cases": [
            row.as_json(*told) | {"records": [one.as_json() for one in row.of("record")]}
            for row in cases
        ],
        "next_number": _next_number(cases),
    }
