"""A payment request's states, labels, validation and permissions. Pure."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from enum import StrEnum

from app.funding.applications.domain.answers import parse_bankgiro, parse_plusgiro
from app.funding.initiatives.domain import has_applicant_role, is_on_owner_side
from app.funding.payments.domain.account import Key
from app.kernel.core.actor import Role, has_role, is_auditor, is_board, is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.rich.stored_text import spell_out_links
from app.kernel.text.sensitive_content import truncated_personal_numbers


class RequestState(StrEnum):
    """The state of a payment request (rekvisition)."""

    DRAFT = "draft"
    SENT = "sent"
    CHECKED = "checked"
    APPROVED = "approved"
    PAID = "paid"
    RETURNED = "returned"
    REFUSED = "refused"
    WITHDRAWN = "withdrawn"


class RequestEvent(StrEnum):
    """What can happen to a payment request."""

    SEND = "send"
    CHECK = "check"
    APPROVE = "approve"
    RECONFIRM = "reconfirm"
    PAY = "pay"
    RETURN = "return"
    REFUSE = "refuse"
    WITHDRAW = "withdraw"
    STOP = "stop"
    UNPAY = "unpay"
    CORRECT = "correct"
    REDATE = "redate"


class PaymentKind(StrEnum):
    """Why money moved."""

    REQUESTED = "requested"
    EARLIER = "earlier"  # paid without a request here, as before the association had Klubba
    REPAID = "repaid"
    REBOOKED = "rebooked"  # an advance that follows a move to another line; adds up to nothing
    DEDUCTED = "deducted"  # a debt that the office deducts from coming payments; adds up to nothing
    MOVED = "moved"  # replaces a payment that was entered on the wrong line or grant


_S, _E = RequestState, RequestEvent
WITH_OWNER = frozenset({_S.DRAFT, _S.RETURNED})
WITH_ASSOCIATION = frozenset({_S.SENT, _S.CHECKED})
OPEN = WITH_OWNER | WITH_ASSOCIATION
STANDING = WITH_ASSOCIATION | {_S.APPROVED, _S.PAID}
PRESIDIUM = (Role.CHAIR, Role.VICE_CHAIR)
TIME_TO_REPAY = timedelta(days=30)
NEXT_STEP = {_S.SENT: _E.CHECK, _S.CHECKED: _E.APPROVE}
REVIEW_STEP = NEXT_STEP | {_S.APPROVED: _E.RECONFIRM}  # the last only after a new condition


@dataclass(frozen=True, slots=True)
class RequestParticipants:
    """Who acts now, and who has handled the request before, by person id (rule PAY)."""

    person_id: int
    owner_side: frozenset[int] = frozenset()
    writers: frozenset[int] = frozenset()  # who have saved or sent it
    checked_by: int | None = None
    # The approvers whose logins are not confirmed, each with those who may be using it.
    unconfirmed: Mapping[int, Collection[int]] = field(default_factory=dict)
    # Those who gave out or changed the login of a writer on the owner's side.
    helpers: frozenset[int] = frozenset()
    recused: frozenset[int] = frozenset()  # in the case of the grant

    @property
    def may_confirm_account(self) -> bool:
        """Whether the account number was entered by someone other than the actor."""
        return self.person_id not in self.helpers and not any(
            self.person_id in {writer, *self.unconfirmed.get(writer, ())} for writer in self.writers
        )


def _guard_confirmed_login(participants: RequestParticipants) -> str | None:
    return "approvers.unconfirmed" if participants.person_id in participants.unconfirmed else None


def _guard_not_owner(participants: RequestParticipants) -> str | None:
    return "payment.own" if participants.person_id in participants.owner_side else None


def _guard_not_recused(participants: RequestParticipants) -> str | None:
    return "payment.recused" if participants.person_id in participants.recused else None


def _guard_second_person(participants: RequestParticipants) -> str | None:
    """Keep anyone who wrote, sent or checked a request from approving it (rule PAY)."""
    is_same_person = participants.person_id in {*participants.writers, participants.checked_by}
    return "payment.same_person" if is_same_person else None


def _guard_typed_by_office(participants: RequestParticipants) -> str | None:
    return "payment.owners_words" if participants.writers & participants.owner_side else None


_CORRECTOR_GUARDS = (_guard_not_owner, _guard_not_recused, _guard_typed_by_office)
_APPROVER_GUARDS = (_guard_not_owner, _guard_not_recused, _guard_confirmed_login, _guard_second_person)

REQUEST_MACHINE: StateMachine[RequestState, RequestEvent, RequestParticipants] = StateMachine(
    "payment_request",
    _S.DRAFT,
    [
        Transition(_S.DRAFT, _E.SEND, _S.SENT),
        Transition(_S.RETURNED, _E.SEND, _S.SENT),
        Transition(_S.SENT, _E.CHECK, _S.CHECKED, (_guard_not_owner, _guard_not_recused, _guard_confirmed_login)),
        Transition(_S.CHECKED, _E.APPROVE, _S.APPROVED, _APPROVER_GUARDS),
        Transition(_S.APPROVED, _E.RECONFIRM, _S.APPROVED, _APPROVER_GUARDS),
        Transition(_S.APPROVED, _E.PAY, _S.PAID),
        Transition(_S.APPROVED, _E.STOP, _S.REFUSED),
        Transition(_S.PAID, _E.UNPAY, _S.APPROVED),
        Transition(_S.PAID, _E.REDATE, _S.PAID),
        *(Transition(state, _E.CORRECT, _S.SENT, _CORRECTOR_GUARDS) for state in sorted(WITH_ASSOCIATION)),
        *(Transition(state, _E.RETURN, _S.RETURNED, (_guard_not_recused,)) for state in sorted(WITH_ASSOCIATION)),
        *(Transition(state, _E.REFUSE, _S.REFUSED, (_guard_not_recused,)) for state in sorted(WITH_ASSOCIATION)),
        *(Transition(state, _E.WITHDRAW, _S.WITHDRAWN) for state in sorted(OPEN)),
    ],
    final={_S.REFUSED: "The owner sends a new request.", _S.WITHDRAWN: "The owner sends a new request."},
)

STATE_TAGS = {
    _S.DRAFT: ("draft", "Utkast"),
    _S.SENT: ("current", "Inskickad"),
    _S.CHECKED: ("current", "Granskad"),
    _S.APPROVED: ("current", "Attesterad"),
    _S.PAID: ("done", "Utbetald"),
    _S.RETURNED: ("warning", "Ska ändras"),
    _S.REFUSED: ("rejected", "Betalas inte ut"),
    _S.WITHDRAWN: ("skipped", "Återtagen"),
}
STEP_WORDS = {_E.CHECK: "Granska", _E.APPROVE: "Attestera"}
# The amount's label in Word, so that nobody pays from a document that is not to be paid.
AMOUNT_WORDS = {
    _S.APPROVED: "Att betala",
    _S.PAID: "Utbetalt",
    _S.REFUSED: "Betalas inte ut",
    _S.WITHDRAWN: "Betalas inte ut",
}
KIND_WORDS = {
    PaymentKind.EARLIER: "Tidigare utbetalning",
    PaymentKind.REPAID: "Återbetalning",
    PaymentKind.REBOOKED: "Ombokning",
    PaymentKind.DEDUCTED: "Avräkning",
    PaymentKind.MOVED: "Flyttad betalning",
}
DEFINITE_ENTRY_WORDS = {  # by the name of an entry that can be voided
    KIND_WORDS[PaymentKind.EARLIER]: "den tidigare utbetalningen",
    KIND_WORDS[PaymentKind.REPAID]: "återbetalningen",
    KIND_WORDS[PaymentKind.DEDUCTED]: "avräkningen",
    KIND_WORDS[PaymentKind.MOVED]: "den flyttade betalningen",
    "Omfördelning": "omfördelningen",
    "Återföring till ramen": "återföringen till ramen",
    "Återkrav": "återkravet",
    "Eftergift": "eftergiften",
}
HIGHEST_VAT_PERCENT = 25
GIROS = {"Bankgiro": parse_bankgiro, "Plusgiro": parse_plusgiro}


@dataclass(frozen=True, slots=True)
class RequestContent:
    """The content that an owner enters in a payment request."""

    amounts: Mapping[Key, int]
    purpose: str
    giro_kind: str
    giro: str
    signatory: str
    reference: str = ""
    invoice_number: str = ""
    vat_ore: int = 0  # on top of ``amounts``
    payee: str = ""  # empty for the owner
    organisation_number: str = ""  # empty for the one that is known


def validate_vat(vat_ore: int, net_ore: int, *, extra_ore: int = 0) -> None:
    """Refuse more moms than the highest rate gives, rounded up to whole kronor, and ``extra_ore``."""
    max_vat = -(-net_ore * HIGHEST_VAT_PERCENT // 100_00) * 100 + extra_ore
    if not 0 <= vat_ore <= max_vat:
        raise DomainError("payment.vat", field="vat", most=format_kronor(max_vat))


def format_giro_account(kind: str, text: str) -> str:
    """Validate and format "Bankgiro 670-6600"; refuse text prefixed as the other giro.

    The same digits are somebody else's account in the other giro.
    """
    prefixed_kind = {"b": "Bankgiro", "p": "Plusgiro"}.get(text.strip()[:1].lower(), kind)
    if prefixed_kind != kind:
        raise DomainError("payment.other_giro", field="giro", said=prefixed_kind.lower(), kind=kind.lower())
    try:
        return f"{kind} {GIROS[kind](text)}"
    except DomainError as error:
        raise DomainError(error.code, field="giro") from None


def require_no_personal_numbers(**texts: str) -> None:
    """Refuse a personnummer in texts, keyed by field, that are stored and passed on."""
    for name, text in texts.items():
        for number in truncated_personal_numbers(spell_out_links(text)):
            raise DomainError("payment.personal_number", field=name, number=number)


_is_presidium = has_role(*PRESIDIUM)

SEE_PAYMENTS = permission("economy.see", is_office, is_board, is_auditor)
# The menu entry; the board gets there from an initiative, or from a request to approve.
FOLLOW_PAYMENTS = permission("economy.follow", is_office, is_auditor)
# As with the application, collaborators read without a seat: they get the e-mails.
READ_MONEY = permission("economy.read", is_office, is_board, is_auditor, is_on_owner_side)
# Invoices and payrolls name people: they are for those who check them.
READ_EVIDENCE = permission(
    "economy.evidence", is_office, _is_presidium, is_auditor, (has_applicant_role, is_on_owner_side)
)
WRITE_REQUEST = permission("economy.request", is_office, (has_applicant_role, is_on_owner_side))
# An office of one person has the board's chair for its second pair of eyes (rule PAY).
APPROVE_REQUEST = permission("economy.approve", is_office, _is_presidium)
ACT_ON_REQUEST = permission("economy.act", *WRITE_REQUEST.grants, *APPROVE_REQUEST.grants)
HANDLE_MONEY = permission("economy.handle", is_office)
