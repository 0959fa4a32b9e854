"""Extract the board's meetings from a calendar or date list, as rows to review. Pure."""

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, time
from itertools import pairwise
from typing import Any

from app.site.imports.domain import day_lists, icalendar_file, times
from app.site.imports.domain.icalendar_file import CalendarEntry
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.rows import Context, Field, Group, ImportRow, Type, taken, texts
from app.site.imports.domain.source import Source, key

MEETING = Group(
    "meeting",
    "Styrelsens sammanträden",
    (
        Field("held_on", "Datum", Type.DAY, required=True),
        Field("starts_at", "Starttid", Type.CLOCK, required=True, shared=True),
        Field("ends_at", "Sluttid", Type.CLOCK, required=True, shared=True),
        Field("place", "Plats", required=True, shared=True),
        Field("ends_on", "Slutar en annan dag", Type.DAY),
    ),
    title=("held_on",),
    note="Dagarna läggs i årsplanen. De blir sammanträden när du fastställer planen.",
)
OTHER = Group(
    "other",
    "Andra dagar",
    (Field("day", "Datum", Type.DAY), Field("what", "Vad")),
    title=("day", "what"),
    saved=False,
    note="De här dagarna är inte styrelsens sammanträden och sparas inte.",
    rather="Det är ett styrelsesammanträde",
)
GROUPS = (MEETING, OTHER)

SENTENCES = {
    "moving_in.damaged_calendar": (
        "{name} ser ut som en kalender men går inte att läsa. Spara kalendern på nytt som .ics."
    ),
}

_THE_BOARD = re.compile(
    r"\b(?:(?P<surely>(?:förbunds)?styrelse(?:möte|sammanträde)\w*)"
    r"|(?:förbunds)?styrelse(?:ns?)?|sammanträde[nt]?)\b",
    re.IGNORECASE,
)
_SOMETHING_ELSE = re.compile(
    r"presidi|bered|utskott|grupp|\bau\b|sista|senast|kallelse|utskick|handlingar|stopp|deadline"
    r"|justering|konferens(?!rum|sal|lokal)|utbildning|samråd|ägar|förmöte|inför|revis|övrig|andra"
    r"|kommunstyrelse|regionstyrelse|fullmäktige|nämnd|planeringsdag|semester|stängt",
    re.IGNORECASE,
)
_OFF = re.compile(
    r"inställ|avbokad|avbrut|cancell?ed|reserv|utgår|vid behov|flytta\w* till", re.IGNORECASE
)
_A_REMARK = re.compile(
    r"\bobs\b|flytta|lunch|middag|därefter|årsredovis|bokslut|budget|prelimin|\bprel\b|ny tid",
    re.IGNORECASE,
)
_EARLY = time(6)
_ABOUT_IT = re.compile(r"(?<=[a-zåäö]{3})\. [A-ZÅÄÖ][^\t]*$|^(?:Våren|Hösten)\b\s*")
_PASSED = "Dagen har varit. Ta inte med ett sammanträde som har hållits: importera protokollet."
_GOES = re.compile(r"(?i)^mötet\b.*\b(?:utgår|inställ|ställs in)")  # said below the list
_HELD = {"held": "Blir av", "off": "Blir inte av"}
_ON = re.compile(r"(?i)bokat|bokad|planera[dt]|bekräfta[dt]|fastställ[dt]|klar[t]?|ja")
_NAMES_ANOTHER = re.compile(r"(?i:styrelse\w*) [A-ZÅÄÖ]|[A-ZÅÄÖ]\w*[A-ZÅÄÖ ]\w+\W+(?i:styrelse)")
_ITS_SUBJECT = re.compile(r"(?:\(| [-–] |[,:] | med | om | och )[a-zåäö].*")
_USUAL_WORDS = (
    "extra ordinarie konstituerande samordningsförbundets finsam våren hösten för "
    "sammanträdesplan sammanträdesdagar sammanträdestider mötesplan mötestider möten kalender"
)
_HEADING_WORDS = 4
_WHOSE = {"ours": "Förbundets styrelse", "other": "Något annat"}
_TURN_DAYS, _YEAR_DAYS = 150, 365  # a step back that is longer than the first begins a new year
_APART = re.compile(r"\t|, | - |: ")


def _names_the_board(text: str) -> bool:
    """Say whether it is "Styrelsemöte och konferens", and not "Kallelse till styrelsemötet"."""
    board, other = _THE_BOARD.search(text), _SOMETHING_ELSE.search(text)
    if board is None or other is None:
        return board is not None
    return bool(board["surely"]) and board.start() < other.start()


