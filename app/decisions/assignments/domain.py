"""Commissions: what a decision asks somebody to do, its deadline and its state. Pure."""

import re
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from app.kernel.core.actor import Actor, is_auditor, is_board, is_office, is_signed_in, permission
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
