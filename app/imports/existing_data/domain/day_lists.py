"""Parse calendar entries from tables with named columns or from dated lines. Pure."""

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, time
from itertools import pairwise

from app.imports.existing_data.domain import flow, times
from app.imports.existing_data.domain.headers import (
    TableHeader,
    build_synonyms,
    find_header,
    split_stacked_tables,
    transpose_if_sideways,
)
from app.imports.existing_data.domain.icalendar_file import CalendarEntry
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.origins import Origin, Origins, from_cells, from_passage
from app.imports.existing_data.domain.source import Source, SourceLine, SourceTable

_COLUMNS = build_synonyms(
    day="datum, startdatum, start date, mötesdatum, sammanträdesdag, start, dag",
    starts_at="starttid, start time, tid, klockan, klockslag, kl, från, start, börjar",
    ends_on="slutdatum, end date",
    ends_at="sluttid, end time, slut, slutar, till, end",
    what="rubrik, ämne, subject, vad, möte, aktivitet, händelse, typ, organ, sammanträde, "
    "mötestyp, forum, instans, titel",
    place="plats, location, lokal, var, adress, ort",
    street="adress",
    town="ort",
    month="månad",
    year="år",
    remark="anmärkning, kommentar, anm, notering, övrigt",
    state="status, läge",
    board="styrelsens dagar, styrelsemöte, styrelse, styrelsen, styrelsesammanträde",
)
_STRIP_CHARS = " \t,;:.-|•*"
_DEFAULT_PLACE_PATTERN = re.compile(
    r"(?:\b(?:plats|lokal):\s*|\b(?:hålls|äger rum|sammanträder|ses|träffas|alla möten)"
    r"\b.*?\b(?:på|i|hos) )"
    r"(.+?)(?:,? (?:om|där) (?:inte|inget|ej)\b.*)?$",
    re.IGNORECASE,
)
_INVITATION = re.compile(r"(?m)^Ämne: (.*)\n(?:När|Tid): (.*?)(?: \(UTC.*)?\n(?:Plats|Var): (.*)")
_DOTTED_DATE_PATTERN = re.compile(r"(?m)(?:^|(?<=dag ))(\d\d?)\.(0?[1-9]|1[0-2])\.? ")  # "13.2"
_LINE_OR_SENTENCE = re.compile(r"\n|(?:(?<=\d\.)|(?<=[a-zåäö]{3}\.)) (?=[A-ZÅÄÖ]\w+ [a-zåäö ]*\d+[/ ])")
_OTHER_BODY_DATE_PATTERN = re.compile(rf"(?im) ?\(((?:presidi|bered|au\b|handlingar)[^()]*?{times.DAY.pattern})\)$")
_DAY_OF_MONTH_PATTERN = re.compile(
    r"(?<![\d.:-])(?:\d{4}-\d\d-)?(?P<day>\d\d?)(?:/\d\d?)?\b(?P<rest>(?:[^,]*\bkl[^,]*)?)"
)
_MONTH_HEADING_PATTERN = re.compile(rf"{times.MONTH.pattern}(?: 20\d\d)?:?", re.IGNORECASE)
_IRRELEVANT_LINE_PATTERN = re.compile(
    rf"{_MONTH_HEADING_PATTERN.pattern}|(?:ärenden?|tema|innehåll|dagordning):.*", re.IGNORECASE
)
_DAY_WITHOUT_MONTH_PATTERN = re.compile(r"(?i)^\W*(?:\w+dag(?:en)? (?:den )?)?\d\d?(?![\d/-]|[.:]\d)")
_DATE_LABEL_PATTERN = re.compile(r"(?i)(?:datum|dag|när):")
_LABEL = re.compile(r"(?i)^(?:[-•]\s+)?(?:datum|dag|när|tid|plats|lokal|var|möte \d\d?):\s*")
_CROSSES = {"x", "✓", "✔"}
_MAX_CARD_LINES = 5  # lines
_MAX_TITLE_ROWS = 10  # rows above a head
_MIN_MONTH_COLUMNS = 4  # months
_LIST_METADATA_PATTERN = re.compile(r"(?i)fastställ|beslutad|antagen|uppdaterad|reviderad|utskri|§|protokoll")


