"""Extract the board's meetings from a calendar or date list, as rows to review. Pure."""

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, time
from itertools import pairwise
from typing import Any

from app.imports.existing_data.domain import day_lists, icalendar_file, times
from app.imports.existing_data.domain.icalendar_file import CalendarEntry
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.origins import merge_origins
from app.imports.existing_data.domain.rows import (
    Context,
    Field,
    Group,
    ImportRow,
    Type,
    format_row_fields,
    list_included_rows,
)
from app.imports.existing_data.domain.source import Source, comparison_key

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
    )
}

_BOARD_PATTERN = re.compile(
    r"\b(?:(?P<surely>(?:förbunds)?styrelse(?:möte|sammanträde)\w*)"
    r"|(?:förbunds)?styrelse(?:ns?)?|sammanträde[nt]?)\b",
    re.IGNORECASE,
)
_OTHER_EVENT_PATTERN = re.compile(
    r"presidi|bered|utskott|grupp|\bau\b|sista|senast|kallelse|utskick|handlingar|stopp|deadline"
    r"|justering|konferens(?!rum|sal|lokal)|utbildning|samråd|ägar|förmöte|inför|revis|övrig|andra"
    r"|kommunstyrelse|regionstyrelse|fullmäktige|nämnd|planeringsdag|semester|stängt",
    re.IGNORECASE,
)
_CANCELLED_PATTERN = re.compile(
    r"inställ|avbokad|avbrut|cancell?ed|reserv|utgår|vid behov|flytta\w* till", re.IGNORECASE
)
_REMARK_PATTERN = re.compile(
    r"\bobs\b|flytta|lunch|middag|därefter|årsredovis|bokslut|budget|prelimin|\bprel\b|ny tid", re.IGNORECASE
)
_EARLIEST_START = time(6)
_COMMENTARY_PATTERN = re.compile(r"(?<=[a-zåäö]{3})\. [A-ZÅÄÖ][^\t]*$|^(?:Våren|Hösten)\b\s*")
_PAST_DAY_WARNING = "Dagen har varit. Ta inte med ett sammanträde som har hållits: importera protokollet."
_CANCELLATION_NOTE_PATTERN = re.compile(r"(?i)^mötet\b.*\b(?:utgår|inställ|ställs in)")  # said below the list
_STATUS_OPTIONS = {"held": "Blir av", "off": "Blir inte av"}
_CONFIRMED_PATTERN = re.compile(r"(?i)bokat|bokad|planera[dt]|bekräfta[dt]|fastställ[dt]|klar[t]?|ja")
_OTHER_BOARD_PATTERN = re.compile(r"(?i:styrelse\w*) [A-ZÅÄÖ]|[A-ZÅÄÖ]\w*[A-ZÅÄÖ ]\w+\W+(?i:styrelse)")
_SUBJECT_PATTERN = re.compile(r"(?:\(| [-–] |[,:] | med | om | och )[a-zåäö].*")
_USUAL_WORDS = (
    "extra ordinarie konstituerande samordningsförbundets finsam våren hösten för "
    "sammanträdesplan sammanträdesdagar sammanträdestider mötesplan mötestider möten kalender"
)
_HEADING_WORDS = 4
_OWNER_OPTIONS = {"ours": "Förbundets styrelse", "other": "Något annat"}
_TURN_DAYS, _YEAR_DAYS = 150, 365  # a step back that is longer than the first begins a new year
_SEPARATOR_PATTERN = re.compile(r"\t|, | - |: ")


def _is_board_meeting_title(text: str) -> bool:
    """Say whether a title names a board meeting itself, not an event related to one.

    "Styrelsemöte och konferens" does; "Kallelse till styrelsemötet" does not.
    """
    board, other = _BOARD_PATTERN.search(text), _OTHER_EVENT_PATTERN.search(text)
    if board is None or other is None:
        return board is not None
    return bool(board["surely"]) and board.start() < other.start()


def _may_be_board_meeting(entry: CalendarEntry) -> bool:
    return _is_board_meeting_title(entry.title) or not _OTHER_EVENT_PATTERN.search(f"{entry.title} {entry.under}")


def _split_title_and_place(entry: CalendarEntry) -> None:
    """Split an entry's text into title and place, if some part names the kind of event."""
    entry.title = _COMMENTARY_PATTERN.sub("", entry.title)
    parts = _SEPARATOR_PATTERN.split(entry.title)
    title = next((part for part in parts if _BOARD_PATTERN.search(part)), parts[0])
    if _BOARD_PATTERN.search(title) or _OTHER_EVENT_PATTERN.search(title):
        title = re.split(r" (?:i|på|hos|via) (?=[A-ZÅÄÖ]|kansli)", title)[0]
        entry.title, entry.place = title, _clean_place(entry.title.replace(title, "", 1))


