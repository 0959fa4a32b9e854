"""Parse the front page of minutes: its labels, date, times and place."""

import re
from bisect import bisect
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import date

from app.imports.existing_data.domain.minutes.layout import COLUMN_HEADS, Block
from app.imports.existing_data.domain.source import SourceParagraph, SourceTable
from app.kernel.text import parsing
from app.kernel.text.cleaning import clean_line

TextsByLabel = Mapping[str, Sequence[str]]
"""What stands after each label; "" has what stands before the first."""

_LABELS = {
    "attested": r"justeringens.*?(?:tid|och|datum)|justering(?:sdatum)?|justerat|justeras",
    "posted": (
        r"anslaget (?:har satts|sätts|satt|tas) \w+(?: efter)?|datum (?:för|då) anslag[a-zåäö ]+"
        r"|(?:bevis om )?anslag(?:sbevis|sdatum|et)?|anslag ?/ ?bevis"
    ),
    "where": (
        r"plats och tid|tid och plats|(?:tid|plats) ?/ ?(?:plats|tid)"
        r"|(?:mötes|sammanträdes)?(?:plats|lokal)"
    ),
    "when": r"(?:sammanträdes|mötes)?(?:datum|dag|tid)(?: och tid)?|klockan",
    "body": r"organ|instans",
    "absent": r"frånvarande(?: ledamöter)?|ej närvarande|(?:anmält )?förhinder",
    "substitutes": r"(?:(?:ej|icke|närvarande) )?(?:(?:tjg|tjänstgörande)\.? )?ers(?:ättare)?\.?",
    "others": (
        r"övriga(?: (?:närvarande|deltaga\w+))?|tjänste(?:män|personer)|adjungerade|kansli"
        r"|förbundschef(?=:)"
    ),
    "members": (r"närvaro|närv\.?|(?:närvarande|beslutande|ordinarie)(?: ledamöter)?|ledamöter|deltagare"),
    "attester": r"(?:protokolls?)?justerare|justerande|(?:utses )?att justera|justeringsperson",
    "secretary": r"sekreterare|vid protokollet|protokollförare",
    "chair": r"ordförande",
    "vice": r"vice ordförande(?=:)",
    "other": r"underskrifter|paragrafer|innehåll\w*|ärendelista|dagordning|förvaringsplats[^:\t]*",
}
LABEL = re.compile(
    "(?:" + "|".join(f"(?P<{name}>{words})" for name, words in _LABELS.items()) + ")"
    r"(?:\s*:\s*|\t+|(?: \([^)]*\):?)?$|\s*[_.…]{3,}\s*| (?=\d)|(?<!dag) (?=(?-i:[A-ZÅÄÖ])))",
    re.IGNORECASE,
)
_MONTH = "jan|feb|mar|apr|maj|jun|jul|aug|sep|okt|nov|dec"
DAY = re.compile(  # Only finds candidates; the kernel parses them
    r"(?:\b\w{3,4}dag(?:en)? )?(?:den )?(?<!\d)(?P<day>\d{4}[-./]\d\d?[-./]\d\d?"
    r"|\d\d?(?P<sign>[-.])\d\d?(?P=sign)(?:\d\d){1,2}|\d\d?/\d\d?[ /-]+(?:20)?\d\d(?![.:]\d)"
    rf"|\d\d?(?::[ae]|\.)? (?:{_MONTH})\w*\.?,? \d{{4}}|(?:20)?\d{{6}}"
    rf"|(?P<yearless>\d\d?(?::[ae])? (?:{_MONTH})(?:uari|ruari|s|il|i|usti|t?ember|ober)?\b"
    r"|\d\d?/\d\d?))(?!\d)",
    re.IGNORECASE,
)
_OF_MONTH = rf"(?: (?:{_MONTH})\w*|/\d\d?)"
_SEVERAL_DAYS = re.compile(
    rf"(?<![\d.:/-])(\d\d?)({_OF_MONTH})? ?(?:[-–]|och) ?(\d\d?)({_OF_MONTH})"
    r"|(?<=\d{4}-\d\d-)(\d\d) ?[-–]+ ?(?:\d{4}-\d\d-)?(\d\d)(?![\d.:–-])",
    re.IGNORECASE,
)
_LONGEST_MEETING = 4  # days; "Rum 2 - 14 maj" is one day
_TITLE = re.compile(r"(?i)protokoll\b|möte\b|sammanträde|styrelse|utskott")
_YEAR = re.compile(r"(?<!\d)20\d\d(?!\d)")
_STATED_RANGE = re.compile(
    r"(?im)(?:\bparagraf(?:er)?:?\s*§*|(?:^|protokoll[^§\n]*)§§?)\s*(\d{1,4}) ?[-–] ?§? ?(\d{1,4})"
    r"(?:$|\.[a-z]|\t)"
)
_HOURS = re.compile(
    r"(?:\bkl(?:ockan)?\b[.:]?\s*|(?=\d\d?[.:]\d\d))(\d\d?(?:[.:]\d\d)?)"
    r"(?:\s*(?:[-–—]|till|och (?:av)?slut\w+)\s*(?:kl\.?\s*)?(\d\d?(?:[.:]\d\d)?))?",
    re.IGNORECASE,
)
_ATTESTED = re.compile(r"\bjuster(?:ing\w*|as|at|ades)\b(?!\s*senast)", re.IGNORECASE)
_POSTED = re.compile(r"\banslag\w*(?! tas)(?! ned)\b|\buppsättande|\banslogs|\btillkännag\w+", re.IGNORECASE)
_PRINTED = re.compile(rf"\butskri\w*:?\s+(?:{DAY.pattern})", re.IGNORECASE)
_LISTS = {"members", "substitutes", "others", "absent", "chair", "vice", "secretary"}
_ASIDE = 8  # points that a name may stand to the left of its label
_EMPTY_CELL = "·"
UNPLACED = "unplaced"  # lines with fewer cells than there are labels above them
_ADJOURNED = re.compile(r"(?:[^,]*journer).*")
_MAX_DATE_DISTANCE = 60  # letters from a word to its day


