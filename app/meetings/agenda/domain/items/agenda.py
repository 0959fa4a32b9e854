"""Agenda rules: item kinds and numbering, att-satser and waiting matters. Pure."""

import itertools
import re
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from enum import StrEnum
from typing import Protocol

from app.kernel.text.swedish import format_day


class ItemKind(StrEnum):
    """What an agenda item asks for."""

    DECISION = "decision"
    INFORMATION = "information"
    NOTIFICATION = "notification"
    ELECTION = "election"
    GROUP_REPORT = "group_report"  # information from a preparatory group, with its report


KIND_WORDS = {
    ItemKind.DECISION: "Beslut",
    ItemKind.INFORMATION: "Information",
    ItemKind.NOTIFICATION: "Anmälan",
    ItemKind.ELECTION: "Val",
    ItemKind.GROUP_REPORT: "Rapport från beredande grupp",
}


class StandingPart(StrEnum):
    """The role of a standing item, which decides its standard wording in the minutes."""

    NONE = "none"
    OPENING = "opening"
    AGENDA = "agenda"
    PREVIOUS_MINUTES = "previous_minutes"
    ATTESTERS = "attesters"
    OTHER_QUESTIONS = "other_questions"
    CLOSING = "closing"


# The standing items whose decisions concern only the meeting itself.
PROCEDURAL_PARTS = (StandingPart.AGENDA, StandingPart.ATTESTERS, StandingPart.PREVIOUS_MINUTES)
# Patterns for the charter's standing headings; the first match wins.
_STANDING_PATTERNS = (
    (r"öppn", StandingPart.OPENING),
    (r"dagordning", StandingPart.AGENDA),
    (r"justerare|justera", StandingPart.ATTESTERS),
    (r"föregående|protokoll", StandingPart.PREVIOUS_MINUTES),
    (r"övriga", StandingPart.OTHER_QUESTIONS),
    (r"avslut(?!ade)", StandingPart.CLOSING),
)
STANDING_KINDS = {
    StandingPart.OPENING: ItemKind.INFORMATION,
    StandingPart.AGENDA: ItemKind.DECISION,
    StandingPart.PREVIOUS_MINUTES: ItemKind.DECISION,
    StandingPart.ATTESTERS: ItemKind.ELECTION,
    StandingPart.OTHER_QUESTIONS: ItemKind.INFORMATION,
    StandingPart.CLOSING: ItemKind.INFORMATION,
}
MEETING_WORD = r"\w*(?:möte|sammanträde|stämma)(?:t|n)?s?"
_CLOSING_HEADING = re.compile(
    rf"(?i)(?:{MEETING_WORD} avslut(?:as|ades|ande|ning)|(?:avslut(?:ande|ning)? av|(?:ordföranden? )?avslutar?)"
    rf" {MEETING_WORD}|avslut(?:ande|ning)?)\.?"
)
_NEXT_MEETING = re.compile(rf"(?i)nästa {MEETING_WORD}\b")
_NUMBER_WORDS = ("en", "två", "tre", "fyra", "fem", "sex", "sju", "åtta", "nio", "tio", "elva", "tolv")
_PREVIOUS_MINUTES_CLAUSE = re.compile(
    r"lägga (protokollet från den \d{1,2} \w+ \d{4}(?: kl\. \d\d\.\d\d)?|föregående protokoll)"
    r" till handlingarna"
)
_WORDS_BY_NUMBER = dict(enumerate(_NUMBER_WORDS, start=1))

_LEADING_NUMBER = re.compile(
    r"^(?:(?:§+\s*\d+(?:/\d+)?\s?[.:,–-]?|\d{1,2}[.)])\s+(?=\S)"
    r"|(?:\d+\s?§|(?:[Pp]aragraf|[Pp]unkt|[Ää]rende|[Nn]r)\s\d{1,3}\s?[.:,–-]?)\s+(?=[A-ZÅÄÖ]))"
)


@dataclass(frozen=True, slots=True)
class ItemDetails:
    """An item's fields besides its text; columns, form and queries follow these fields.

    They are the planned duration, an election's position, count and term, and the secrecy provision
    that may apply.
    """

    planned_minutes: int | None = None
    election_of: str = ""
    election_count: int | None = None
    election_term: str = ""
    secrecy: str = ""


def describe_election(details: ItemDetails) -> str:
    """Return "Väljs: två justerare, för 2017": what is elected, how many and for what term."""
    position, count, term = details.election_of, details.election_count, details.election_term
    elected = f"{_WORDS_BY_NUMBER.get(count, str(count))} {position}" if count else position
    elected = re.sub(r"^en (?=\w*(?:ombud|biträde|utskott|presidium)\b)", "ett ", elected)
    return f"Väljs: {elected}{f', {term}' if term else ''}" if position else ""