def _clean_place(text: str) -> str:
    place = re.sub(r"(?i)^(?:hålls(?: mötet)?\s+)?(?:i|på|hos|via|plats:|lokal:) ", "", text.strip(" \t,:-"))
    place = re.sub(r"(?i)^(?:kaffe|fika|samling)[^,]*, (?:möte\W*)?", "", place)
    place = re.sub(r"^\(?[\s,]*([^()]*)\)$", r"\1", place)
    return re.sub(r"[\s,]*\t[\s,]*", ", ", place)


def _read_entries(source: Source, mapper: Mapper) -> tuple[list[CalendarEntry], CalendarEntry]:
    """Return the days, and the hours and place that a list gives once for all."""
    if icalendar_file.is_icalendar(source.raw):
        entries, usual = icalendar_file.parse_icalendar(source.name, source.raw), CalendarEntry("")
        mapper.skip_text(source.raw)  # Its events are rows, and the rest is for programs
    else:
        entries, usual = (day_lists.read_entries(source, mapper), day_lists.parse_default_time_and_place(source))
    for entry in entries:
        if entry.loose:
            _split_title_and_place(entry)
        if _BOARD_PATTERN.search(entry.under) or _OTHER_EVENT_PATTERN.search(entry.under):
            mapper.skip_text(entry.under)
    return entries, usual


def read_calendar(source: Source, context: Context, mapper: Mapper) -> list[ImportRow]:
    """Parse a calendar into rows for board meetings and rows for all other days."""
    entries, defaults = _read_entries(source, mapper)
    names_board = any(_is_board_meeting_title(entry.title) for entry in entries)
    has_times = any(entry.starts_at for entry in entries)
    rows: dict[tuple[object, ...], ImportRow] = {}
    titles = {title for entry in entries if (title := _get_title(entry))}
    unknown_words_by_title = {title: _list_unknown_title_words(title, context) for title in titles}
    _infer_missing_years([entry for entry in entries if _may_be_board_meeting(entry)])
    cancelled_days = {entry.day for entry in entries if entry.loose and _CANCELLATION_NOTE_PATTERN.search(entry.title)}
    timed_days = {entry.day for entry in entries if entry.starts_at}
    for entry in sorted(entries, key=lambda entry: str(entry.day)):
        if entry.loose and not entry.title and not entry.starts_at and entry.day in timed_days:
            mapper.skip_text(entry.read)
            continue  # The day is listed twice; keep the entry that has times
        entry.cancelled = entry.cancelled or entry.day in cancelled_days
        row = _build_row(entry, defaults, names_board=names_board, has_times=has_times)
        if row.group == MEETING.name:
            title = _get_title(entry)
            if unknown_words_by_title.get(title) and (
                titles - {title} or (context.association and _OTHER_BOARD_PATTERN.search(title))
            ):
                row = _ask_if_own_meeting(row, title, mapper, has_own=not all(unknown_words_by_title.values()))
            row = _apply_status_mapping(row, entry.remarks, mapper)
        if row.group == MEETING.name and isinstance(entry.day, date) and entry.day < context.today:
            row = replace(row, doubts={"": _PAST_DAY_WARNING, **row.doubts})
        identity = (row.group, *row.values.values())
        if first_row := rows.get(identity):
            row = replace(first_row, origins=merge_origins(first_row.origins, row.origins))
        rows[identity] = row
        if entry.cut_off:
            rows[identity] = row.with_doubts({"": f"{row.doubts.get('', '')} {entry.cut_off}".strip()})
    return list(rows.values())


def _get_title(entry: CalendarEntry) -> str:
    """Return the entry's title if it names the board, else a short heading above it."""
    if _is_board_meeting_title(entry.title):
        return entry.title
    is_heading = len(entry.under.split()) <= _HEADING_WORDS and not _OTHER_EVENT_PATTERN.search(entry.under)
    return entry.under if is_heading else ""


def _list_unknown_title_words(title: str, context: Context) -> list[str]:
    """Return the words of a title that name neither the board nor the association."""
    rest = _CANCELLED_PATTERN.sub("", _BOARD_PATTERN.sub("", times.MONTH.sub("", _SUBJECT_PATTERN.sub("", title))))
    known_words = comparison_key(f"{context.association} {_USUAL_WORDS}")
    if not context.association and re.search(r"(?i)samordningsförb|finsam", title):
        return []
    return [word for word in re.findall(r"[^\W\d]{3,}", rest) if comparison_key(word) not in known_words]


def _apply_status_mapping(row: ImportRow, remarks: Sequence[str], mapper: Mapper) -> ImportRow:
    """Leave out a meeting whose status is mapped as not held, and mark one whose is unknown."""
    for text in remarks:
        suggestion = "off" if _CANCELLED_PATTERN.search(text) else "held" if _CONFIRMED_PATTERN.fullmatch(text) else ""
        meaning = mapper.ask("Status eller anmärkning", text, _STATUS_OPTIONS, suggestion)
        if meaning != "held":
            doubts = {"": f"Det står ”{text[:80]}”. Blir sammanträdet av den dagen?"}
            row = replace(row.with_doubts(doubts), left_out=row.left_out or meaning == "off")
    return row