def read_entries(source: Source, mapper: Mapper) -> list[CalendarEntry]:
    """Parse calendar entries from tables and lines of text; ask for the year if the file lacks it."""
    entries = _read_entries(source, mapper, source.name)
    lacks_year = any(times.lacks_year(entry.yearless or entry.day) for entry in entries if isinstance(entry.day, str))
    if lacks_year and (year := mapper.ask_year()):
        return _read_entries(source, mapper, str(year))
    return entries


def _read_entries(source: Source, mapper: Mapper, name: str) -> list[CalendarEntry]:
    """Parse the entries; ``name`` gives the year where no heading does."""
    titles = [paragraph.text for paragraph in source.paragraphs if not _contains_date(paragraph.text)]
    parts: list[SourceTable] = []
    for table in source.tables:
        parts += split_stacked_tables(transpose_if_sideways(table, _COLUMNS), _COLUMNS)
    entries: list[CalendarEntry] = []
    for head in [mapper.map_columns(part, _find_date_header(part), _COLUMNS) for part in parts]:
        if head and not head.table.hidden and head.columns.keys() & {"day", "board"}:
            entries += _parse_table_entries(head, [*titles, name], mapper)
    if not entries:
        entries = [entry for table in source.tables for entry in _parse_month_grid(table, [*titles, name], mapper)]
    if entries and source.separated:
        return entries
    # Lines beside the tables: "Presidiet: 29 maj".
    text_source = replace(source, blocks=tuple(source.paragraphs)) if entries else source
    table_days = {entry.day for entry in entries}
    line_entries = _parse_line_entries(replace(text_source, name=name), mapper)
    return entries + [entry for entry in line_entries if entry.day not in table_days]


def _find_date_header(table: SourceTable) -> TableHeader | None:
    """Find a table's header; a column called "Sammanträde" may hold the dates themselves."""
    head = find_header(table, _COLUMNS)
    if head and "month" in head.columns:  # then "Start" is an hour
        head = find_header(table, _COLUMNS | {"day": ("datum", "startdatum", "mötesdatum", "dag")})
    if head is None or _contains_date(head.line.text):
        return None
    if head.columns.keys() & {"day", "board"}:
        return head
    if all(_contains_date(head.text(line, "what")) for line in head.below if line.filled[1:]):
        columns = {"board" if name == "what" else name: n for name, n in head.columns.items()}
        return replace(head, columns=columns)
    return None


def _contains_date(line: str) -> bool:
    return times.DAY.search(times.normalize_text(line)) is not None


def _is_period_heading(heading: str) -> bool:
    """Say whether a short heading names a year, a month or a term."""
    is_part = _MONTH_HEADING_PATTERN.fullmatch(heading) or re.fullmatch(r"(?i)(?:vår|höst)(?:en)?:?", heading)
    return bool(is_part or times.find_year(heading)) and len(heading.split()) <= _MAX_CARD_LINES


def _starts_new_date(_above: str, line: str) -> bool:
    """Say whether a PDF line starts a new date; "12" and "juni" may be on separate lines."""
    return _contains_date(line) and not (line[0].islower() and times.MONTH.match(line))


def _list_lines_per_date(source: Source) -> list[str]:
    """Return the source's lines, with everything about one date joined on one line."""
    text = flow.reflow_paragraphs(flow.strip_email_wrapping(source), _starts_new_date).text
    text = _DOTTED_DATE_PATTERN.sub(r"\1/\2 ", _INVITATION.sub(r"\1, \2, \3", text))
    text = _OTHER_BODY_DATE_PATTERN.sub(r"\n\1", text)
    lines, month = [], ""
    for line in _LINE_OR_SENTENCE.split(text):
        month = line.split()[0] if _MONTH_HEADING_PATTERN.fullmatch(line) else month
        lacks_month = month and not _contains_date(line)
        lines.append(_DAY_WITHOUT_MONTH_PATTERN.sub(rf"\g<0> {month}", line) if lacks_month else line)
    return _join_date_cards(lines)


def _join_date_cards(lines: list[str]) -> list[str]:
    """Join each date with the lines below it, if those lines give the times."""
    date_indexes = [n for n, line in enumerate(lines) if _contains_date(line)]
    starts = [n - 1 if n and _DATE_LABEL_PATTERN.match(lines[n]) else n for n in date_indexes]
    cards = [lines[start:end][:_MAX_CARD_LINES] for start, end in pairwise([*starts, len(lines)])]
    timed_cards = [card for card in cards if any(_has_time_without_date(line) for line in card)]
    if len(timed_cards) < max(2, len(cards) / 3):
        return lines
    joined = [
        "\t".join(_LABEL.sub("", line) for line in card if not _IRRELEVANT_LINE_PATTERN.fullmatch(line))
        for card in cards
    ]
    return [*lines[: starts[0]], *joined]


