"""The progress of a year document, and the office's next step. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import Enum

from app.kernel.text.swedish import format_day, join_words, pluralize
from app.reporting.annual_report.domain import DocumentState, PaperKind


class Stage(Enum):
    """A stage of the workflow; the value is its label in the stepper."""

    WRITE = "Skriv"
    AGENDA = "Dagordning"
    DECIDE = "Beslut"
    SIGN = "Underskrifter"
    SEND = "Utskick"
    AUDIT = "Revision"
    DISCHARGE = "Ansvarsfrihet"


_OF_ANNUAL_ONLY = (Stage.SIGN, Stage.AUDIT, Stage.DISCHARGE)


@dataclass(frozen=True, slots=True)
class DocumentProgress:
    """The facts that determine a document's stage."""

    kind: PaperKind
    state: DocumentState
    meeting_on: date | None = None
    unread: str = ""  # the § that the office has yet to interpret
    unsigned: tuple[str, ...] = ()
    sent: bool = False
    without_audit: int = 0  # members that have neither got the revisionsberättelse nor answered
    unanswered: tuple[str, ...] = ()
    denied: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Next:
    """The office's next step; ``page`` is relative to the document's URL, empty when waiting."""

    stage: Stage | None
    text: str
    label: str = ""
    page: str = ""


def stages(kind: PaperKind) -> list[Stage]:
    """Return the steps that a kind of document takes."""
    return [one for one in Stage if kind is PaperKind.ANNUAL or one not in _OF_ANNUAL_ONLY]


def next_step(now: DocumentProgress) -> Next:
    """Return the next step for a document; its stage is None when everything is done."""
    if now.state is DocumentState.DRAFTING:
        text = "När texten är klar låses dokumentet, så att styrelsen läser det som fastställs."
        return Next(Stage.WRITE, text, "Granska och lås", "las")
    if now.state is DocumentState.PROPOSED:
        return _before_decision(now)
    if now.kind is PaperKind.ANNUAL:
        return _after_decision(now)
    if now.sent:
        return Next(None, "Dokumentet är fastställt och skickat.")
    return Next(Stage.SEND, "Dokumentet är fastställt.", "Skicka till medlemmarna", "skicka")


def _before_decision(now: DocumentProgress) -> Next:
    if now.unread:
        text = f"{now.unread} är justerad, men det framgår inte att den fastställer just detta."
        return Next(Stage.DECIDE, text, "Ange vad styrelsen beslutade", "beslut")
    if now.meeting_on is None:
        text = "Ärendet får ett färdigt förslag till beslut och dokumentet som bilaga."
        return Next(Stage.AGENDA, text, "Lägg på dagordningen", "dagordning")
    return Next(
        Stage.DECIDE,
        f"Ärendet står på dagordningen den {format_day(now.meeting_on)}. "
        "Dokumentet är fastställt när paragrafen är justerad.",
    )


def _after_decision(now: DocumentProgress) -> Next:
    if now.state is DocumentState.ADOPTED:
        return Next(
            Stage.SIGN, f"Väntar på underskrift av {join_words(now.unsigned) or 'styrelsen'}."
        )
    if now.state is DocumentState.SIGNED and not now.sent:
        text = "Årsredovisningen är undertecknad."
        return Next(Stage.SEND, text, "Skicka till revisorer och medlemmar", "skicka")
    if now.state is DocumentState.SIGNED:
        text = (
            "Revisorerna granskar. De kan lämna sin berättelse här, eller skicka den till kansliet."
        )
        return Next(Stage.AUDIT, text, "Lämna revisionsberättelsen", "revisionsberattelse")
    denied = f" {join_words(now.denied)} har inte beviljat den." if now.denied else ""
    if now.state is DocumentState.CLOSED:
        return Next(None, f"Alla medlemmar har prövat ansvarsfriheten.{denied}")
    if now.without_audit:
        text = (
            f"{pluralize(now.without_audit, 'En medlem', 'medlemmar')} har inte fått berättelsen."
        )
        return Next(Stage.DISCHARGE, text, "Skicka revisionsberättelsen till medlemmarna", "skicka")
    text = f"Väntar på beslut från {join_words(now.unanswered)}."
    return Next(Stage.DISCHARGE, text, "Registrera medlemmarnas beslut", "ansvarsfrihet")
