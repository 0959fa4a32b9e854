"""Agenda rules: item kinds and numbering, att-satser and waiting matters. Pure."""

import re
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from enum import StrEnum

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


# Patterns for the charter's standing headings; the first match wins.
_STANDING = (
    (r"öppn", StandingPart.OPENING),
    (r"dagordning", StandingPart.AGENDA),
    (r"justerare|justera", StandingPart.ATTESTERS),
    (r"föregående|protokoll", StandingPart.PREVIOUS_MINUTES),
    (r"övriga", StandingPart.OTHER_QUESTIONS),
    (r"avslut", StandingPart.CLOSING),
)
_STANDING_KINDS = {
    StandingPart.OPENING: ItemKind.INFORMATION,
    StandingPart.AGENDA: ItemKind.DECISION,
    StandingPart.PREVIOUS_MINUTES: ItemKind.DECISION,
    StandingPart.ATTESTERS: ItemKind.ELECTION,
    StandingPart.OTHER_QUESTIONS: ItemKind.INFORMATION,
    StandingPart.CLOSING: ItemKind.INFORMATION,
}
_FEW = ("en", "två", "tre", "fyra", "fem", "sex", "sju", "åtta", "nio", "tio", "elva", "tolv")
_PREVIOUS = re.compile(
    r"lägga (protokollet från den \d{1,2} \w+ \d{4}(?: kl\. \d\d\.\d\d)?|föregående protokoll)"
    r" till handlingarna"
)
_COUNTS = dict(enumerate(_FEW, start=1))