def _split(entry: CalendarEntry) -> None:
    """Split an entry's text into title and place, if some part names the kind of event."""
    entry.what = _ABOUT_IT.sub("", entry.what)
    parts = _APART.split(entry.what)
    named = next((one for one in parts if _THE_BOARD.search(one)), parts[0])
    if _THE_BOARD.search(named) or _SOMETHING_ELSE.search(named):
        named = re.split(r" (?:i|på|hos|via) (?=[A-ZÅÄÖ]|kansli)", named)[0]
        entry.what, entry.place = named, _place(entry.what.replace(named, "", 1))


def _place(words: str) -> str:
    plain = re.sub(
        r"(?i)^(?:hålls(?: mötet)?\s+)?(?:i|på|hos|via|plats:|lokal:) ", "", words.strip(" \t,:-")
    )
    plain = re.sub(r"(?i)^(?:kaffe|fika|samling)[^,]*, (?:möte\W*)?", "", plain)
    plain = re.sub(r"^\(?[\s,]*([^()]*)\)$", r"\1", plain)
    return re.sub(r"[\s,]*\t[\s,]*", ", ", plain)


def _read_entries(source: Source, mapper: Mapper) -> tuple[list[CalendarEntry], CalendarEntry]:
    """Return the days, and the hours and place that a list gives once for all."""
    if icalendar_file.is_one(source.raw):
        entries, usual = icalendar_file.read(source.name, source.raw), CalendarEntry("")
        mapper.use_text(source.raw)
    else:
        entries, usual = day_lists.read(source, mapper), day_lists.usual(source, mapper)
    for entry in entries:
        if entry.loose:
            _split(entry)
        if _THE_BOARD.search(entry.under) or _SOMETHING_ELSE.search(entry.under):
            mapper.use_text(entry.under)
    return entries, usual


def read(source: Source, context: Context, mapper: Mapper) -> list[ImportRow]:
    """Parse a calendar into rows for board meetings and rows for all other days."""
    entries, usual = _read_entries(source, mapper)
    named = any(_names_the_board(one.what) for one in entries)
    timed = any(one.starts_at for one in entries)
    rows: dict[tuple[object, ...], ImportRow] = {}
    titles = {title for entry in entries if (title := _get_title(entry))}
    strange = {title: _list_strange_words(title, context) for title in titles}
    _settle_years(
        [
            entry
            for entry in entries
            if _names_the_board(entry.what)
            or not _SOMETHING_ELSE.search(f"{entry.what} {entry.under}")
        ]
    )
    off = {one.day for one in entries if one.loose and _GOES.search(one.what)}
    told = {one.day for one in entries if one.starts_at}
    for entry in sorted(entries, key=lambda one: str(one.day)):
        if entry.loose and not entry.what and not entry.starts_at and entry.day in told:
            continue  # named among the others first, and then with hours of its own
        entry.cancelled = entry.cancelled or entry.day in off
        row = _row(entry, usual, named=named, timed=timed)
        if row.group == MEETING.name:
            title = _get_title(entry)
            if strange.get(title) and (
                titles - {title} or (context.association and _NAMES_ANOTHER.search(title))
            ):
                row = _ask_whose(row, title, mapper, has_own=not all(strange.values()))
            row = _ask_if_held(row, entry.remarks, mapper)
        if row.group == MEETING.name and isinstance(entry.day, date) and entry.day < context.today:
            row = replace(row, doubts={"": _PASSED, **row.doubts})
        identity = (row.group, *row.values.values())
        row = rows.setdefault(identity, row)
        if entry.cut_off:
            rows[identity] = row.doubted({"": f"{row.doubts.get('', '')} {entry.cut_off}".strip()})
    return list(rows.values())


def _get_title(entry: CalendarEntry) -> str:
    """Return the entry's title if it names the board, else a short heading above it."""
    if _names_the_board(entry.what):
        return entry.what
    is_heading = len(entry.under.split()) <= _HEADING_WORDS and not _SOMETHING_ELSE.search(
        entry.under
    )
    return entry.under if is_heading else ""


def _list_strange_words(title: str, context: Context) -> list[str]:
    """Return the words of a title that name neither the board nor the association."""
    rest = _OFF.sub("", _THE_BOARD.sub("", times.MONTH.sub("", _ITS_SUBJECT.sub("", title))))
    own = key(f"{context.association} {_USUAL_WORDS}")
    if not context.association and re.search(r"(?i)samordningsförb|finsam", title):
        return []
    return [word for word in re.findall(r"[^\W\d]{3,}", rest) if key(word) not in own]


