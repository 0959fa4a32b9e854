"""The register's labels and rules: numbers, confidentiality, lateness, permissions. Pure."""

import json
import re
import string
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum
from functools import lru_cache
from itertools import pairwise
from typing import Any, NamedTuple

from app.association.register.domain.rulings import MatterRuling
from app.kernel.core.actor import is_auditor, is_office, permission
from app.kernel.core.days import count_working_days, next_working_day
from app.kernel.core.errors import DomainError
from app.kernel.core.panels import PanelLink
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.cleaning import fold_for_search
from app.kernel.text.sensitive_content import list_numbers_and_masks
from app.kernel.text.spreadsheets.table_writer import to_csv


class CaseState(StrEnum):
    """A case is open until it is closed; it is never removed (rule O7)."""

    OPEN = "open"
    CLOSED = "closed"


class CaseEvent(StrEnum):
    """What can happen to a case."""

    CLOSE = "close"
    REOPEN = "reopen"


class RecordDirection(StrEnum):
    """Where a record comes from: in, out, or made inside the association."""

    IN = "in"
    OUT = "out"
    INTERNAL = "internal"


STATE_WORDS = {CaseState.OPEN: "Pågår", CaseState.CLOSED: "Avslutat"}
DIRECTION_WORDS = {
    RecordDirection.IN: "Inkommen",
    RecordDirection.OUT: "Utgående",
    RecordDirection.INTERNAL: "Upprättad",
}
COUNTERPART_WORDS = {RecordDirection.IN: "Från", RecordDirection.OUT: "Till", RecordDirection.INTERNAL: "Av"}

RECORD_FIELD_WORDS = {
    "direction": "typ",
    "dated": "datum",
    "counterpart": "avsändare eller mottagare",
    "content": "innehåll",
}

CASE_MACHINE: StateMachine[CaseState, CaseEvent, None] = StateMachine(
    "case",
    CaseState.OPEN,
    [
        Transition(CaseState.OPEN, CaseEvent.CLOSE, CaseState.CLOSED),
        Transition(CaseState.CLOSED, CaseEvent.REOPEN, CaseState.OPEN),
    ],
)

# Chapter 21 applies at every authority. Chapters 25, 26 and 28 apply only in the members' own work.
PROVISION_EXAMPLE = "21 kap. 1 § offentlighets- och sekretesslagen"
PROVISION_HELP = (
    f"Till exempel {PROVISION_EXAMPLE} för uppgifter om hälsa. Sekretess som gäller hos en medlem följer "
    "inte automatiskt med handlingen till förbundet."
)

SENTENCES = {
    "registry.heading_missing": "Fyll i en ärendemening: vad ärendet gäller, i en rad.",
    "registry.counterpart_missing": "Fyll i vem handlingen kom från eller skickades till.",
    "registry.content_missing": "Fyll i kort vad handlingen gäller.",
    "registry.secret_title": (
        "Rubriken på handling {number} har text som är sekretessmarkerad eller maskad. "
        "Skriv om rubriken, eller låt bli att visa den för alla."
    ),
    "registry.record_erased": "Handlingen är gallrad och kan inte rättas.",
    "registry.same_case": "Välj ett annat ärende.",
    "registry.already_moved": "Handlingen är redan flyttad.",
    "registry.move_erased": "Handlingen är gallrad och kan inte flyttas.",
    "registry.move_bound": (
        "Handlingen hör till ett sammanträde, ett beslut, en ansökan eller en begäran i Klubba och måste finnas "
        "kvar i sitt ärende. Hänvisa i stället till det andra ärendet."
    ),
    "registry.dated_in_future": (
        "Datumet {day} ligger i framtiden. Ange den dag då handlingen kom in, skickades eller upprättades."
    ),
    "registry.provision_missing": (
        f"Ange vilken bestämmelse som sekretessen stöder sig på, till exempel {PROVISION_EXAMPLE}."
    ),
    "registry.authority_missing": "Ange vilken myndighet som har gjort anteckningen.",
    "registry.number_taken": "Diarienumret {number} finns redan i diariet.",
    "registry.built_on": (
        "Ärendet {number} har använts sedan det importerades: det har nya handlingar, eller står "
        "på en dagordning, i ett beslut eller i en insats. Därför går det inte att ångra."
    ),
    "registry.pattern_fields": (
        "Mönstret ska innehålla {{år}} och {{nummer}} en gång var, "
        "till exempel {{år}}/{{nummer:4}} eller SF-{{år}}-{{nummer}}."
    ),
    "registry.pattern_signs": ("Mönstret får bara innehålla bokstäver, siffror, mellanslag och tecknen / - . :"),
}

