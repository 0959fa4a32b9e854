"""Decisions per capsulam (rule PC): states, what must hold before asking, counting. Pure.

Support for the form was not found in statute. It is off by default, asks every regular both about
the form and about the matter, and one "no" to the form stops it.
"""

import hashlib
import json
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from app.association.organisation.domain.quorum import has_quorum
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import StateMachine, Transition

REMIND_BEFORE = timedelta(days=2)
SHORTEST_DAYS = 1  # the day after is the first that may be the last day to answer
REGULARS = frozenset({Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR})


class PcState(StrEnum):
    """The state of a question per capsulam."""

    DRAFT = "draft"
    ASKED = "asked"
    DECIDED = "decided"
    STOPPED = "stopped"  # somebody said no to the form, or is recused
    LAPSED = "lapsed"  # not everybody answered in time
    WITHDRAWN = "withdrawn"


class PcEvent(StrEnum):
    """What can happen to a question."""

    SEND = "send"
    STOP = "stop"
    DECIDE = "decide"
    LAPSE = "lapse"
    WITHDRAW = "withdraw"


class FormAnswer(StrEnum):
    """What a member says about the form."""

    YES = "yes"
    NO = "no"
    RECUSED = "recused"


class MatterAnswer(StrEnum):
    """What a member says about the proposal."""

    YES = "yes"
    NO = "no"


STATE_WORDS = {
    PcState.DRAFT: ("Utkast", "coming"),
    PcState.ASKED: ("Väntar på svar", "current"),
    PcState.DECIDED: ("Beslutat", "done"),
    PcState.STOPPED: ("Stoppat", "rejected"),
    PcState.LAPSED: ("Svarstiden gick ut", "rejected"),
    PcState.WITHDRAWN: ("Återtaget", "rejected"),
}
FORM_WORDS = {FormAnswer.YES: "Ja till formen", FormAnswer.NO: "Nej till formen", FormAnswer.RECUSED: "Jävig"}
MATTER_WORDS = {MatterAnswer.YES: "Ja", MatterAnswer.NO: "Nej"}

SENTENCES = {
    "per_capsulam.off": (
        "Förbundet använder inte beslut per capsulam. Kansliet kan slå på formen under "
        "Inställningar, om arbetsordningen medger den."
    ),
    "per_capsulam.not_considered": (
        "Kryssa i att ni har övervägt ett kort sammanträde på distans och ett brådskande beslut."
    ),
    "per_capsulam.no_heading": "Fyll i vad frågan gäller.",
    "per_capsulam.no_reason": "Skriv varför frågan inte kan vänta till ett sammanträde.",
    "per_capsulam.no_clauses": "Skriv förslaget till beslut, minst en att-sats.",
    "per_capsulam.deadline_near": ("Svarstiden är för kort. Ledamöterna behöver minst en dag på sig."),
    "per_capsulam.not_quorate": (
        "Mer än hälften av de ordinarie platserna behöver vara tillsatta. Så är det inte i dag."
    ),
    "per_capsulam.no_chair": (
        "Styrelsen har varken ordförande eller vice ordförande i dag, och då kan ingen avgöra vid lika röstetal."
    ),
    "per_capsulam.no_login": (
        "Alla ordinarie ledamöter behöver en e-postadress och ett konto för att svara. Det "
        "saknas för {names}. Komplettera uppgifterna under Förbundet, Personer."
    ),
    "per_capsulam.recusal": (
        "Formen går bara att använda när ingen ordinarie ledamot är jävig. Kryssa i att det är "
        "så, eller håll ett kort sammanträde på distans, där en ersättare tjänstgör."
    ),
    "per_capsulam.recorded_recusal": (
        "{recorded} Håll ett kort sammanträde på distans, där en ersättare tjänstgör. Gäller jävet "
        "inte längre registrerar du det under Jäv i ärendet."
    ),
    "per_capsulam.not_asked": "Frågan väntar inte på svar längre.",
    "per_capsulam.too_late": "Svarstiden gick ut {deadline}. Frågan tar inte emot fler svar.",
    "per_capsulam.answered": "Du har redan svarat. Ett svar kan inte ändras.",
    "per_capsulam.not_a_voter": "Bara de ordinarie ledamöter som har fått frågan svarar på den.",
    "per_capsulam.not_yours": "Du svarar inte längre på frågan.",
    "per_capsulam.place_held": "Någon annan har redan fått frågan för det uppdraget.",
    "per_capsulam.no_substitute": "Välj en ersättare som inte redan svarar på frågan.",
    "per_capsulam.substitute_lacks": (
        "{name} saknar {what} och kan inte svara. Komplettera uppgifterna under Förbundet, "
        "Personer, eller välj någon annan."
    ),
    "per_capsulam.no_matter": "Svara ja eller nej på förslaget.",
    "per_capsulam.frozen": "Frågan är skickad och kan inte ändras.",
    "per_capsulam.no_withdrawal_reason": "Skriv varför frågan återkallas.",
}


@dataclass(frozen=True, slots=True)
class AskingFacts:
    """What is looked at before a question is sent."""

    allowed: bool  # the association has turned the form on
    clauses: Sequence[str]
    deadline: date
    today: date
    regulars: int  # seated today
    seats: int  # the vacant ones included
    chaired: bool  # there is somebody whose vote breaks a tie
    unreachable: Sequence[str]  # who cannot be asked, with what is lacking
    nobody_recused: bool


