"""An initiative's life: agreed, running, ended. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import Any

from app.funding.applications.domain.states import InitiativeDirection
from app.kernel.core.actor import Actor, Role, has_role, is_auditor, is_board, is_office, permission
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.swedish import format_day


class InitiativeState(StrEnum):
    """Where an initiative is in its life."""

    AGREED = "agreed"
    RUNNING = "running"
    ENDED = "ended"
    CANCELLED = "cancelled"


class InitiativeEvent(StrEnum):
    """What can happen to an initiative."""

    START = "start"
    END = "end"
    REOPEN = "reopen"
    CANCEL = "cancel"
    RESTORE = "restore"  # a court has annulled the revocation, and the board has granted anew


@dataclass(frozen=True, slots=True)
class InitiativeFacts:
    """What the guards look at (rule AGR)."""

    agreement_signed: bool
    starts_on: date
    today: date
    being_changed: bool = False
    being_cancelled: bool = False
    has_unclaimed_debt: bool = False
    is_settled: bool = False
    is_revoked: bool = False


@dataclass(frozen=True, slots=True)
class InitiativeAccess:
    """Who is on the owner's side of one initiative, by person id."""

    owner_side: frozenset[int] = frozenset()


def _guard_agreement_signed(facts: InitiativeFacts) -> str | None:
    """Keep an initiative from starting without a signed agreement (rule AGR)."""
    return None if facts.agreement_signed else "initiative.no_agreement"


def _guard_start_date_reached(facts: InitiativeFacts) -> str | None:
    return None if facts.today >= facts.starts_on else "initiative.too_early"


def _guard_not_being_cancelled(facts: InitiativeFacts) -> str | None:
    return "initiative.being_changed" if facts.being_cancelled else None


def _guard_no_pending_change(facts: InitiativeFacts) -> str | None:
    return "initiative.being_changed" if facts.being_changed else None


def _guard_debt_accounted_for(facts: InitiativeFacts) -> str | None:
    return "initiative.unclaimed" if facts.has_unclaimed_debt else None


def _guard_not_settled(facts: InitiativeFacts) -> str | None:
    return "initiative.settled" if facts.is_settled else None


def _guard_not_revoked(facts: InitiativeFacts) -> str | None:
    return "initiative.revoked" if facts.is_revoked else None


INITIATIVE_MACHINE: StateMachine[InitiativeState, InitiativeEvent, InitiativeFacts] = StateMachine(
    "initiative",
    InitiativeState.AGREED,
    [
        Transition(
            InitiativeState.AGREED,
            InitiativeEvent.START,
            InitiativeState.RUNNING,
            (_guard_agreement_signed, _guard_start_date_reached, _guard_not_being_cancelled),
        ),
        Transition(
            InitiativeState.RUNNING,
            InitiativeEvent.END,
            InitiativeState.ENDED,
            (_guard_no_pending_change, _guard_debt_accounted_for),
        ),
        Transition(
            InitiativeState.ENDED,
            InitiativeEvent.REOPEN,
            InitiativeState.RUNNING,
            (_guard_not_settled, _guard_not_revoked),
        ),
        Transition(InitiativeState.AGREED, InitiativeEvent.CANCEL, InitiativeState.CANCELLED),
        Transition(InitiativeState.CANCELLED, InitiativeEvent.RESTORE, InitiativeState.AGREED),
    ],
)

FINISHED_STATES = frozenset({InitiativeState.ENDED, InitiativeState.CANCELLED})

STATE_WORDS = {
    InitiativeState.AGREED: "Överenskommelse",
    InitiativeState.RUNNING: "Pågår",
    InitiativeState.ENDED: "Avslutad",
    InitiativeState.CANCELLED: "Genomförs inte",
}


def get_status_label(state: InitiativeState, ends_on: date, today: date) -> str:
    """Return a status label that is right even before the office records start or end."""
    if state is InitiativeState.RUNNING and ends_on < today:
        return "Slutredovisas"
    return "Beviljad" if state is InitiativeState.AGREED else STATE_WORDS[state]


_STATE_MARKS = {
    InitiativeState.AGREED: "coming",
    InitiativeState.RUNNING: "current",
    InitiativeState.ENDED: "done",
    InitiativeState.CANCELLED: "skipped",
}


def get_signed_status(state: InitiativeState, starts_on: date, ends_on: date, today: date) -> tuple[str, str]:
    """Return the status of a grant with a signed agreement as (icon, label)."""
    if state is InitiativeState.AGREED and today < starts_on:
        return "coming", f"Startar {format_day(starts_on)}"
    return _STATE_MARKS[state], get_status_label(state, ends_on, today)