@dataclass(frozen=True, slots=True)
class StandingItem:
    """One fixed item of a new agenda, with its usual proposal."""

    heading: str
    standing: StandingPart
    kind: ItemKind
    clauses: tuple[str, ...]


def classify_standing_heading(heading: str) -> StandingPart:
    """Return which standing part (opening, closing, ...) a charter heading denotes."""
    lowered = heading.casefold()
    matching_parts = (part for pattern, part in _STANDING_PATTERNS if re.search(pattern, lowered))
    return next(matching_parts, StandingPart.NONE)


def is_closing_heading(heading: str) -> bool:
    """Return whether a heading says that the meeting is closed, and nothing else."""
    return _CLOSING_HEADING.fullmatch(heading) is not None


class ItemOrParagraph(Protocol):
    """What decides whether an agenda item or a § is the close."""

    @property
    def heading(self) -> str: ...
    @property
    def standing(self) -> StandingPart: ...
    @property
    def clauses(self) -> Sequence[object]: ...


def is_close_by_heading(item: ItemOrParagraph, *, subordinate: bool) -> bool:
    """Return whether its heading makes an item or § the close. It never does so for a sub-item or with att-satser."""
    return not subordinate and is_closing_heading(item.heading) and not item.clauses


def is_close(item: ItemOrParagraph, *, subordinate: bool) -> bool:
    """Return whether an item or § is the close: it was made one, or its heading says so."""
    return item.standing is StandingPart.CLOSING or is_close_by_heading(item, subordinate=subordinate)


def format_meeting_dates(meeting_starts: Sequence[tuple[date, time]]) -> tuple[str, ...]:
    """Return "den 24 februari 2017" for each meeting, with the time if two share a day."""
    meetings_per_day = Counter(day for day, _ in meeting_starts)
    return tuple(
        f"den {format_day(day)}" + (f" kl. {starts_at:%H.%M}" if meetings_per_day[day] > 1 else "")
        for day, starts_at in meeting_starts
    )


def build_standing_items(lines: str, previous_meeting: str) -> tuple[StandingItem, ...]:
    """Build the standing items that the charter lists, one per line.

    ``previous_meeting`` names the meeting whose minutes are to be filed, if known; see
    ``format_meeting_dates``.
    """
    items = []
    for heading in filter(None, map(str.strip, lines.splitlines())):
        standing = classify_standing_heading(heading)
        is_information = standing is StandingPart.NONE and heading.casefold().startswith(("inform", "rapport"))
        kind = ItemKind.INFORMATION if is_information else STANDING_KINDS.get(standing, ItemKind.DECISION)
        items.append(StandingItem(heading, standing, kind, default_proposal(standing, previous_meeting)))
    return tuple(items)


def default_proposal(standing: StandingPart, previous_meeting: str) -> tuple[str, ...]:
    """Return the default att-satser of a standing item, without the word "att"."""
    if standing is StandingPart.AGENDA:
        return ("godkänna dagordningen",)
    if standing is StandingPart.PREVIOUS_MINUTES:
        minutes = f"protokollet från {previous_meeting}" if previous_meeting else "föregående protokoll"
        return (f"lägga {minutes} till handlingarna",)
    if standing is StandingPart.ATTESTERS:
        return ("utse en ledamot att tillsammans med ordföranden justera protokollet",)
    return ()


def strip_heading_number(heading: str) -> str:
    """Remove a typed leading number from a heading; items and §§ are numbered by position."""
    text = heading.strip()
    return _LEADING_NUMBER.sub("", text, count=1) or text


def update_previous_minutes_clause(
    clause: str, *, old_previous: str, new_previous: str, meeting_names: Collection[str]
) -> str:
    """Point the default att-sats on the previous minutes at the new previous meeting.

    Only a clause that names ``old_previous``, or a meeting that is no longer held, changes. A
    custom wording is kept, and so is another meeting that somebody has chosen.
    """
    if not _PREVIOUS_MINUTES_CLAUSE.fullmatch(clause):
        return clause
    hand_picked_clauses = {
        default_proposal(StandingPart.PREVIOUS_MINUTES, name)[0] for name in meeting_names if name != old_previous
    }
    return clause if clause in hand_picked_clauses else default_proposal(StandingPart.PREVIOUS_MINUTES, new_previous)[0]


class PlacedItem(Protocol):
    """What decides an item's place at the end of the agenda."""

    @property
    def heading(self) -> str: ...
    @property
    def standing(self) -> StandingPart: ...
    @property
    def subordinate(self) -> bool: ...
    @property
    def is_close(self) -> bool: ...


def index_for_new_item(items: Sequence[PlacedItem], closing_headings: Sequence[str], *, last: bool = False) -> int:
    """Return the index for a new item: before the fixed items at the end, or if ``last`` only before the close."""
    closing = {heading.casefold() for heading in closing_headings}
    index = next((n for n, item in enumerate(items) if item.is_close), len(items))
    if last:
        return index
    for n, item in reversed(list(enumerate(items[:index]))):
        is_fixed = item.heading.casefold() in closing or item.standing is StandingPart.OTHER_QUESTIONS
        if is_fixed or _NEXT_MEETING.match(item.heading):
            index = n
        elif not item.subordinate:
            break
    return index