def _guard_enabled(facts: AskingFacts) -> str | None:
    return None if facts.allowed else "per_capsulam.off"


def _guard_has_clauses(facts: AskingFacts) -> str | None:
    return None if any(clause.strip() for clause in facts.clauses) else "per_capsulam.no_clauses"


def _guard_deadline(facts: AskingFacts) -> str | None:
    days = (facts.deadline - facts.today).days
    return None if days >= SHORTEST_DAYS else "per_capsulam.deadline_near"


def _guard_quorum(facts: AskingFacts) -> str | None:
    return None if has_quorum(facts.regulars, facts.seats) else "per_capsulam.not_quorate"


def _guard_has_chair(facts: AskingFacts) -> str | None:
    return None if facts.chaired else "per_capsulam.no_chair"


def _guard_reachable(facts: AskingFacts) -> str | None:
    return "per_capsulam.no_login" if facts.unreachable else None


def _guard_no_recusal(facts: AskingFacts) -> str | None:
    return None if facts.nobody_recused else "per_capsulam.recusal"


_SEND_GUARDS = (
    _guard_enabled,
    _guard_has_clauses,
    _guard_deadline,
    _guard_quorum,
    _guard_has_chair,
    _guard_reachable,
    _guard_no_recusal,
)
S, E = PcState, PcEvent
per_capsulam_machine: StateMachine[PcState, PcEvent, AskingFacts | None] = StateMachine(
    "per_capsulam",
    PcState.DRAFT,
    [
        Transition(S.DRAFT, E.SEND, S.ASKED, _SEND_GUARDS),  # type: ignore[arg-type]
        Transition(S.DRAFT, E.WITHDRAW, S.WITHDRAWN),
        Transition(S.ASKED, E.STOP, S.STOPPED),
        Transition(S.ASKED, E.DECIDE, S.DECIDED),
        Transition(S.ASKED, E.LAPSE, S.LAPSED),
        Transition(S.ASKED, E.WITHDRAW, S.WITHDRAWN),
    ],
    final={
        PcState.DECIDED: "A meeting reconsiders the matter.",
        PcState.STOPPED: "A meeting takes the matter.",
        PcState.LAPSED: "The board is asked again, or takes the matter at a meeting.",
        PcState.WITHDRAWN: "The board is asked again, or takes the matter at a meeting.",
    },
)


def check_question(heading: str, reason: str, *, considered: bool) -> None:
    """Require a heading, a reason, and that safer forms were considered (rule PC).

    Raises:
        DomainError: on ``considered``, ``heading`` or ``reason``.
    """
    if not considered:
        raise DomainError("per_capsulam.not_considered", field="considered")
    if not heading.strip():
        raise DomainError("per_capsulam.no_heading", field="heading")
    if not reason.strip():
        raise DomainError("per_capsulam.no_reason", field="reason")


def answers_for_place(roles: Iterable[Role], *, called_in: bool) -> bool:
    """Say whether the roles allow voting: a regular, or a called-in substitute (rule PC).

    The regulars do, and a substitute who has been called in for one whose seat has ended.
    """
    return any(role in REGULARS or (called_in and role is Role.SUBSTITUTE) for role in roles)


def serialize_question(**question: object) -> str:
    """Return the question as the one text that is hashed; the same facts give the same text."""
    return json.dumps(question, ensure_ascii=False, sort_keys=True, separators=(",", ":"))


def hash_question(text: str) -> str:
    """Return the SHA-256 in hex of a frozen question; every answer carries it (rule PC)."""
    return hashlib.sha256(text.encode()).hexdigest()


@dataclass(frozen=True, slots=True)
class Answer:
    """One member's answer; ``leads`` when the member's vote breaks a tie."""

    form: FormAnswer
    matter: MatterAnswer | None
    leads: bool = False


def derive_event(answers: Sequence[Answer], voter_count: int) -> PcEvent | None:
    """Return the event the answers trigger: one no to the form stops, the last decides."""
    if any(answer.form is not FormAnswer.YES for answer in answers):
        return PcEvent.STOP
    return PcEvent.DECIDE if len(answers) == voter_count else None


def is_carried(answers: Sequence[Answer]) -> bool:
    """Say whether the proposal was carried: a simple majority, the chair's vote in a tie (F14)."""
    in_favour = sum(answer.matter is MatterAnswer.YES for answer in answers)
    against = len(answers) - in_favour
    if in_favour == against:
        return any(answer.leads and answer.matter is MatterAnswer.YES for answer in answers)
    return in_favour > against


def build_counter_name(year: int) -> str:
    """Return the name of the year's number series."""
    return f"per_capsulam:{year}"


def format_label(number: int, year: int) -> str:
    """Return "Per capsulam 2/2026"."""
    return f"Per capsulam {number}/{year}"


def describe_votes(answers: Sequence[Answer]) -> str:
    """Return "4 ja och 1 nej", with who broke a tie."""
    in_favour = sum(answer.matter is MatterAnswer.YES for answer in answers)
    against = len(answers) - in_favour
    tie = ". Ordföranden har utslagsröst" if in_favour == against else ""
    return f"{in_favour} ja och {against} nej{tie}"