# Rule O9: a pattern is letters and signs around the year and the serial; no other fields.
_PATTERN_TEXT = re.compile(r"[\w /.:-]*")
_SERIAL_FORMAT = re.compile(r"(0?[1-9]d)?")
_SHORT_YEAR = "02d"  # its last two digits


def check_case_pattern(pattern: str) -> None:
    """Refuse a pattern that does not give unique, readable numbers (rule O9).

    Raises:
        DomainError: on ``case_pattern``.
    """
    try:
        parts = list(string.Formatter().parse(pattern))
    except ValueError:
        raise DomainError("registry.pattern_fields", field="case_pattern") from None
    fields = sorted(name for _, name, _, _ in parts if name is not None)
    formats_known = all(
        conversion is None and (name != "serial" or _SERIAL_FORMAT.fullmatch(form or ""))
        and (name != "year" or form in {"", _SHORT_YEAR})
        for _, name, form, conversion in parts
    )  # fmt: skip
    if fields != ["serial", "year"] or not formats_known:
        raise DomainError("registry.pattern_fields", field="case_pattern")
    if not all(_PATTERN_TEXT.fullmatch(text) for text, *_ in parts):
        raise DomainError("registry.pattern_signs", field="case_pattern")


def format_case_number(pattern: str, *, year: int, serial: int) -> str:
    """Write a case number by the association's pattern: "2017/0003" (rule O9)."""
    has_short_year = f"{{year:{_SHORT_YEAR}}}" in pattern
    return pattern.format(year=year % 100 if has_short_year else year, serial=serial)


def parse_case_number(pattern: str, number: str) -> tuple[int, int] | None:
    """Parse a case number into (year, serial); None if it does not match the pattern."""
    has_short_year = f"{{year:{_SHORT_YEAR}}}" in pattern
    groups = {"year": rf"(?P<year>\d{{{2 if has_short_year else 4}}})", "serial": r"(?P<serial>\d+)"}
    regex = "".join(
        re.escape(text) + groups.get(name or "", "") for text, name, _, _ in string.Formatter().parse(pattern)
    )
    match = re.fullmatch(regex, number)
    return (int(match["year"]) + _CENTURY * has_short_year, int(match["serial"])) if match else None


def build_counter_name(year: int) -> str:
    """Return the name of the locked counter behind a year's case numbers."""
    return f"case:{year}"


class ForeignNumber(NamedTuple):
    """A number of another register, and the pattern that gives the following ones."""

    year: int
    serial: int
    pattern: str


_TWO_NUMBERS = re.compile(r"([^\W\d]*[ .:/-]?)(\d{1,6})( ?[/:. -] ?)(\d{1,6})([ /-]?[^\W\d]*)")
_CLASSIFICATION_SUFFIX = re.compile(r"(?<=\d[-/:.]\d)(\d*)[-.]0\d\d$")  # of a diarieplan: 2025/1-042
_YEARS, _CENTURY = range(1990, 2100), 2000


@lru_cache(maxsize=64)  # an import asks several times about each number
def parse_foreign_number(number: str, near_year: int) -> ForeignNumber | None:
    """Parse another register's case number, such as "2025-07", "SF 2025:7" or "7/25".

    Returns None if it is not a year and a serial. Where both parts could be the year, it is the one
    nearest to ``near_year``, the year of the case's papers.
    """
    match = _TWO_NUMBERS.fullmatch(_CLASSIFICATION_SUFFIX.sub(r"\1", number))
    if match is None:
        return None
    before, first, between, second, after = match.groups()
    candidates = []
    for year, serial, order in (
        (first, second, "{{year{2}}}{0}{{serial{1}}}"),
        (second, first, "{{serial{1}}}{0}{{year{2}}}"),
    ):
        full_year = int(year) + (_CENTURY if len(year) == len("25") else 0)
        if full_year in _YEARS:
            digits = f":0{len(serial)}d" if serial.startswith("0") else ""
            short = f":{_SHORT_YEAR}" if len(year) == len("25") else ""
            pattern = before + order.format(between, digits, short) + after
            candidates.append((len(year) != len("2025"), ForeignNumber(full_year, int(serial), pattern)))
    candidates.sort(key=lambda candidate: (candidate[0], abs(candidate[1].year - near_year)))
    return candidates[0][1] if candidates else None