def flatten_to_lines(blocks: Iterable[Block]) -> Iterator[str]:
    """Yield the lines; of a table row by row, or column by column when its labels are on top."""
    lefts: Sequence[float] = ()  # of labels that stand side by side in a PDF
    for block in blocks:
        if isinstance(block, SourceParagraph):
            if LABEL.match(block.text):
                lefts = block.starts if _parse_column_labels(block.text) else ()
            yield _align_to_columns(lefts, block)
        elif block.name == COLUMN_HEADS:
            continue
        elif _has_labels_on_top(block):
            for column in range(len(block.lines[0].cells)):
                for line in block.lines:
                    yield from line.at(column).text.splitlines()
        else:
            for line in block.lines:
                yield from "\t".join(line.filled).splitlines()


def _parse_column_labels(line: str) -> list[str]:
    """Return the attendance labels of a line that consists only of several such labels."""
    cells = re.split(r"\t+", line)
    labels = [match.lastgroup or "" for match in map(LABEL.fullmatch, cells) if match]
    return labels if len(labels) == len(cells) > 1 and set(labels) <= _LISTS else []


def _align_to_columns(lefts: Sequence[float], line: SourceParagraph) -> str:
    """Return a line with a cell for each column: a list that has ended leaves no tab in a PDF."""
    parts = line.text.split("\t")
    if not lefts or len(parts) != len(line.starts):
        return line.text
    cells: list[list[str]] = [[] for _ in lefts]
    for part, start in zip(parts, line.starts, strict=True):
        cells[max(bisect(lefts, start + _ASIDE) - 1, 0)].append(part)
    return "\t".join(", ".join(cell) or _EMPTY_CELL for cell in cells)


def _has_labels_on_top(table: SourceTable) -> bool:
    first = [text.split("\n")[0] for text in table.lines[0].filled]
    return len(first) > 1 and all(map(LABEL.fullmatch, first))


def group_by_label(lines: Iterable[str]) -> TextsByLabel:
    """Group the front page's cells under the label that precedes them."""
    texts_by_label: dict[str, list[str]] = defaultdict(list)
    name = ""
    columns: list[str] = []  # labels side by side, made with tabs
    for line in lines:
        rest, cells = line, re.split(r"\t+", line)
        if labels := _parse_column_labels(line):
            columns = labels
            continue
        if columns and not LABEL.match(line):
            for column, cell in zip(columns, cells, strict=False):
                texts_by_label[column] += [] if cell == _EMPTY_CELL else [clean_line(cell)]
            texts_by_label[UNPLACED] += [] if len(cells) == len(columns) else [clean_line(line)]
            continue
        columns = []
        while rest := rest.strip():
            # After a name, "ordförande" is a role, unless a colon makes it a label.
            label = LABEL.match(rest)
            if label and (rest == line.strip() or ":" in label[0] or name not in _LISTS):
                name, rest = label.lastgroup or "", rest[label.end() :]
            else:
                cell, rest = [*re.split(r"\t| {3,}", rest, maxsplit=1), ""][:2]
                texts_by_label[name].append(clean_line(cell))
    return dict(texts_by_label)