NO_DAY = date.min
"""The first and last day of an own project that is not described, so that it runs in no year."""


def get_own_status(starts_on: date, ends_on: date, today: date) -> tuple[str, str]:
    """Return an own project's status as (icon, label). Nobody starts or ends it: its period does."""
    if starts_on == NO_DAY:
        return "draft", "Saknar beskrivning"
    if today < starts_on:
        return "coming", "Planerad"
    return ("current", "Pågår") if today <= ends_on else ("done", "Avslutad")


@dataclass(frozen=True, slots=True)
class OwnAnswers:
    """What an application would have said of an own project."""

    summary: str = ""
    target_group: str = ""
    women: int | None = None
    men: int | None = None
    method: str = ""
    is_esf: bool = False

    @property
    def sections(self) -> dict[str, dict[str, Any]]:
        """The answers where an application has them."""
        return {
            "initiative": {"summary": self.summary},
            "target_group": {"description": self.target_group, "women": self.women, "men": self.men},
            "follow_up": {"method": self.method},
        }


@dataclass(frozen=True, slots=True)
class OwnDescription:
    """All that the office enters about an own project."""

    name: str
    direction: InitiativeDirection
    starts_on: date
    ends_on: date
    first_report_year: int
    answers: OwnAnswers = OwnAnswers()
    goals: Sequence[Mapping[str, str]] = ()


HANDED_OVER = (
    "{owner} har tagit över insatsen {name}. Era ansökningar och rekvisitioner kan ni läsa som "
    "förut. Kansliet lämnar ut det övriga."
)

SENTENCES = {
    "initiative.no_agreement": (
        "Insatsen kan börja när överenskommelsen är undertecknad. Registrera underskriften först."
    ),
    "initiative.too_early": "Insatsen börjar först på sin startdag.",
    "initiative.being_changed": ("En ändring av insatsen behandlas. Vänta tills den är klar eller återtagen."),
    "initiative.last_day": "Ange insatsens sista dag, från {first} till och med i dag.",
    "initiative.unclaimed": "För mycket är utbetalt. Återkräv eller efterskänk beloppet innan insatsen avslutas.",
    "initiative.settled": "Insatsen är slutreglerad, så avslutet kan inte ångras. Mer arbete kräver en ny ansökan.",
    "initiative.revoked": "Styrelsen har återkallat medlen, så avslutet kan inte ångras.",
    "initiative.incomplete": (
        "Ansökan saknar inriktning eller period, så insatsen kan inte läggas upp. Rätta ansökan."
    ),
    "initiative.described": "Målen går inte längre att ändra här. Beskriv ändrade mål i nästa rapport.",
    "initiative.name_taken": "Insatsen {name} har eller har haft det namnet. Välj ett annat.",
    "initiative.standing": "Insatsen är stående. Dess belopp och tid ändras med en ny eller reviderad budget.",
    "initiative.cannot_stand": (
        "En insats som är avslutad, eller har en ansökan eller ändring i Klubba, kan inte bli stående. "
        "Ge fortsättningen en ny rad utan ansökan i budgeten."
    ),
    "initiative.reported_in": "Projektet har redan en rapport för {year}. Gör insatsen stående från ett senare år.",
    "initiative.period": "Slutdatum kan inte vara före startdatum.",
    "initiative.reported": "Uppgiften går inte att ändra, eftersom en rapport är påbörjad.",
    "initiative.reported_to": "Projektet är rapporterat till och med {day}. Välj den dagen eller en senare.",
    "initiative.other_direction": (
        "Ansökan har en annan inriktning än insatsen. Inriktningen är låst från start, så den "
        "delen behöver bli en egen insats."
    ),
}


def is_on_owner_side(actor: Actor | None, obj: object | None) -> bool:
    """Allow a person on the owner's side of this initiative."""
    if actor is None:
        return False
    return not isinstance(obj, InitiativeAccess) or actor.person_id in obj.owner_side


has_applicant_role = has_role(Role.APPLICANT)


def sees_only_own(actor: Actor | None) -> bool:
    return not any(predicate(actor, None) for predicate in (is_office, is_board, is_auditor))


# The list: those on the owner's side see their own.
SEE_INITIATIVES = permission("followup.see", is_office, is_board, is_auditor, has_applicant_role)
READ_INITIATIVE = permission("followup.read", is_office, is_board, is_auditor, is_on_owner_side)
HANDLE_INITIATIVE = permission("followup.handle", is_office)
EXTEND_INITIATIVE = permission("followup.extend", is_office, (has_applicant_role, is_on_owner_side))