def _ask_if_held(row: ImportRow, remarks: Sequence[str], mapper: Mapper) -> ImportRow:
    """Leave out a meeting whose status is mapped as not held, and mark one whose is unknown."""
    for text in remarks:
        suggestion = "off" if _OFF.search(text) else "held" if _ON.fullmatch(text) else ""
        meaning = mapper.ask("Status eller anmärkning", text, _HELD, suggestion)
        if meaning != "held":
            doubts = {"": f"Det står ”{text[:80]}”. Blir sammanträdet av den dagen?"}
            row = replace(row.doubted(doubts), left_out=row.left_out or meaning == "off")
    return row


def _ask_whose(row: ImportRow, title: str, mapper: Mapper, *, has_own: bool) -> ImportRow:
    """Ask whether an ambiguous title is this board's meeting; leave out another board's."""
    meaning = mapper.ask("Rubrik", title, _WHOSE)
    if meaning == "ours":
        return row
    question = f"Det heter ”{title}”. Är det ert sammanträde?"
    left_out = row.left_out or bool(meaning or (has_own and _NAMES_ANOTHER.search(title)))
    return replace(row, left_out=left_out, doubts={"": question, **row.doubts})


def _settle_years(entries: Sequence[CalendarEntry]) -> None:
    """Give a date without a year the previous date's year, or the next at a new year."""
    pairs = list(pairwise(entry.day for entry in entries if isinstance(entry.day, date)))
    is_rising = sum(a > b for a, b in pairs) <= max(1, sum(a < b for a, b in pairs))
    previous = None
    for entry in entries:
        if entry.yearless and previous and is_rising:
            same, following = (times.day(entry.yearless, previous.year + n) for n in (0, 1))
            turns = not isinstance(same, date) or (previous - same).days > _TURN_DAYS
            day = following if turns else same
            is_behind = not isinstance(entry.day, date) or (previous - entry.day).days > _TURN_DAYS
            if (
                is_behind
                and isinstance(day, date)
                and 0 <= (day - previous).days < _YEAR_DAYS - _TURN_DAYS
            ):
                entry.day = day
                entry.doubt = f"Året står inte vid dagen. Den läses som {day}, efter dagen före."
            elif is_behind:
                entry.doubt = (
                    "Året står inte vid dagen, och dagarna kommer inte i ordning. Stämmer året?"
                )
        previous = entry.day if isinstance(entry.day, date) else previous


def _row(entry: CalendarEntry, usual: CalendarEntry, *, named: bool, timed: bool) -> ImportRow:
    """Build a meeting or other-day row.

    If the list never names the board, an entry that is called nothing else is its meeting.
    """
    if _names_the_board(entry.what):
        return _meeting(entry, usual)
    if not _SOMETHING_ELSE.search(f"{entry.what} {entry.under}"):
        if not entry.what:
            return _meeting(entry, usual)
        if not named and entry.loose and (entry.starts_at or usual.starts_at or not timed):
            return _meeting(replace(entry, place=_place(entry.what)), usual)
        if not named and entry.starts_at:
            return _meeting(entry, usual, unsure=True)
    values = {"day": entry.day, "what": entry.what.partition("\t")[0] or entry.under}
    meeting = {"group": MEETING.name, "values": texts(MEETING, _meeting(entry, usual))}
    return ImportRow(OTHER.name, values, entry.read, entry.where, extra={"rather": meeting})


def _meeting(entry: CalendarEntry, usual: CalendarEntry, *, unsure: bool = False) -> ImportRow:
    off = entry.cancelled or _OFF.search(f"{entry.what} {entry.place}") is not None
    doubts = {"": "Det står inte att det är styrelsen som sammanträder."} if unsure else {}
    hours = entry if entry.starts_at else usual
    if entry.doubt:
        doubts[""] = entry.doubt
    if isinstance(hours.starts_at, time) and hours.starts_at < _EARLY:
        doubts["starts_at"] = "Det är mitt i natten. Menas eftermiddagen?"
    if entry.loose and _A_REMARK.search(entry.place):
        doubts["place"] = f"Det står ”{entry.place}”. Stämmer dag, tid och plats?"
        entry = replace(entry, place="" if usual.place else entry.place)
    values = {
        "held_on": entry.day,
        "starts_at": hours.starts_at,
        "ends_at": hours.ends_at,
        "place": entry.place or usual.place,
        "ends_on": entry.ends_on,
    }
    if off:
        doubts = {"": "Det står att det är inställt, flyttat eller en reservdag."}
    return ImportRow(MEETING.name, values, entry.read, entry.where, doubts, left_out=off)


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return the meetings and the other days as JSON."""
    return {
        "meetings": [
            {name: one or None for name, one in row.as_json().items() if one or name != "ends_on"}
            for row in taken(rows, MEETING.name)
        ],
        "other_days": [row.as_json("day", "what") for row in rows if row.group == OTHER.name],
    }