_OWN_NUMBER = re.compile(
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


def election_words(details: ItemDetails) -> str:
    """Return "Väljs: två justerare, för 2017": what is elected, how many and for what term."""
    of, count, term = details.election_of, details.election_count, details.election_term
    what = f"{_COUNTS.get(count, str(count))} {of}" if count else of
    what = re.sub(r"^en (?=\w*(?:ombud|biträde|utskott|presidium)\b)", "ett ", what)
    return f"Väljs: {what}{f', {term}' if term else ''}" if of else ""


@dataclass(frozen=True, slots=True)
class StandingItem:
    """One fixed item of a new agenda, with its usual proposal."""

    heading: str
    standing: StandingPart
    kind: ItemKind
    clauses: tuple[str, ...]


def standing_of(heading: str) -> StandingPart:
    """Return which standing part (opening, closing, ...) a charter heading denotes."""
    lowered = heading.casefold()
    found = (part for sign, part in _STANDING if re.search(sign, lowered))
    return next(found, StandingPart.NONE)


def named(held: Sequence[tuple[date, time]]) -> tuple[str, ...]:
    """Return "den 24 februari 2017" for each meeting, with the time if two share a day."""
    times = Counter(day for day, _ in held)
    return tuple(
        f"den {format_day(day)}" + (f" kl. {starts_at:%H.%M}" if times[day] > 1 else "")
        for day, starts_at in held
    )


def standing_items(lines: str, previous: str) -> tuple[StandingItem, ...]:
    """Build the standing items that the charter lists, one per line.

    ``previous_meeting`` names the meeting whose minutes are to be filed, if known; see
    ``format_meeting_dates``.
    """
    headings = [line.strip() for line in lines.splitlines() if line.strip()]
    return tuple(_standing_item(heading, previous) for heading in headings)


def _standing_item(heading: str, previous: str) -> StandingItem:
    standing = standing_of(heading)
    informs = standing is StandingPart.NONE and heading.casefold().startswith(("inform", "rapport"))
    kind = ItemKind.INFORMATION if informs else _STANDING_KINDS.get(standing, ItemKind.DECISION)
    return StandingItem(heading, standing, kind, usual_proposal(standing, previous))


def usual_proposal(standing: StandingPart, previous: str) -> tuple[str, ...]:
    """Return the default att-satser of a standing item, without the word "att"."""
    if standing is StandingPart.AGENDA:
        return ("godkänna dagordningen",)
    if standing is StandingPart.PREVIOUS_MINUTES:
        minutes = f"protokollet från {previous}" if previous else "föregående protokoll"
        return (f"lägga {minutes} till handlingarna",)
    if standing is StandingPart.ATTESTERS:
        return ("utse en ledamot att tillsammans med ordföranden justera protokollet",)
    return ()


def clean_heading(heading: str) -> str:
    """Remove a typed leading number from a heading; items and §§ are numbered by position."""
    text = heading.strip()
    return _OWN_NUMBER.sub("", text, count=1) or text


def follow_previous(clause: str, *, before: str, now: str, held: Collection[str]) -> str:
    """Point the default att-sats on the previous minutes at the new previous meeting.

    Only a clause that names ``old_previous``, or a meeting that is no longer held, changes. A
    custom wording is kept, and so is another meeting that somebody has chosen.
    """
    if not _PREVIOUS.fullmatch(clause):
        return clause
    chosen = {
        usual_proposal(StandingPart.PREVIOUS_MINUTES, one)[0] for one in held if one != before
    }
    return clause if clause in chosen else usual_proposal(StandingPart.PREVIOUS_MINUTES, now)[0]


def place_of_new(headings: Sequence[str], closing_headings: Sequence[str]) -> int:
    """Return the index before which a new item goes: ahead of the fixed items at the end."""
    closing = {heading.casefold() for heading in closing_headings}
    at = len(headings)
    while at and headings[at - 1].casefold() in closing:
        at -= 1
    return at


def moved(order: Sequence[int], item_id: int, step: int) -> tuple[int, ...]:
    """Return the order with one item moved ``step`` places (-1 up, 1 down), as far as it goes."""
    rest = [other for other in order if other != item_id]
    at = max(0, min(len(rest), list(order).index(item_id) + step))
    return (*rest[:at], item_id, *rest[at:])


def item_labels(subordinate: Sequence[bool], sent: Sequence[str] = ()) -> tuple[str, ...]:
    """Number the items 1, 2, 2 a, 2 b, 3; a subordinate item is lettered under the one before.

    ``sent_labels`` has each item's number in the summons, empty for an item added since. Those
    numbers are kept, and a new item is lettered under the one it follows ("4 a").
    """
    if any(sent):
        return _labels_after_summons(sent)
    labels: list[str] = []
    number = letter = 0
    for below in subordinate:
        if below and number:
            letter += 1
            labels.append(f"{number} {_letters(letter)}")
        else:
            number, letter = number + 1, 0
            labels.append(str(number))
    return tuple(labels)


def _labels_after_summons(sent: Sequence[str]) -> tuple[str, ...]:
    taken = set(sent)
    above = next(label for label in sent if label)  # for what is put in before the first one
    labels = []
    for label in sent:
        given = label or _next_letter(above.split()[0], taken)
        taken.add(given)
        labels.append(given)
        above = given
    return tuple(labels)


def _next_letter(number: str, taken: set[str]) -> str:
    letter = 1
    while f"{number} {_letters(letter)}" in taken:
        letter += 1
    return f"{number} {_letters(letter)}"


def _letters(number: int) -> str:
    """Return a, b … z, aa, ab for 1, 2 …."""
    text = ""
    while number:
        number, rest = divmod(number - 1, 26)
        text = chr(ord("a") + rest) + text
    return text


def starting_times(starts_at: time, minutes: Sequence[int | None]) -> tuple[str, ...]:
    """Return "ca kl. 10.15" for every item that has planned minutes, and "" for the others.

    An item without planned minutes takes no time; the first one begins when the meeting does.
    """
    at = datetime.combine(date.min, starts_at)
    told = []
    for planned in minutes:
        told.append(f"ca kl. {at:%H.%M}" if planned else "")
        at += timedelta(minutes=planned or 0)
    return tuple(told)


def planned_beyond(room: int, minutes: Sequence[int | None]) -> int:
    """Return by how many minutes the items exceed the meeting's length; 0 or more."""
    return max(0, sum(planned or 0 for planned in minutes) - room)


class WaitingReason(StrEnum):
    """Why a matter waits for a meeting."""

    WISHED = "wished"  # somebody wants it taken up
    TABLED = "tabled"
    REFERRED_BACK = "referred_back"
    NOTIFICATION = "notification"  # a delegated or urgent decision (rules F17/K16)
    COMMISSION = "commission"  # a commission that is due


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