_DNR = re.compile(r"^(?:dnr|diarienr|diarienummer|ärende(?:nr|nummer)?)\b[.:]?\s*", re.IGNORECASE)
# With another sign only as files are named, "2017-0003": 2017-03 is a month.
_LOOSE_NUMBER = re.compile(r"(?P<year>\d{4})(?:\s*/\s*|[- ](?=\d{4}))(?P<serial>\d+)")


def normalize_search_text(pattern: str, text: str) -> str:
    """Normalise a search text, rewriting a case number ("Dnr 2017/3") by the pattern."""
    query = _DNR.sub("", fold_for_search(text))
    number = query.rstrip(".,;")
    year_and_serial = parse_case_number(pattern, number)
    if year_and_serial is None and (loose_match := _LOOSE_NUMBER.fullmatch(number)):
        year_and_serial = int(loose_match["year"]), int(loose_match["serial"])
    return format_case_number(pattern, year=year_and_serial[0], serial=year_and_serial[1]) if year_and_serial else query


_NUMBER_IN_TEXT = re.compile(r"\w[\w/.:-]*\w")


def list_possible_numbers(text: str) -> set[str]:
    """Return the words and pairs of words in a text that have a digit, and so may be a case's number."""
    words = _NUMBER_IN_TEXT.findall(text)
    candidates = {*words, *map(" ".join, pairwise(words)), *(word.rpartition("-")[0] for word in words)}
    return {candidate for candidate in candidates if any(map(str.isdigit, candidate))}


@dataclass(frozen=True, slots=True)
class Confidentiality:
    """A confidentiality mark: a reminder reassessed at every request, not a decision (rule O3)."""

    provision: str
    authority: str
    marked_on: date


def check_confidentiality(mark: Confidentiality, *, today: date) -> None:
    """Reject a mark that lacks provision or authority, or is dated in the future (rule O3).

    Raises:
        DomainError: on ``provision``, ``authority`` or ``marked_on``.
    """
    if not mark.provision.strip():
        raise DomainError("registry.provision_missing", field="provision")
    if not mark.authority.strip():
        raise DomainError("registry.authority_missing", field="authority")
    if mark.marked_on > today:
        raise DomainError("registry.dated_in_future", field="marked_on", day=mark.marked_on)


@dataclass(frozen=True, slots=True)
class RecordFacts:
    """What the law asks of every record: date, other party, content (rule O2)."""

    direction: RecordDirection
    dated: date
    counterpart: str
    content: str


def propose_heading(facts: RecordFacts) -> str:
    """Propose a new case's heading: the subject, unless it has a personnummer and so may name a private person."""
    return f"E-post {facts.dated.isoformat()}" if list_numbers_and_masks(facts.content) else facts.content


@dataclass(frozen=True, slots=True)
class EarlierCase:
    """A case as another register has it."""

    number: str
    heading: str
    opened_on: date
    counterpart: str
    records: tuple[RecordFacts, ...]
    is_closed: bool = False
    closed_on: date | None = None


def check_record(facts: RecordFacts, *, today: date) -> None:
    """Refuse a record that lacks one of its statutory facts (rule O2, OSL 5:2).

    Raises:
        DomainError: on ``dated``, ``counterpart`` or ``content``.
    """
    if facts.dated > today:
        raise DomainError("registry.dated_in_future", field="dated", day=facts.dated)
    if facts.direction is not RecordDirection.INTERNAL and not facts.counterpart.strip():
        raise DomainError("registry.counterpart_missing", field="counterpart")
    if not facts.content.strip():
        raise DomainError("registry.content_missing", field="content")