def _has_time_without_date(line: str) -> bool:
    return not _contains_date(line) and isinstance(times.extract_times(times.normalize_text(line))[0], time)


def _parse_month_grid(table: SourceTable, titles: list[str], mapper: Mapper) -> Iterator[CalendarEntry]:
    """Yield the days of a table with a column for each month and a row for each body."""
    for header_index, head in enumerate(table.lines[:_MAX_TITLE_ROWS]):
        months = [n for n, cell in enumerate(head.cells) if times.MONTH.fullmatch(cell.text)]
        if len(months) < _MIN_MONTH_COLUMNS:
            continue
        year = times.find_year(*(cell.text for cell in table.lines[: header_index + 1]), table.name, *titles)
        for line in table.lines[header_index + 1 :]:
            other_cells = [cell for n, cell in enumerate(line.cells) if n not in months]
            other_texts = [times.normalize_text(cell.text) for cell in other_cells]
            starts_at, ends_at, words = times.extract_times("\t".join(other_texts))
            for column in months:
                for match in _DAY_OF_MONTH_PATTERN.finditer(times.normalize_text(line.at(column).text)):
                    day = f"{match['day']} {head.at(column).text}"
                    entry = CalendarEntry(times.parse_date_or_text(day, year), words.strip(_STRIP_CHARS), loose=True)
                    entry.starts_at, entry.ends_at, _ = times.extract_times(match["rest"])
                    if not entry.starts_at:
                        entry.starts_at, entry.ends_at = starts_at, ends_at
                    if re.search(r"[*†)¹²]", line.at(column).text):
                        entry.doubt = "Dagen har en not. Gäller annan tid eller plats?"
                    entry.read, entry.where = f"{day}: {line.text}", table.where(line)
                    mapper.skip_cells(head.cells)
                    origins = from_cells(line.at(column), *other_cells)
                    entry.origins = dict.fromkeys(("held_on", "starts_at", "ends_at", "place"), origins)
                    yield entry
        return


def parse_default_time_and_place(source: Source) -> CalendarEntry:
    """Parse the time and place that a list states once for all its meetings."""
    defaults = CalendarEntry("")
    hours, places = set(), set()
    origins = {"starts_at": from_cells(), "place": from_cells()}
    for line in map(times.normalize_text, _list_lines_per_date(source)):
        if not times.DAY.search(line) and not re.search(r"[\t;]", line):
            starts_at, ends_at, rest = times.extract_times(line)
            if isinstance(starts_at, time):
                hours.add((starts_at, ends_at))
                origins["starts_at"] += from_passage(line)
            if place := _DEFAULT_PLACE_PATTERN.search(rest):
                places.add(place[1].strip(_STRIP_CHARS))
                origins["place"] += from_passage(line)
    if len(hours) == 1:
        defaults.starts_at, defaults.ends_at = hours.pop()
    defaults.place = places.pop() if len(places) == 1 else ""
    defaults.origins = origins | {"ends_at": origins["starts_at"]}
    return defaults