def _list_days(texts: Iterable[str], year: int | None = None) -> Iterator[date]:
    """Yield the days that have a year, or else, given a ``year``, those that have none."""
    for match in (match for text in texts for match in DAY.finditer(clean_line(text))):
        if bool(match["yearless"]) == bool(year):
            with suppress(parsing.ParseError):
                yield parsing.parse_date(match["day"], year=year)


def shorten_date_ranges(text: str) -> str:
    """Return a text with "30 maj" in the place of "30–31 maj"."""

    def shorten(days: re.Match[str]) -> str:
        first, last = days[1] or days[5], days[3] or days[6]
        if days[2] or 0 < int(last) - int(first) < _LONGEST_MEETING:
            return first + (days[2] or days[4] or "")
        return days[0]

    return _SEVERAL_DAYS.sub(shorten, text)


def find_day(date_texts: Sequence[str], title: Sequence[str], filename: str) -> tuple[date | None, str]:
    """Find the meeting date and any doubt about it; ``date_texts`` are labelled as such."""
    filename_day = next(_list_days([filename]), None)
    years = _YEAR.findall(" ".join([str(filename_day), *date_texts, *title, filename]))
    heads = [text for text in title if _TITLE.search(text) or DAY.fullmatch(text)]
    for texts in (date_texts, heads, title):
        if days := list(_list_days(texts)):
            if other_days := {filename_day or days[0], *(() if texts is title else days)} - {days[0]}:
                return days[0], f"Filen nämner också {min(other_days)}."
            return days[0], "Är det sammanträdets datum?" if texts is title else ""
        if years and (day := next(_list_days(texts, int(years[0])), None)):
            return day, "Datumet står utan årtal. Kontrollera året."
    return filename_day, "Datumet är hämtat ur filnamnet." if filename_day else ""


def is_only_day_of_printing(day: date, text: str) -> bool:
    """Return whether a text names a day as that of its own printing, and in no other way."""
    rest = _PRINTED.sub("", text).splitlines()
    return day in _list_days(text.splitlines()) and day not in {*_list_days(rest), *_list_days(rest, day.year)}


def find_stated_range(texts: Iterable[str]) -> tuple[int, int] | None:
    """Return the first and last § where they are spelled out: "Paragrafer 1–7"."""
    match = _STATED_RANGE.search("\n".join(texts))
    return (int(match[1]), int(match[2])) if match else None


def find_attestation_date(text: str) -> date | None:
    """Return the day that the minutes say they were attested."""
    return _find_date_after(_ATTESTED, text, until="anslag|tillkännag|sammanträdes")


def find_posting_date(text: str) -> date | None:
    """Return the day that the minutes say their notice went up."""
    return _find_date_after(_POSTED, text, until="ned|ner|sammanträdes")


def _find_date_after(word: re.Pattern[str], text: str, *, until: str) -> date | None:
    """Find the first date shortly after ``word`` and before the pattern ``until``."""
    rests = (re.split(rf"(?i)\b(?:{until})", text[m.end() :])[0] for m in word.finditer(text))
    days = (day for rest in rests for day in DAY.finditer(clean_line(rest)))
    return next(_list_days(day[0] for day in days if day.end() <= _MAX_DATE_DISTANCE), None)


def find_meeting_times(texts: Iterable[str]) -> tuple[str, str]:
    """Return when the meeting began and ended, as they are written."""
    match = _HOURS.search(DAY.sub("", " ".join(texts)))
    return (match[1], match[2] or "") if match else ("", "")


def extract_place(texts: Iterable[str]) -> str:
    """Return the text of "Plats och tid" without the date and times."""
    remainders = (_HOURS.sub("", DAY.sub("", _ADJOURNED.sub("", text))) for text in texts)
    return ", ".join(filter(None, (part.strip(" .") for remainder in remainders for part in remainder.split(","))))


def find_stray_hours(lines: Iterable[str]) -> list[str]:
    """Return the first line with a "kl" time range, as a list of at most one."""
    matches = filter(None, map(_HOURS.search, lines))
    return [match.string for match in matches if match[2] and match[0][0] in "Kk"][:1]


def find_place_beside_times(texts: Iterable[str]) -> str:
    """Return the text beside the times, for minutes that have no label for the place."""
    matches = (_HOURS.search(DAY.sub("", text)) for text in texts)
    adjacent_texts = (match.string[match.end() :] or match.string[: match.start()] for match in matches if match)
    return extract_place(
        candidate for candidate in adjacent_texts if not re.search(r"(?i)mötet?\b|sammanträdet?\b", candidate)
    )
