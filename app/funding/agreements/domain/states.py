"""The states of an agreement, and the ways in which it is signed. Pure."""

from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

from app.kernel.core.state_machine import StateMachine, Transition


class AgreementState(StrEnum):
    """An agreement is written, offered to the owner, signed, or given up."""

    DRAFT = "draft"
    OFFERED = "offered"
    SIGNED = "signed"
    GIVEN_UP = "given_up"


class AgreementEvent(StrEnum):
    """What can happen to an agreement."""

    OFFER = "offer"
    RECALL = "recall"
    SIGN = "sign"
    GIVE_UP = "give_up"
    APPLY_BY_LETTER = "apply_by_letter"


AGREEMENT_MACHINE: StateMachine[AgreementState, AgreementEvent, None] = StateMachine(
    "agreement",
    AgreementState.DRAFT,
    [
        Transition(AgreementState.DRAFT, AgreementEvent.OFFER, AgreementState.OFFERED),
        Transition(AgreementState.OFFERED, AgreementEvent.RECALL, AgreementState.DRAFT),
        Transition(AgreementState.OFFERED, AgreementEvent.SIGN, AgreementState.SIGNED),
        Transition(AgreementState.DRAFT, AgreementEvent.APPLY_BY_LETTER, AgreementState.SIGNED),
        Transition(AgreementState.DRAFT, AgreementEvent.GIVE_UP, AgreementState.GIVEN_UP),
        Transition(AgreementState.OFFERED, AgreementEvent.GIVE_UP, AgreementState.GIVEN_UP),
    ],
    final={
        AgreementState.SIGNED: "The owner applies for a change, or the board reconsiders the grant.",
        AgreementState.GIVEN_UP: "The office begins a new agreement.",
    },
)


class SignedBy(StrEnum):
    """How an agreement came into force: signed on paper or in an external service, or changed by a letter."""

    ON_PAPER = "on_paper"
    ELSEWHERE = "elsewhere"
    LETTER = "letter"  # nobody has signed: the row holds the terms after a change that the decision letter documents


SIGNED_WORDS = {
    SignedBy.ON_PAPER: "Undertecknad på papper",
    SignedBy.ELSEWHERE: "Undertecknad i en e-underskriftstjänst",
}


@dataclass(frozen=True, slots=True)
class ReturnedCopy:
    """When and why the office returned the owner's copy; an erased reason is empty."""

    at: datetime
    reason: str