def _parse_table_entries(head: TableHeader, titles: list[str], mapper: Mapper) -> Iterator[CalendarEntry]:
    """Yield an entry for each dated row of a table."""
    year = times.find_year(*(title_line.text for title_line in head.above), head.table.name, *titles)
    date_column = "day" if "day" in head.columns else "board"
    in_english = head.text(head.line, date_column).lower() == "start date" and not any(
        re.match(r"(?:1[3-9]|[23]\d)/", head.text(line, date_column)) for line in head.below
    )
    heading = ""
    sheet = "" if re.match(r"(?i)blad|sheet|\d", head.table.name) else head.table.name
    for line in head.below:
        cells = {name: times.normalize_text(head.text(line, name)) for name in _COLUMNS}
        if re.fullmatch(r"(?:\w+ )?\d\d?", cells[date_column]):
            separator = "/" if cells["month"].isdecimal() else " "
            cells[date_column] = f"{cells[date_column]}{separator}{cells['month']} {cells['year']}".strip()
        cells = {name: re.sub(r"(?<=\d)T(?=\d\d:)", " ", text) for name, text in cells.items()}
        if in_english:
            cells |= {name: _convert_us_date(cells[name]) for name in ("day", "ends_on")}
        if len(set(line.filled)) == 1 and not times.DAY.search(cells[date_column]):
            year, heading = times.find_year(line.text) or year, line.text
            mapper.skip_cells(line.cells if _is_period_heading(line.text) else ())
        elif re.search(r"\d", cells[date_column]):
            entry = _parse_row_entry(cells[date_column], cells, year)
            entry.title = head.text(line, "what") or _get_crossed_column_names(head, line)
            entry.cancelled = line.struck_or_hidden
            entry.doubt = _describe_date_doubt(entry, cells[date_column], year)
            # Without a time, the remark names the day instead of annotating it
            if not entry.starts_at:
                entry.title = entry.title or head.text(line, "remark")
            remark = head.text(line, "remark") if entry.starts_at else ""
            entry.remarks = tuple(filter(None, (head.text(line, "state"), remark)))
            entry.origins = _list_row_origins(head, line, date_column, entry)
            place = filter(None, (head.text(line, name) for name in ("place", "street", "town")))
            entry.place = " ".join("\n".join(place).replace("\n", ", ").split()) or entry.place
            entry.under, entry.read, entry.where = (heading or sheet, line.text, head.table.where(line))
            yield entry
        if date_column == "board":
            yield from _parse_other_date_columns(head, line, year)


def _list_row_origins(head: TableHeader, line: SourceLine, date_column: str, entry: CalendarEntry) -> Origins:
    """Name a row's cells. Its title and crosses are among those of the day: they say whose it is."""

    def name_cells(*names: str) -> tuple[Origin, ...]:
        return from_cells(*(head.cell(line, name) for name in names))

    crosses = from_cells(*(cell for cell in line.cells if cell.text.lower() in _CROSSES))
    last_day = name_cells("ends_on") if _contains_date(head.text(line, "ends_on")) else ()
    hours = name_cells("starts_at", date_column) if entry.starts_at else ()
    return {
        "held_on": name_cells(date_column, "month", "year", "what") + crosses + (() if entry.ends_on else last_day),
        "starts_at": hours,
        "ends_at": name_cells("ends_at") + hours,
        "ends_on": name_cells("ends_on", "ends_at", date_column),
        "place": name_cells("place", "street", "town") or name_cells(date_column),
        "": name_cells("state", "remark", "starts_at"),
    }


def _describe_date_doubt(entry: CalendarEntry, date_text: str, year: int | None) -> str:
    """Warn about a cell with two dates, or a year that Excel may have filled in."""
    if len(times.DAY.findall(date_text)) > 1:
        return "Rutan har flera dagar. Vilken gäller?"
    is_earlier_year = year and isinstance(entry.day, date) and entry.day.year < year
    return f"Rubriken gäller {year}. Har Excel lagt till fel år?" if is_earlier_year else ""


def _get_crossed_column_names(head: TableHeader, line: SourceLine) -> str:
    """Return the names of the row's crossed columns, or else the board column's name."""
    crosses = (n for n, cell in enumerate(line.cells) if cell.text.lower() in _CROSSES)
    return ", ".join(head.line.at(n).text for n in crosses) or head.text(head.line, "board")


def _convert_us_date(text: str) -> str:
    return re.sub(r"^(\d\d?)/(\d\d?)/(\d{4})", r"\3-\1-\2", text)


def _parse_row_entry(date_text: str, cells: dict[str, str], year: int | None) -> CalendarEntry:
    """Parse a row's dates and times into an entry, repairing times that Excel changed."""
    match = times.DAY.search(date_text)
    if match:
        entry = _build_entry(match, date_text[match.end() :], year)
    else:
        entry = CalendarEntry(times.parse_date_or_text(date_text, year))
    entry.place, entry.title = entry.title, ""
    for name in ("starts_at", "ends_at"):  # 15.30 is the number 15,3 to Excel
        cells[name] = re.sub(r"^(\d\d?),3$", r"\1.30", cells[name])
    if re.fullmatch(r"\d{4}-\d\d-\d\d", cells["starts_at"]):  # 9-12 is a day to Excel
        entry.starts_at = cells["starts_at"]
    elif cells["starts_at"]:
        entry.starts_at, entry.ends_at, _ = times.extract_times("kl " + cells["starts_at"].lower().lstrip("kl. "))
    end_match = times.DAY.search(f"{cells['ends_on']} {cells['ends_at']}")
    if ends_at := times.DAY.sub("", cells["ends_at"]).strip():
        entry.ends_at = times.parse_time_or_text(ends_at)
    if entry.starts_at == entry.ends_at == time():  # Outlook's whole day
        entry.starts_at = entry.ends_at = ""
    elif end_match and entry.starts_at and times.parse_date_or_text(end_match["day"], year) != entry.day:
        entry.ends_on = times.parse_date_or_text(end_match["day"], year)
    return entry


