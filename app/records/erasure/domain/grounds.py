"""Who may erase, on which grounds, and what is never erased. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import Enum, StrEnum

from app.kernel.core.actor import is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import personal_number_spans

ERASE_RECORDS = permission("erasure.erase", is_office)
# Read, in excerpts, everything that is stored. Only those who read every marked case may have it.
FIND_TEXT = permission("erasure.find_text", is_office)

BOOKKEEPING_YEARS = 7  # after the end of the calendar year; lag (2018:597) 3 kap. 13 §


class GroundKind(StrEnum):
    PLAN = "plan"
    DECISION = "decision"
    NOT_A_RECORD = "not_a_record"
    NEVER_SENT = "never_sent"  # the program's own ground; nobody can choose it


GROUND_LABELS = {
    GroundKind.PLAN: "Dokumenthanteringsplanen",
    GroundKind.DECISION: "Ett gallringsbeslut",
    GroundKind.NOT_A_RECORD: "Det har aldrig varit en allmän handling",
}
_GROUND_PHRASES = {
    GroundKind.PLAN: "enligt dokumenthanteringsplanen",
    GroundKind.DECISION: "enligt gallringsbeslut",
    GroundKind.NOT_A_RECORD: "eftersom det aldrig var en allmän handling",
}


@dataclass(frozen=True, slots=True)
class Ground:
    """Why something may be erased. ``reference`` is the plan's line, the decision or the reason."""

    kind: GroundKind
    reference: str

    @property
    def words(self) -> str:
        """The ground as a Swedish phrase, followed by its reference."""
        return f"{_GROUND_PHRASES[self.kind]}: {self.reference}"


def require_valid_ground(ground: Ground) -> None:
    """Require a selectable ground and a reference without a personal number.

    The reference is sealed permanently.
    """
    if ground.kind not in GROUND_LABELS or not ground.reference.strip():
        raise DomainError("erasure.reference_missing", field="reference")
    if personal_number_spans(ground.reference):
        raise DomainError("erasure.reference_has_number", field="reference")


class Protection(Enum):
    """Why a record or a file cannot be erased."""

    MINUTES = "Protokoll, rättelser och underskrifter bevaras alltid."
    NOTICE = "Bevis om anslag bevaras alltid."
    DECISION = "Beslut, och det som ett beslut har låsts till, bevaras alltid."
    ANNUAL_REPORT = "Årsredovisningen och det som hör till den bevaras alltid."
    AGREEMENT = "Överenskommelser bevaras alltid."
    BOOKKEEPING = "Räkenskapsinformation bevaras till och med det sjunde året efter räkenskapsåret."
    MEETING_AHEAD = "En kallelse kan gallras först efter sammanträdet."
    REQUESTED = (
        "Handlingen ingår i en begäran om utlämnande som inte är besvarad eller har fått ett "
        "skriftligt beslut för mindre än ett år sedan. Se Diarium, Utlämnande."
    )
    IN_USE = "Dokumentet är skapat av uppgifter som ärendet bygger på, och bevaras med dem."


class Fate(StrEnum):
    """What can be done about one place where a passage stands."""

    BLANK = "blank"
    FILE = "file"  # only the whole file can go
    ELSEWHERE = "elsewhere"  # on another page, or by another person
    PART = "part"  # of a longer word
    STAY = "stay"


def choose_fate_tag(fate: Fate, *, in_longer_word: bool) -> tuple[str, str]:
    """Return the style and label that say why a place is not blanked."""
    if fate is Fate.PART or in_longer_word:
        return "skipped", "Del av ett ord"
    return "warning", "Bevaras" if fate is Fate.STAY else "Gallras inte här"


def is_within_bookkeeping_term(created_on: date, today: date) -> bool:
    return today.year <= created_on.year + BOOKKEEPING_YEARS
