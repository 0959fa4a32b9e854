"""The kinds and states of a year document, and its permissions. Pure."""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum

from app.finance.statements.domain.tables import PaperKind
from app.kernel.core.actor import Actor, Role, has_role, is_auditor, is_board, is_office, permission
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.swedish import format_day

KIND_LABELS = {
    PaperKind.PLAN: "Verksamhetsplan och budget",
    PaperKind.INTERIM: "Delårsrapport",
    PaperKind.ANNUAL: "Årsredovisning",
}
KIND_PATHS = {PaperKind.PLAN: "verksamhetsplan", PaperKind.INTERIM: "delarsrapport", PaperKind.ANNUAL: "arsredovisning"}
KIND_DEFINITE_FORMS = {
    PaperKind.PLAN: "verksamhetsplanen",
    PaperKind.INTERIM: "delårsrapporten",
    PaperKind.ANNUAL: "årsredovisningen",
}


def format_title(kind: PaperKind, year: int) -> str:
    """Return "Årsredovisning 2024"."""
    return f"{KIND_LABELS[kind]} {year}"


def document_path(kind: PaperKind, year: int) -> str:
    """Return the URL path of a document's page."""
    return f"/aret/{year}/{KIND_PATHS[kind]}"


class DocumentState(StrEnum):
    """How far a document has come; only an årsredovisning goes further than adopted."""

    DRAFTING = "drafting"
    PROPOSED = "proposed"
    ADOPTED = "adopted"
    SIGNED = "signed"
    AUDITED = "audited"
    CLOSED = "closed"


STATE_LABELS = {
    DocumentState.DRAFTING: "Utkast",
    DocumentState.PROPOSED: "Låst förslag",
    DocumentState.ADOPTED: "Fastställd",
    DocumentState.SIGNED: "Undertecknad",
    DocumentState.AUDITED: "Reviderad",
    DocumentState.CLOSED: "Avslutad",
}
STATE_MARKS = dict.fromkeys(DocumentState, "done") | {DocumentState.DRAFTING: "draft", DocumentState.PROPOSED: "locked"}


def has_reached(state: DocumentState, target_state: DocumentState) -> bool:
    """Return whether a state is at or past the target state."""
    order = list(DocumentState)
    return order.index(state) >= order.index(target_state)


def must_match_books(kind: PaperKind, state: DocumentState) -> bool:
    """Return whether a frozen document should agree with today's figures.

    An adopted plan or delårsrapport is expected to become outdated during the year.
    """
    if kind is PaperKind.ANNUAL:
        return state is not DocumentState.DRAFTING
    return state is DocumentState.PROPOSED


def latest_allowed_year(kind: PaperKind, today: date) -> int:
    """Return the latest year that a document can be about: only a plan looks ahead."""
    return today.year + (kind is PaperKind.PLAN)


def check_interim_period(last_day: date) -> str:
    """Return a remark if a delårsrapport covers less than half or over two thirds of the year."""
    if date(last_day.year, 6, 30) <= last_day <= date(last_day.year, 8, 31):
        return ""
    return (
        f"Rapporten gäller 1 januari–{format_day(last_day)}. Årets obligatoriska delårsrapport ska "
        "omfatta minst hälften och högst två tredjedelar av året (RKR R17), och alltså sluta "
        "mellan den 30 juni och den 31 augusti."
    )


MAX_PICTURES = 30  # so that the document can still be sent by e-mail
MIN_COVER_WIDTH = 600  # pixels


class DocumentEvent(StrEnum):
    """What can happen to a document."""

    FREEZE = "freeze"
    REOPEN = "reopen"
    ADOPT = "adopt"
    SIGN = "sign"
    AUDIT = "audit"
    CLOSE = "close"
    UNCLOSE = "unclose"


DOCUMENT_MACHINE: StateMachine[DocumentState, DocumentEvent, None] = StateMachine(
    "year_document",
    DocumentState.DRAFTING,
    [
        Transition(DocumentState.DRAFTING, DocumentEvent.FREEZE, DocumentState.PROPOSED),
        Transition(DocumentState.PROPOSED, DocumentEvent.REOPEN, DocumentState.DRAFTING),
        Transition(DocumentState.PROPOSED, DocumentEvent.ADOPT, DocumentState.ADOPTED),
        Transition(DocumentState.ADOPTED, DocumentEvent.SIGN, DocumentState.SIGNED),
        Transition(DocumentState.SIGNED, DocumentEvent.AUDIT, DocumentState.AUDITED),
        Transition(DocumentState.AUDITED, DocumentEvent.CLOSE, DocumentState.CLOSED),
        Transition(DocumentState.CLOSED, DocumentEvent.UNCLOSE, DocumentState.AUDITED),
    ],
)


REGULARS = (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR)


class SignatureAnswer(StrEnum):
    """How a board member signed, or that she was excused."""

    LOGIN = "login"
    PAPER = "paper"
    EXCUSED = "excused"


@dataclass(frozen=True, slots=True)
class Signatory:
    """A regular board member or a serving substitute, as listed under the årsredovisning."""

    person_id: int
    name: str
    function: str
    member: str = ""
    replaces_id: int | None = None  # the person whom a substitute served for, or whose seat a successor has taken
    has_left: bool = False  # no longer a regular, so she can sign only on paper


def list_awaited_signers(
    holders: Collection[Signatory],
    current_regulars: Collection[Signatory],
    answered_ids: Collection[int],
    successors_members: Collection[str],
) -> list[Signatory]:
    """List one person for each seat that has neither a signature nor a recorded absence (rule F22).

    ``holders`` had the seats on the day of the decision. For one who has left, a new regular of the same member is
    awaited, or she herself if there is none. ``successors_members`` has the member of each successor who has answered.
    """
    known_ids = {*answered_ids, *(holder.person_id for holder in holders)}
    newcomers = [regular for regular in current_regulars if regular.person_id not in known_ids]
    sitting = {regular.person_id: regular for regular in current_regulars}
    answered_members = list(successors_members)
    awaited = []
    for holder in holders:
        if holder.person_id in answered_ids:
            continue
        if holder.person_id in sitting:
            awaited.append(sitting[holder.person_id])
        elif holder.member in answered_members:
            answered_members.remove(holder.member)
        elif successor := next((newcomer for newcomer in newcomers if newcomer.member == holder.member), None):
            newcomers.remove(successor)
            awaited.append(replace(successor, replaces_id=holder.person_id))
        else:
            awaited.append(replace(holder, has_left=True))
    return awaited


def is_frozen(_actor: Actor | None, obj: object | None) -> bool:
    """Permission predicate: the document is not a draft, which only the office may read."""
    return getattr(obj, "state", None) is not DocumentState.DRAFTING


READ_DOCUMENT = permission("year_document.read", is_office, (is_board, is_frozen), (is_auditor, is_frozen))
WRITE_DOCUMENT = permission("year_document.write", is_office)
# The service checks whose signature is awaited (rule F22).
SIGN_DOCUMENT = permission("year_document.sign", has_role(*REGULARS))
HAND_IN_AUDIT = permission("year_document.hand_in_audit", is_office, is_auditor)
