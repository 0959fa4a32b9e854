"""The progress of a year document, and the office's next step. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import Enum

from app.finance.statements.domain.tables import PaperKind
from app.kernel.text.swedish import format_day, join_words, pluralize
from app.reporting.annual_report.domain.states import DocumentState


class Stage(Enum):
    """A stage of the workflow; the value is its label in the stepper."""

    WRITE = "Skriv"
    AGENDA = "Dagordning"
    DECIDE = "Beslut"
    SIGN = "Underskrifter"
    SEND = "Utskick"
    AUDIT = "Revision"
    DISCHARGE = "Ansvarsfrihet"


_ANNUAL_ONLY_STAGES = (Stage.SIGN, Stage.AUDIT, Stage.DISCHARGE)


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
    has_outdated_paragraph: bool = False  # an open § is about an earlier version


@dataclass(frozen=True, slots=True)
class NextStep:
    """The office's next step; ``page`` is relative to the document's URL, empty when waiting."""

    stage: Stage | None
    text: str
    label: str = ""
    page: str = ""


def list_stages(kind: PaperKind) -> list[Stage]:
    """Return the steps that a kind of document takes."""
    return [stage for stage in Stage if kind is PaperKind.ANNUAL or stage not in _ANNUAL_ONLY_STAGES]


def next_step(status: DocumentProgress) -> NextStep:
    """Return the next step for a document; its stage is None when everything is done."""
    if status.state is DocumentState.DRAFTING:
        text = "När texten är klar låses dokumentet, så att styrelsen läser det som fastställs."
        return NextStep(Stage.WRITE, text, "Granska och lås", "las")
    if status.state is DocumentState.PROPOSED:
        return _next_step_before_adoption(status)
    if status.kind is PaperKind.ANNUAL:
        return _next_step_after_adoption(status)
    if status.sent:
        return NextStep(None, "Dokumentet är fastställt och skickat.")
    return NextStep(Stage.SEND, "Dokumentet är fastställt.", "Skicka till medlemmarna", "skicka")


def _next_step_before_adoption(status: DocumentProgress) -> NextStep:
    if status.unread:
        text = f"{status.unread} är justerad, men det framgår inte att den fastställer just detta."
        return NextStep(Stage.DECIDE, text, "Ange vad styrelsen beslutade", "beslut")
    if status.has_outdated_paragraph:
        text = (
            "Dokumentet är ändrat efter att sammanträdet öppnades. Gäller beslutet den här versionen sparar du "
            "paragrafen igen och uppdaterar bilagan."
        )
        return NextStep(Stage.DECIDE, text, "Öppna paragrafen", "beslut")
    if status.meeting_on is None:
        text = "Ärendet får ett färdigt förslag till beslut och dokumentet som bilaga."
        return NextStep(Stage.AGENDA, text, "Lägg på dagordningen", "dagordning")
    return NextStep(
        Stage.DECIDE,
        f"Ärendet står på dagordningen den {format_day(status.meeting_on)}. "
        "Dokumentet är fastställt när paragrafen är justerad.",
    )


def _next_step_after_adoption(status: DocumentProgress) -> NextStep:
    if status.state is DocumentState.ADOPTED:
        return NextStep(Stage.SIGN, f"Väntar på underskrift av {join_words(status.unsigned) or 'styrelsen'}.")
    if status.state is DocumentState.SIGNED and not status.sent:
        text = "Årsredovisningen är undertecknad."
        return NextStep(Stage.SEND, text, "Skicka till revisorer och medlemmar", "skicka")
    if status.state is DocumentState.SIGNED:
        text = "Revisorerna granskar. De kan lämna sin berättelse här, eller skicka den till kansliet."
        return NextStep(Stage.AUDIT, text, "Lämna revisionsberättelsen", "revisionsberattelse")
    denied_text = f" {join_words(status.denied)} har inte beviljat den." if status.denied else ""
    if status.state is DocumentState.CLOSED:
        return NextStep(None, f"Alla medlemmar har prövat ansvarsfriheten.{denied_text}")
    if status.without_audit:
        text = f"{pluralize(status.without_audit, 'En medlem', 'medlemmar')} har inte fått berättelsen."
        return NextStep(Stage.DISCHARGE, text, "Skicka revisionsberättelsen till medlemmarna", "skicka")
    text = f"Väntar på beslut från {join_words(status.unanswered)}."
    return NextStep(Stage.DISCHARGE, text, "Registrera medlemmarnas beslut", "ansvarsfrihet")


def choose_disclosure_tag(*, stops: bool, answered: bool, outdated: bool) -> tuple[str, str]:
    """Return the style and label of a disclosure. ``outdated``: its figures have changed since the answer."""
    return _choose_answer_tag("Lämnad", "Bör lämnas", stops=stops, answered=answered, outdated=outdated)


def choose_check_tag(*, stops: bool, answered: bool, outdated: bool) -> tuple[str, str]:
    """Return the style and label of a failed check, whose answer is an explanation."""
    return _choose_answer_tag("Förklarad", "Bör ses över", stops=stops, answered=answered, outdated=outdated)


def _choose_answer_tag(done: str, advised: str, *, stops: bool, answered: bool, outdated: bool) -> tuple[str, str]:
    if outdated:
        return "warning", "Nya siffror"
    if answered:
        return "done", done
    return ("missing", "Hindrar låsning") if stops else ("warning", advised)
