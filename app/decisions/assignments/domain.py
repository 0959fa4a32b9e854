"""Commissions: what a decision asks somebody to do, its deadline and its state. Pure."""

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from app.kernel.core.actor import Actor, is_auditor, is_board, is_office, is_signed_in, permission
from app.kernel.text.parsing import ParseError, parse_date
from app.kernel.text.swedish import capfirst, format_day

SENTENCES = {
    "commission.no_what": "Skriv vad som ska göras.",
    "commission.no_one": "Skriv vem som får uppdraget, eller välj en person.",
    "commission.due_passed": "Ange en dag efter sammanträdet den {day}.",
    "commission.given_here": "Paragrafen ger ett uppdrag. Ta bort uppdraget först.",
    "commission.stands": ("Uppdraget står i ett justerat protokoll och kan inte tas bort. Redovisa det i stället."),
    "commission.needs_correction": (
        "Uppdraget står så i ett justerat protokoll. Är protokollet fel gör du först en rättelse av att-satsen. "
        "Annars behövs ett nytt beslut."
    ),
    "commission.not_as_corrected": (
        "Enligt rättelsen ska det stå ”{wording}”. Ändra uppgifterna så. "
        "Annat kräver en ny rättelse eller ett nytt beslut."
    ),
    "commission.correction_pending": "Kansliet behöver först föra in rättelsen med Rätta uppdraget.",
    "commission.locked": "Protokollet är låst. Lås upp det för att ändra uppdragets lydelse.",
    "commission.waits": "Uppdraget gäller när protokollet är justerat och kan redovisas då.",
    "commission.reported": "Uppdraget är redan redovisat.",
    "commission.report_in_use": (
        "Redovisningen står på en dagordning eller är diarieförd. Ta först bort ärendet från dagordningen om det går. "
        "Annars rättar kansliet texten i ärendet, och lägger upp det som återstår som en egen uppgift."
    ),
    "commission.no_report": "Skriv vad som har gjorts.",
    "commission.reported_early": ("Uppdraget gavs den {day}. Ange den dagen eller en senare som redovisningsdag."),
    "commission.reported_late": "Datumet ligger i framtiden. Ange den dag då uppdraget redovisades.",
    "commission.no_case": "Paragrafen hör inte till något ärende. Redovisa utan att registrera.",
}
# A commission is queued for a meeting this long before its due date.
QUEUE_LEAD_TIME = timedelta(days=21)
_WORDING = re.compile(r"att uppdra (?:till|åt) (.+ att .+?)(?: och återrapportera senast (?:den )?(.+?))?\.?")


class CommissionState(StrEnum):
    """The state of a commission; it takes effect when its § is attested."""

    WAITING = "waiting"
    OPEN = "open"
    LATE = "late"
    REPORTED = "reported"


STATE_WORDS = {
    CommissionState.WAITING: "Väntar på justering",
    CommissionState.OPEN: "Öppet",
    CommissionState.LATE: "Försenat",
    CommissionState.REPORTED: "Redovisat",
}
STATE_MARKS = {
    CommissionState.WAITING: "draft",
    CommissionState.OPEN: "current",
    CommissionState.LATE: "late",
    CommissionState.REPORTED: "done",
}


@dataclass(frozen=True, slots=True)
class CommissionRow:
    """A commission with the § that gave it and the person who has it."""

    id: int
    paragraph_id: int
    what: str  # without "att": "ta fram en plan"
    to_words: str  # as the decision says: "förbundschefen"
    person_id: int | None
    person: str
    due_on: date | None
    reported_on: date | None
    report: str
    reported_by: str
    stands: bool  # the § is attested
    paragraph: str  # "§ 63"; empty before the § has its number
    heading: str
    body_id: int
    body: str
    meeting_on: date
    case_id: int | None
    case_number: str
    clause_key: int | None = None
    is_given_up: bool = False  # the person has left, and nobody has taken over
    named_person_id: int | None = None
    correction_id: int | None = None  # the latest rättelse that has been entered
    pending_correction_id: int | None = None  # a later one, which the office has yet to enter
    pending_correction: str = ""  # what the rättelser that are not yet entered say

    def state(self, today: date) -> CommissionState:
        """Return the commission's state on a day."""
        if self.reported_on is not None:
            return CommissionState.REPORTED
        if not self.stands:
            return CommissionState.WAITING
        is_late = self.due_on is not None and self.due_on < today and not self.pending_correction
        return CommissionState.LATE if is_late else CommissionState.OPEN

    @property
    def clause(self) -> str:
        """The att-sats that gives the commission."""
        return format_commission_clause(self.to_words, self.what, self.due_on)

    @property
    def whom(self) -> str:
        """The assignee as worded in the decision, plus the person's name if it differs."""
        if self.person and self.person_id == self.named_person_id:
            return self.person
        if not self.person or self.person == self.to_words:
            return capfirst(self.to_words)
        return f"{capfirst(self.to_words)} ({self.person})"

    @property
    def given_at(self) -> str:
        """Return "§ 63, 24 februari 2017", or the meeting before the § has its number."""
        day = format_day(self.meeting_on)
        return f"{self.paragraph}, {day}" if self.paragraph else f"sammanträdet den {day}"

    @property
    def listed_at(self) -> str:
        """Return "§ 63, 2017-02-24", as it reads in a list."""
        return ", ".join(filter(None, (self.paragraph, self.meeting_on.isoformat())))


