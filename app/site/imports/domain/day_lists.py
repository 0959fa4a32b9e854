"""Parse calendar entries from tables with named columns or from dated lines. Pure."""

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, time
from itertools import pairwise

from app.site.imports.domain import flow, times
from app.site.imports.domain.heads import Head, find_head, parted, synonyms, upright
from app.site.imports.domain.icalendar_file import CalendarEntry
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.source import Source, SourceLine, SourceTable

_COLUMNS = synonyms(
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
_AROUND = " \t,;:.-|•*"
_PLACE_OF_ALL = re.compile(
    r"(?:\b(?:plats|lokal):\s*|\b(?:hålls|äger rum|sammanträder|ses|träffas|alla möten)"
    r"\b.*?\b(?:på|i|hos) )"
    r"(.+?)(?:,? (?:om|där) (?:inte|inget|ej)\b.*)?$",
    re.IGNORECASE,
)
_INVITATION = re.compile(r"(?m)^Ämne: (.*)\n(?:När|Tid): (.*?)(?: \(UTC.*)?\n(?:Plats|Var): (.*)")
_WITH_A_POINT = re.compile(r"(?m)(?:^|(?<=dag ))(\d\d?)\.(0?[1-9]|1[0-2])\.? ")  # "13.2"
_LINE_OR_SENTENCE = re.compile(
    r"\n|(?:(?<=\d\.)|(?<=[a-zåäö]{3}\.)) (?=[A-ZÅÄÖ]\w+ [a-zåäö ]*\d+[/ ])"
)
_ANOTHER_S_DAY = re.compile(
    rf"(?im) ?\(((?:presidi|bered|au\b|handlingar)[^()]*?{times.DAY.pattern})\)$"
)
_IN_A_MONTH = re.compile(
    r"(?<![\d.:-])(?:\d{4}-\d\d-)?(?P<day>\d\d?)(?:/\d\d?)?\b(?P<rest>(?:[^,]*\bkl[^,]*)?)"
)
_A_MONTH_S_HEADING = re.compile(rf"{times.MONTH.pattern}(?: 20\d\d)?:?", re.IGNORECASE)
_BESIDE_THE_POINT = re.compile(
    rf"{_A_MONTH_S_HEADING.pattern}|(?:ärenden?|tema|innehåll|dagordning):.*", re.IGNORECASE
)
_WITHOUT_ITS_MONTH = re.compile(r"(?i)^\W*(?:\w+dag(?:en)? (?:den )?)?\d\d?(?![\d/-]|[.:]\d)")
_AFTER_A_TITLE = re.compile(r"(?i)(?:datum|dag|när):")
_LABEL = re.compile(r"(?i)^(?:[-•]\s+)?(?:datum|dag|när|tid|plats|lokal|var|möte \d\d?):\s*")
_CROSSES = {"x", "✓", "✔"}
_CARD = 5  # lines
_TITLES = 10  # rows above a head
_A_TERM = 4  # months
_ABOUT_THE_LIST = re.compile(
    r"(?i)fastställ|beslutad|antagen|uppdaterad|reviderad|utskri|§|protokoll"
)


def read(source: Source, mapper: Mapper) -> list[CalendarEntry]:
    """Parse calendar entries from tables with named columns and from lines of text."""
    titles = [one.text for one in source.paragraphs if not times.DAY.search(times.flat(one.text))]
    parts = [part for table in source.tables for part in parted(upright(table, _COLUMNS), _COLUMNS)]
    heads = [mapper.map_columns(part, _head(part), _COLUMNS) for part in parts]
    entries = [
        entry
        for head in heads
        if head and not head.table.hidden and head.columns.keys() & {"day", "board"}
        for entry in _of_table(head, [*titles, source.name], mapper)
    ] or [
        entry
        for table in source.tables
        for entry in _of_months(table, [*titles, source.name], mapper)
    ]
    if entries and source.separated:
        return entries
    # Lines beside the tables: "Presidiet: 29 maj".
    text = replace(source, blocks=tuple(source.paragraphs)) if entries else source
    known = {entry.day for entry in entries}
    lines = [entry for entry in _of_lines(text, mapper) if entry.day not in known]
    for entry in lines:
        mapper.use_text(entry.read)
    return entries + lines


def _head(table: SourceTable) -> Head | None:
    """Find a table's header; a column called "Sammanträde" may hold the dates themselves."""
    head = find_head(table, _COLUMNS)
    if head and "month" in head.columns:  # then "Start" is an hour
        head = find_head(table, _COLUMNS | {"day": ("datum", "startdatum", "mötesdatum", "dag")})
    if head is None or _has_a_day(head.line.text):
        return None
    if head.columns.keys() & {"day", "board"}:
        return head
    if all(_has_a_day(head.text(line, "what")) for line in head.below if line.filled[1:]):
        named = {"board" if name == "what" else name: n for name, n in head.columns.items()}
        return replace(head, columns=named)
    return None


def _has_a_day(line: str) -> bool:
    return times.DAY.search(times.flat(line)) is not None


def _is_period(heading: str) -> bool:
    """Say whether a short heading names a year, a month or a term."""
    is_part = _A_MONTH_S_HEADING.fullmatch(heading) or re.fullmatch(
        r"(?i)(?:vår|höst)(?:en)?:?", heading
    )
    return bool(is_part or times.year_in(heading)) and len(heading.split()) <= _CARD


def _is_another(_above: str, line: str) -> bool:
    """Say whether a PDF line starts a new date; "12" and "juni" may be on separate lines."""
    return _has_a_day(line) and not (line[0].islower() and times.MONTH.match(line))


def _lines(source: Source) -> list[str]:
    """Return the source's lines, with everything about one date joined on one line."""
    text = flow.flowed(flow.unwrapped(source), _is_another).text
    text = _WITH_A_POINT.sub(r"\1/\2 ", _INVITATION.sub(r"\1, \2, \3", text))
    text = _ANOTHER_S_DAY.sub(r"\n\1", text)
    lines, month = [], ""
    for line in _LINE_OR_SENTENCE.split(text):
        month = line.split()[0] if _A_MONTH_S_HEADING.fullmatch(line) else month
        lacks = month and not _has_a_day(line)
        lines.append(_WITHOUT_ITS_MONTH.sub(rf"\g<0> {month}", line) if lacks else line)
    return _cards(lines)


def _cards(lines: list[str]) -> list[str]:
    """Join each date with the lines below it, if those lines give the times."""
    days = [n for n, line in enumerate(lines) if _has_a_day(line)]
    starts = [n - 1 if n and _AFTER_A_TITLE.match(lines[n]) else n for n in days]
    cards = [lines[start:end][:_CARD] for start, end in pairwise([*starts, len(lines)])]
    below = [card for card in cards if any(_only_hours(line) for line in card)]
    if len(below) < max(2, len(cards) / 3):
        return lines
    own = ([one for one in card if not _BESIDE_THE_POINT.fullmatch(one)] for card in cards)
    joined = ("\t".join(_LABEL.sub("", line) for line in card) for card in own)
    return [*lines[: starts[0]], *joined]


def _only_hours(line: str) -> bool:
    return not _has_a_day(line) and isinstance(times.hours(times.flat(line))[0], time)


def _of_months(table: SourceTable, titles: list[str], mapper: Mapper) -> Iterator[CalendarEntry]:
    """Yield the days of a table with a column for each month and a row for each body."""
    for place, head in enumerate(table.lines[:_TITLES]):
        months = [n for n, one in enumerate(head.cells) if times.MONTH.fullmatch(one.text)]
        if len(months) < _A_TERM:
            continue
        year = times.year_in(*(one.text for one in table.lines[: place + 1]), table.name, *titles)
        for line in table.lines[place + 1 :]:
            beside = [times.flat(one.text) for n, one in enumerate(line.cells) if n not in months]
            starts_at, ends_at, words = times.hours("\t".join(beside))
            for column in months:
                for found in _IN_A_MONTH.finditer(times.flat(line.at(column).text)):
                    day = f"{found['day']} {head.at(column).text}"
                    entry = CalendarEntry(times.day(day, year), "", *times.hours(found["rest"])[:2])
                    if not entry.starts_at:
                        entry.starts_at, entry.ends_at = starts_at, ends_at
                    entry.what, entry.loose = words.strip(_AROUND), True
                    if re.search(r"[*†)¹²]", line.at(column).text):
                        entry.doubt = "Dagen har en not. Gäller annan tid eller plats?"
                    entry.read, entry.where = f"{day}: {line.text}", table.where(line)
                    others = (cell for n, cell in enumerate(line.cells) if n not in months)
                    mapper.use_cells([*head.cells, *others, line.at(column)])
                    yield entry
        return


def usual(source: Source, mapper: Mapper) -> CalendarEntry:
    """Parse the time and place that a list states once for all its meetings."""
    found = CalendarEntry("")
    hours, places = set(), set()
    for line in map(times.flat, _lines(source)):
        if not times.DAY.search(line) and not re.search(r"[\t;]", line):
            starts_at, ends_at, rest = times.hours(line)
            if isinstance(starts_at, time):
                hours.add((starts_at, ends_at))
            if place := _PLACE_OF_ALL.search(rest):
                places.add(place[1].strip(_AROUND))
            mapper.use_text(line if place or isinstance(starts_at, time) else "")
    if len(hours) == 1:
        found.starts_at, found.ends_at = hours.pop()
    found.place = places.pop() if len(places) == 1 else ""
    return found


def _of_table(head: Head, titles: list[str], mapper: Mapper) -> Iterator[CalendarEntry]:
    year = times.year_in(*(one.text for one in head.above), head.table.name, *titles)
    own = "day" if "day" in head.columns else "board"
    in_english = head.text(head.line, own).lower() == "start date" and not any(
        re.match(r"(?:1[3-9]|[23]\d)/", head.text(line, own)) for line in head.below
    )
    under = ""
    sheet = "" if re.match(r"(?i)blad|sheet|\d", head.table.name) else head.table.name
    for line in head.below:
        cells = {name: times.flat(head.text(line, name)) for name in _COLUMNS}
        if re.fullmatch(r"(?:\w+ )?\d\d?", cells[own]):
            between = "/" if cells["month"].isdecimal() else " "
            cells[own] = f"{cells[own]}{between}{cells['month']} {cells['year']}".strip()
        cells = {name: re.sub(r"(?<=\d)T(?=\d\d:)", " ", text) for name, text in cells.items()}
        if in_english:
            cells |= {name: _month_first(cells[name]) for name in ("day", "ends_on")}
        if len(set(line.filled)) == 1 and not times.DAY.search(cells[own]):
            year, under = times.year_in(line.text) or year, line.text
            mapper.use_cells(line.cells if _is_period(line.text) else ())
        elif re.search(r"\d", cells[own]):
            entry = _of_cells(cells[own], cells, year)
            entry.what = head.text(line, "what") or _crossed(head, line)
            entry.cancelled, entry.doubt = line.struck_or_hidden, _odd(entry, cells[own], year)
            if not entry.starts_at:  # a meeting's remark is about it; another day's is its name
                entry.what = entry.what or head.text(line, "remark")
            mapper.use_line(head, line)
            remark = head.text(line, "remark") if entry.starts_at else ""
            entry.remarks = tuple(filter(None, (head.text(line, "state"), remark)))
            mapper.use_cells(cell for cell in line.cells if cell.text.lower() in _CROSSES)
            place = filter(None, (head.text(line, name) for name in ("place", "street", "town")))
            entry.place = " ".join("\n".join(place).replace("\n", ", ").split()) or entry.place
            entry.under, entry.read, entry.where = under or sheet, line.text, head.table.where(line)
            yield entry
        if own == "board":
            yield from _beside(head, line, year, mapper)


def _odd(entry: CalendarEntry, written: str, year: int | None) -> str:
    """Warn about a cell with two dates, or a year that Excel may have filled in."""
    if len(times.DAY.findall(written)) > 1:
        return "Rutan har flera dagar. Vilken gäller?"
    earlier = year and isinstance(entry.day, date) and entry.day.year < year
    return f"Rubriken gäller {year}. Har Excel lagt till fel år?" if earlier else ""


def _crossed(head: Head, line: SourceLine) -> str:
    """Return the names of the row's crossed columns, or else the board column's name."""
    crosses = (n for n, one in enumerate(line.cells) if one.text.lower() in _CROSSES)
    return ", ".join(head.line.at(n).text for n in crosses) or head.text(head.line, "board")


def _month_first(text: str) -> str:
    return re.sub(r"^(\d\d?)/(\d\d?)/(\d{4})", r"\3-\1-\2", text)


def _of_cells(when: str, cells: dict[str, str], year: int | None) -> CalendarEntry:
    found = times.DAY.search(when)
    entry = (
        _entry(found, when[found.end() :], year) if found else CalendarEntry(times.day(when, year))
    )
    entry.place, entry.what = entry.what, ""
    for name in ("starts_at", "ends_at"):  # 15.30 is the number 15,3 to Excel
        cells[name] = re.sub(r"^(\d\d?),3$", r"\1.30", cells[name])
    if re.fullmatch(r"\d{4}-\d\d-\d\d", cells["starts_at"]):  # 9-12 is a day to Excel
        entry.starts_at = cells["starts_at"]
    elif cells["starts_at"]:
        starts_at, ends_at, _ = times.hours("kl " + cells["starts_at"].lower().lstrip("kl. "))
        entry.starts_at, entry.ends_at = starts_at, ends_at
    last = times.DAY.search(f"{cells['ends_on']} {cells['ends_at']}")
    if ends_at := times.DAY.sub("", cells["ends_at"]).strip():
        entry.ends_at = times.clock(ends_at)
    if entry.starts_at == entry.ends_at == time():  # Outlook's whole day
        entry.starts_at = entry.ends_at = ""
    elif last and entry.starts_at and times.day(last["day"], year) != entry.day:
        entry.ends_on = times.day(last["day"], year)
    return entry


def _beside(
    head: Head, line: SourceLine, year: int | None, mapper: Mapper
) -> Iterator[CalendarEntry]:
    """Yield the other days of a table that has a column for each body or deadline."""
    for column, cell in enumerate(line.cells):
        month = head.text(line, "month") if cell.text.isdecimal() else ""
        found = times.DAY.search(times.flat(f"{cell.text} {month}"))
        if found and column not in head.columns.values():
            what = head.line.at(column).text
            if not re.match(r"(?i)vecka|v\.?$|nr", what):
                mapper.use_cells([cell, head.cell(line, "month")])
                yield CalendarEntry(times.day(found["day"], year), what, read=line.text)


def _of_lines(source: Source, mapper: Mapper) -> Iterator[CalendarEntry]:
    year, under = times.year_in(source.name), ""
    for line in _lines(source):
        text = times.flat(line)
        days = list(times.DAY.finditer(text))
        if not days:
            year = times.year_in(text) or year
            mapper.use_text(text if _is_period(text) else "")
            under = under if times.hours(text)[0] else text
        if not days or (not days[1:] and _ABOUT_THE_LIST.search(text[: days[0].start()])):
            continue
        before = re.sub(r"(?i)\bv(?:ecka|\.)? ?\d\d?\b", "", text[: days[0].start()])
        before = re.sub(r" (?:är|träffas|hålls|sammanträder) $", "", before)
        year = times.year_in(before) or year
        before = "" if re.match(r"(?i)att |.*beslut.* att ", before) else before
        ends = [one.start() for one in days[1:]] + [len(text)]
        rests = [text[one.end() : end] for one, end in zip(days, ends, strict=True)]
        if not any(re.sub(r"\W|och|samt", "", one) for one in rests[:-1]):
            rests = rests[-1:] * len(days)  # "13/2, 24/4 och 12/6 kl 9–12"
        for found, rest in zip(days, rests, strict=True):
            entry = _entry(found, f"{before}\t{rest}", times.year_in(days[-1][0]) or year)
            entry.under, entry.read, entry.loose = under, line, True
            yield entry


def _entry(found: re.Match[str], rest: str, year: int | None) -> CalendarEntry:
    """Build an entry from a date and the times after it; other text goes in ``what``."""
    starts_at, ends_at, rest = times.hours(rest)
    words = "\t".join(filter(None, (one.strip(_AROUND) for one in re.split(r"[\t\n]", rest))))
    weekday = "" if found["first"] else (found["weekday"] or "").replace(",", "")
    entry = CalendarEntry(times.day(weekday + found["day"], year), words, starts_at, ends_at)
    if isinstance(times.day(found["day"]), str) and not found["first"]:
        entry.yearless = weekday + found["day"]
    if isinstance(entry.day, str) and year and not times.YEAR.search(entry.day[-5:]):
        # So that its error is reported
        entry.day = f"{entry.day} {year}" if weekday else entry.day
    if found["first"] and isinstance(entry.day, date):  # "11–12 juni"
        first = times.day(f"{entry.day:%Y-%m}-{found['first']}")
        entry.day, entry.ends_on = first, entry.day
    return entry