def _parse_other_date_columns(head: TableHeader, line: SourceLine, year: int | None) -> Iterator[CalendarEntry]:
    """Yield the other days of a table that has a column for each body or deadline."""
    for column, cell in enumerate(line.cells):
        month = head.text(line, "month") if cell.text.isdecimal() else ""
        match = times.DAY.search(times.normalize_text(f"{cell.text} {month}"))
        if match and column not in head.columns.values():
            column_name = head.line.at(column).text
            if not re.match(r"(?i)vecka|v\.?$|nr", column_name):
                origins = {"held_on": from_cells(cell, head.cell(line, "month"))}
                day = times.parse_date_or_text(match["day"], year)
                yield CalendarEntry(day, column_name, read=line.text, origins=origins)


def _parse_line_entries(source: Source, mapper: Mapper) -> Iterator[CalendarEntry]:
    """Yield an entry for each date in the text, with the heading above it."""
    year, heading = times.find_year(source.name), ""
    for line in _list_lines_per_date(source):
        text = times.normalize_text(line)
        date_matches = list(times.DAY.finditer(text))
        if not date_matches:
            year = times.find_year(text) or year
            mapper.skip_text(text if _is_period_heading(text) else "")
            heading = heading if times.extract_times(text)[0] else text
            continue
        if not date_matches[1:] and _LIST_METADATA_PATTERN.search(text[: date_matches[0].start()]):
            continue
        before = re.sub(r"(?i)\bv(?:ecka|\.)? ?\d\d?\b", "", text[: date_matches[0].start()])
        before = re.sub(r" (?:är|träffas|hålls|sammanträder) $", "", before)
        year = times.find_year(before) or year
        before = "" if re.match(r"(?i)att |.*beslut.* att ", before) else before
        ends = [match.start() for match in date_matches[1:]] + [len(text)]
        rests = [text[match.end() : end] for match, end in zip(date_matches, ends, strict=True)]
        if not any(re.sub(r"\W|och|samt", "", tail) for tail in rests[:-1]):
            rests = rests[-1:] * len(date_matches)  # "13/2, 24/4 och 12/6 kl 9–12"
        for date_match, rest in zip(date_matches, rests, strict=True):
            entry = _build_entry(date_match, f"{before}\t{rest}", times.find_year(date_matches[-1][0]) or year)
            entry.under, entry.read, entry.loose = heading, line, True
            entry.set_passage(line)
            yield entry


def _build_entry(date_match: re.Match[str], rest: str, year: int | None) -> CalendarEntry:
    """Build an entry from a date and the times after it; other text goes in ``title``."""
    starts_at, ends_at, rest = times.extract_times(rest)
    words = "\t".join(filter(None, (part.strip(_STRIP_CHARS) for part in re.split(r"[\t\n]", rest))))
    weekday = "" if date_match["first"] else (date_match["weekday"] or "").replace(",", "")
    entry = CalendarEntry(times.parse_date_or_text(weekday + date_match["day"], year), words, starts_at, ends_at)
    if isinstance(times.parse_date_or_text(date_match["day"]), str) and not date_match["first"]:
        entry.yearless = weekday + date_match["day"]
    if isinstance(entry.day, str) and year and not times.YEAR.search(entry.day[-5:]):
        # So that its error is reported
        entry.day = f"{entry.day} {year}" if weekday else entry.day
    if date_match["first"] and isinstance(entry.day, date):  # "11–12 juni"
        first = times.parse_date_or_text(f"{entry.day:%Y-%m}-{date_match['first']}")
        entry.day, entry.ends_on = first, entry.day
    return entry