def normalize_task(text: str) -> str:
    """Normalise a task for use inside a sentence: no leading "att", no full stop."""
    return re.sub(r"^att(?:\s+|$)", "", " ".join(text.split()), flags=re.IGNORECASE).rstrip(".")


def format_commission_clause(to_words: str, task: str, due_on: date | None) -> str:
    """Return "uppdra till förbundschefen att … och återrapportera senast den 31 maj 2017"."""
    clause = f"uppdra till {to_words} att {task}"
    return f"{clause} och återrapportera senast den {format_day(due_on)}" if due_on else clause


def is_affected_by(row: CommissionRow, was: str) -> bool:
    """Return whether a rättelse of the words ``was`` in its § may concern a commission.

    A rättelse quotes the signed att-sats, which a commission that has been corrected no longer repeats.
    """
    return row.correction_id is not None or was in f"att {row.clause}."


def list_corrected_wordings(
    clause: str, entered: Sequence[tuple[str, str]], pending: Sequence[tuple[str, str]], other_texts: Sequence[str]
) -> list[str]:
    """List what a commission's att-sats may say after the pending rättelser, each a pair of old and new words.

    There are several if the old words occur more than once. The att-sats may also stay as it is if they occur among
    the §'s ``other_texts``, or if the rättelse leaves no commission. A rättelse quotes the signed words, so it replaces
    what an earlier one has made of them.
    """
    wordings, earlier = [f"att {clause}."], list(entered)
    for was, should_be in pending:
        sources = [*wordings, *(text.replace(new, old) for text in wordings for old, new in earlier)]
        corrected = [each for text in sources for each in _list_replacements(text, was, should_be)]
        is_ambiguous = any(was in text for text in other_texts)
        wordings = corrected + wordings if is_ambiguous or not corrected else corrected
        earlier.append((was, should_be))
    return list(dict.fromkeys(wordings))


def _list_replacements(text: str, old: str, new: str) -> list[str]:
    """Replace all occurrences, and each one alone; keep the results that still give a commission."""
    singly = [text[: match.start()] + new + text[match.end() :] for match in re.finditer(re.escape(old), text)]
    return list(filter(_WORDING.fullmatch, [text.replace(old, new), *singly])) if singly else []


def read_wording(text: str) -> str:
    """Return an att-sats as Klubba words it, since a rättelse may spell the last day or "uppdra åt" otherwise."""
    match = _WORDING.fullmatch(text)
    if match is None:
        return text
    with suppress(ParseError):
        due = f" och återrapportera senast den {format_day(parse_date(match[2]))}" if match[2] else ""
        return f"uppdra till {match[1]}{due}"
    return f"uppdra till {text[match.start(1) :].rstrip('.')}"


def is_attested(_actor: Actor | None, obj: object | None) -> bool:
    """Permission predicate: the commission's § is attested, and so public (rule O5)."""
    return not isinstance(obj, CommissionRow) or obj.stands


def is_assignee(actor: Actor | None, obj: object | None) -> bool:
    """Permission predicate: the actor is the person who has the commission."""
    if actor is None or not isinstance(obj, CommissionRow):
        return actor is not None
    return actor.person_id == obj.person_id and not obj.is_given_up


# The list; before the § is attested only the office sees what it gives.
SEE_COMMISSIONS = permission("commissions.see", is_office, is_board, is_auditor)
READ_COMMISSION = permission(
    "commissions.read",
    is_office,
    (is_board, is_attested),
    (is_auditor, is_attested),
    (is_signed_in, is_assignee, is_attested),
)
# Report a commission, as its assignee or on the assignee's behalf.
REPORT_COMMISSION = permission("commissions.report", is_office, (is_signed_in, is_assignee, is_attested))