def compute_registration_deadline(dated: date) -> date:
    """Return the last day to register a record without being late (rule O1, OSL 5:1)."""
    return next_working_day(dated)


def count_days_late(direction: RecordDirection, *, dated: date, registered_on: date) -> int:
    """Return how many working days too late a record was registered; 0 when in time (rule O1).

    What is made inside the association becomes a record when the matter is finished, so only
    what came in or went out has a day to count from.
    """
    if direction is RecordDirection.INTERNAL:
        return 0
    return max(0, count_working_days(dated, registered_on) - 1)


@dataclass(frozen=True, slots=True)
class DecisionRecorded:
    """An attested § about a case.

    ``text_only`` is true of a § that was locked before rulings were stored with it.
    """

    case_id: int
    record_id: int
    meeting_on: date
    body_id: int
    body_name: str
    paragraph_label: str
    clauses: tuple[str, ...]
    paragraph_id: int | None = None
    ruling: MatterRuling | None = None
    text_only: bool = False


class DecisionCited(NamedTuple):
    """A decision as others name it: its record in the case, and the § ("§ 63")."""

    record_id: int
    paragraph_label: str
    # A decision from before Klubba has no record, and is identified by its date.
    earlier_on: date | None = None


@dataclass(frozen=True, slots=True)
class CasePanel:
    """What another package shows on the case's page; without links it is not shown."""

    heading: str = ""
    links: tuple[PanelLink, ...] = ()


@dataclass(frozen=True, slots=True)
class MeetingAhead:
    """A meeting whose agenda can still be written."""

    meeting_id: int
    held_on: date
    body_id: int
    body_name: str
    summoned: bool = False  # others read its agenda as it was sent
    is_board: bool = True


@dataclass(frozen=True, slots=True)
class MatterPaper:
    """A stored file that follows a case to a meeting, and what it is called there."""

    title: str
    file_version_id: int


@dataclass(frozen=True, slots=True)
class AgendaMatter:
    """A case as an agenda item; ``clauses`` are att-satser without the word "att".

    ``clauses`` follow those of the ``ruling``. ``lacks`` says in a few words what keeps a
    waiting one from being taken up.
    """

    case_id: int
    heading: str
    background: str = ""
    presenter: str = ""
    clauses: tuple[str, ...] = ()
    papers: tuple[MatterPaper, ...] = ()
    lacks: str = ""
    ruling: MatterRuling | None = None
    starts_anew: bool = False  # nothing follows from the item that its case last had


@dataclass(frozen=True, slots=True)
class RecusalHint:
    """Somebody who may be recused in a case, and what points to it (rules K12, K13)."""

    person_id: int
    name: str
    reason: str
    is_recorded: bool = False  # earlier in the case, and not only suspected


def diff_fields(before: Mapping[str, str], after: Mapping[str, str]) -> dict[str, list[str]]:
    """Return {field: [before, after]} of what changed, for the log (rule O4)."""
    return {name: [before[name], after[name]] for name in before if before[name] != after[name]}


def is_rewording(action: str, details: Mapping[str, Any]) -> bool:
    """Check whether a log entry changed a case's heading or counterpart."""
    changes = details.get("changes", {}) if action == "registry.edit_case" else {}
    return "heading" in changes or "counterpart" in changes


LogRow = tuple[datetime, str, str, str, Mapping[str, Any]]
_LOG_HEAD = ("Tid", "Vem", "Vad (kod)", "Händelse", "Uppgifter")


def format_log_csv(rows: Iterable[LogRow]) -> bytes:
    """Return the log as CSV that Excel opens (rule O4)."""
    return to_csv(_LOG_HEAD, map(_format_log_row, rows))


def _format_log_row(row: LogRow) -> tuple[str, ...]:
    at, *texts, details = row
    details_json = json.dumps(details, ensure_ascii=False, sort_keys=True) if details else ""
    return (f"{at:%Y-%m-%d %H:%M:%S}", *map(str, texts), details_json)


READ_REGISTER = permission("registry.read", is_office, is_auditor)
KEEP_REGISTER = permission("registry.keep", is_office)