def move_in_order(order: Sequence[int], item_id: int, step: int) -> tuple[int, ...]:
    """Return the order with one item moved ``step`` places (-1 up, 1 down), as far as it goes."""
    other_ids = [other_id for other_id in order if other_id != item_id]
    index = max(0, min(len(other_ids), list(order).index(item_id) + step))
    return (*other_ids[:index], item_id, *other_ids[index:])


def compute_item_labels(subordinate: Sequence[bool], sent_labels: Sequence[str] = ()) -> tuple[str, ...]:
    """Number the items 1, 2, 2 a, 2 b, 3; a subordinate item is lettered under the one before.

    ``sent_labels`` has each item's number in the summons, empty for an item added since. Those
    numbers are kept, and a new item is lettered under the one it follows ("4 a"). Its own
    sub-items are "4 a 1" and "4 a 2".
    """
    if any(sent_labels):
        return _labels_after_summons(subordinate, sent_labels)
    labels: list[str] = []
    number = letter = 0
    for is_subordinate in subordinate:
        if is_subordinate and number:
            letter += 1
            labels.append(f"{number} {number_to_letters(letter)}")
        else:
            number, letter = number + 1, 0
            labels.append(str(number))
    return tuple(labels)


def _labels_after_summons(subordinate: Sequence[bool], sent_labels: Sequence[str]) -> tuple[str, ...]:
    """Keep the numbers in the summons, and give each item added since a free letter."""
    used_labels = set(sent_labels)
    previous_label = next(label for label in sent_labels if label)  # for what is put in before the first one
    parent_label = ""
    labels = []
    for is_subordinate, label in zip(subordinate, sent_labels, strict=True):
        if is_subordinate and " " in parent_label:
            candidates = (f"{parent_label} {n}" for n in itertools.count(1))
        else:
            candidates = (f"{previous_label.split()[0]} {number_to_letters(n)}" for n in itertools.count(1))
        assigned_label = label or next(candidate for candidate in candidates if candidate not in used_labels)
        if not is_subordinate:
            parent_label = assigned_label
        used_labels.add(assigned_label)
        labels.append(assigned_label)
        previous_label = assigned_label
    return tuple(labels)


def number_to_letters(number: int) -> str:
    """Return a, b … z, aa, ab for 1, 2 …."""
    text = ""
    while number:
        number, remainder = divmod(number - 1, 26)
        text = chr(ord("a") + remainder) + text
    return text


def format_starting_times(starts_at: time, minutes: Sequence[int | None]) -> tuple[str, ...]:
    """Return "ca kl. 10.15" for every item that has planned minutes, and "" for the others.

    An item without planned minutes takes no time; the first one begins when the meeting does.
    """
    item_start = datetime.combine(date.min, starts_at)
    labels = []
    for planned in minutes:
        labels.append(f"ca kl. {item_start:%H.%M}" if planned else "")
        item_start += timedelta(minutes=planned or 0)
    return tuple(labels)


class WaitingReason(StrEnum):
    """Why a matter waits for a meeting."""

    WISHED = "wished"  # somebody wants it taken up
    TABLED = "tabled"
    REFERRED_BACK = "referred_back"
    NOTIFICATION = "notification"  # a delegated or urgent decision (rules F17/K16), or a record
    COMMISSION = "commission"  # a commission that is due


@dataclass(frozen=True, slots=True, kw_only=True)
class Origin:
    """What a waiting matter comes from: one row, or a member's wish for a meeting."""

    paragraph_id: int | None = None  # it was tabled or referred back there
    commission_id: int | None = None
    own_duty_id: int | None = None  # ``part`` is the number of its occurrence
    delegated_decision_id: int | None = None
    per_capsulam_id: int | None = None
    correction_id: int | None = None
    minutes_version_id: int | None = None  # a committee's minutes
    record_id: int | None = None  # it is reported to the board
    wished_for_id: int | None = None  # the meeting
    wished_by_id: int | None = None
    checksum: int | None = None  # of a wish's text
    part: int = 1  # counts the matters from one § or commission


@dataclass(frozen=True, slots=True)
class ItemAccess:
    """Who may write an agenda item beside the office, by person id."""

    authors: frozenset[int] = frozenset()


WAITING_WORDS = {
    WaitingReason.WISHED: "Föreslaget",
    WaitingReason.TABLED: "Bordlagt",
    WaitingReason.REFERRED_BACK: "Återremitterat",
    WaitingReason.NOTIFICATION: "Att anmäla",
    WaitingReason.COMMISSION: "Uppdrag att redovisa",
}