def _ask_if_own_meeting(row: ImportRow, title: str, mapper: Mapper, *, has_own: bool) -> ImportRow:
    """Ask whether an ambiguous title is this board's meeting; leave out another board's."""
    meaning = mapper.ask("Rubrik", title, _OWNER_OPTIONS)
    if meaning == "ours":
        return row
    question = f"Det heter ”{title}”. Är det ert sammanträde?"
    left_out = row.left_out or bool(meaning or (has_own and _OTHER_BOARD_PATTERN.search(title)))
    return replace(row, left_out=left_out, doubts={"": question, **row.doubts})


def _infer_missing_years(entries: Sequence[CalendarEntry]) -> None:
    """Infer the year of yearless dates from the previous date, in place, with a doubt."""
    pairs = list(pairwise(entry.day for entry in entries if isinstance(entry.day, date)))
    is_rising = sum(a > b for a, b in pairs) <= max(1, sum(a < b for a, b in pairs))
    previous = None
    for entry in entries:
        if entry.yearless and previous and is_rising:
            same, following = (times.parse_date_or_text(entry.yearless, previous.year + n) for n in (0, 1))
            turns = not isinstance(same, date) or (previous - same).days > _TURN_DAYS
            day = following if turns else same
            is_behind = not isinstance(entry.day, date) or (previous - entry.day).days > _TURN_DAYS
            if is_behind and isinstance(day, date) and 0 <= (day - previous).days < _YEAR_DAYS - _TURN_DAYS:
                entry.day = day
                entry.doubt = f"Året står inte vid dagen. Den läses som {day}, efter dagen före."
            elif is_behind:
                entry.doubt = "Året står inte vid dagen, och dagarna kommer inte i ordning. Stämmer året?"
        previous = entry.day if isinstance(entry.day, date) else previous


def _build_row(entry: CalendarEntry, defaults: CalendarEntry, *, names_board: bool, has_times: bool) -> ImportRow:
    """Build a meeting or other-day row.

    If the list never names the board, an entry that is called nothing else is its meeting.
    """
    if _may_be_board_meeting(entry):
        if not entry.title or _is_board_meeting_title(entry.title):
            return _build_meeting_row(entry, defaults)
        if not names_board and entry.loose and (entry.starts_at or defaults.starts_at or not has_times):
            return _build_meeting_row(replace(entry, place=_clean_place(entry.title)), defaults)
        if not names_board and entry.starts_at:
            return _build_meeting_row(entry, defaults, unsure=True)
    values = {"day": entry.day, "what": entry.title.partition("\t")[0] or entry.under}
    origins = {"": tuple(origin for field_origins in entry.origins.values() for origin in field_origins)}
    meeting = {"group": MEETING.name, "values": format_row_fields(MEETING, _build_meeting_row(entry, defaults))}
    return ImportRow(OTHER.name, values, entry.read, entry.where, extra={"rather": meeting}, origins=origins)


def _build_meeting_row(entry: CalendarEntry, defaults: CalendarEntry, *, unsure: bool = False) -> ImportRow:
    """Build a meeting row with defaults and doubts; a cancelled meeting is left out."""
    is_cancelled = entry.cancelled or _CANCELLED_PATTERN.search(f"{entry.title} {entry.place}") is not None
    doubts = {"": "Det står inte att det är styrelsen som sammanträder."} if unsure else {}
    hours = entry if entry.starts_at else defaults
    if entry.doubt:
        doubts[""] = entry.doubt
    if isinstance(hours.starts_at, time) and hours.starts_at < _EARLIEST_START:
        doubts["starts_at"] = "Det är mitt i natten. Menas eftermiddagen?"
    if entry.loose and _REMARK_PATTERN.search(entry.place):
        doubts["place"] = f"Det står ”{entry.place}”. Stämmer dag, tid och plats?"
        entry = replace(entry, place="" if defaults.place else entry.place)
    values = {
        "held_on": entry.day,
        "starts_at": hours.starts_at,
        "ends_at": hours.ends_at,
        "place": entry.place or defaults.place,
        "ends_on": entry.ends_on,
    }
    origins = {
        **entry.origins,
        **{name: hours.origins.get(name, ()) for name in ("starts_at", "ends_at")},
        "place": (entry if entry.place else defaults).origins.get("place", ()),
    }
    if is_cancelled:
        doubts = {"": "Det står att det är inställt, flyttat eller en reservdag."}
    return ImportRow(MEETING.name, values, entry.read, entry.where, doubts, left_out=is_cancelled, origins=origins)


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return the meetings and the other days as JSON."""
    meetings = [
        {name: value or None for name, value in row.as_json().items() if value or name != "ends_on"}
        for row in list_included_rows(rows, MEETING.name)
    ]
    other_days = [row.as_json("day", "what") for row in rows if row.group == OTHER.name]
    return {"meetings": meetings, "other_days": other_days}
