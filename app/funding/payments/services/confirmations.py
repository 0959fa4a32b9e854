"""The confirmations that the checker and the approver of a payment request must give.

Each confirms that the conditions of the grant's decisions allow the payment, and the request stores which decisions
those were. A request for a later year's money ("early money") also needs a reason. If a decision gains a condition
between approval and payment, an approver must confirm the conditions again.
"""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.funding.payments.domain import requests
from app.funding.payments.domain.review import Review, describe_early_money
from app.funding.payments.models import PaymentRequest
from app.funding.payments.services import advance_request, lock_request
from app.funding.rulings.queries.conditions import DecidedConditions, list_conditions_in_effect, list_conditions_of
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import edit_conflicts


def compute_conditions_version(conditions: Sequence[DecidedConditions]) -> int:
    """Return a checksum of the conditions' wording, which stays the same if a correction changes only amounts."""
    return edit_conflicts.content_version([text for decided in conditions for text in decided.texts])


def confirm_as_shown(session: Session, row: PaymentRequest, early_reason: str = "") -> Review:
    """Build a review that confirms the present conditions without a form, as the demo data and the tests need."""
    conditions = list_conditions_in_effect(session, row.initiative.application_ids)
    return Review(compute_conditions_version(conditions), early_reason)


def name_latest_review(row: PaymentRequest) -> str:
    return "attesten" if row.approved_by_id else "granskningen"


def get_confirmed_ids(row: PaymentRequest) -> list[int]:
    """Return the ids of the decisions whose conditions the latest reviewer confirmed."""
    if row.approved_by_id:
        return row.reconfirmed_conditions or row.approved_conditions or []
    return row.checked_conditions or []


def needs_reconfirmation(session: Session, row: PaymentRequest) -> bool:
    """Return whether an approved request has a condition that no approver has confirmed. A removed one is ignored."""
    if row.state is not requests.RequestState.APPROVED:
        return False
    in_effect = list_conditions_in_effect(session, row.initiative.application_ids)
    confirmed = {text for decided in list_conditions_of(session, get_confirmed_ids(row)) for text in decided.texts}
    return any(text not in confirmed for decided in in_effect for text in decided.texts)


def reconfirm_conditions(session: Session, *, actor: Actor, row: PaymentRequest, version: int, review: Review) -> None:
    """Confirm that today's conditions allow an approved payment. Its approval and document stay as they are."""
    lock_request(session, row, version)
    decision_ids = _confirm_conditions(session, row, review)
    advance_request(session, actor, row, requests.RequestEvent.RECONFIRM, "bekräftade beslutets villkor på nytt")
    row.reconfirmed_conditions = decision_ids


def describe_unconfirmed(session: Session, row: PaymentRequest, conditions: Sequence[DecidedConditions]) -> str:
    """Return a warning if the latest reviewer has not confirmed these conditions, or else ""."""
    if not conditions:
        return ""
    decision_ids = get_confirmed_ids(row)
    if not decision_ids:
        return f"Villkoren bekräftades inte vid {name_latest_review(row)}."
    if compute_conditions_version(list_conditions_of(session, decision_ids)) != compute_conditions_version(conditions):
        return f"Villkoren har ändrats efter {name_latest_review(row)}."
    return ""


def needs_early_reason(row: PaymentRequest) -> bool:
    return not row.early_reason and bool(describe_early_money(row.amounts, clock.today().year))


def accept_review(session: Session, row: PaymentRequest, review: Review | None) -> list[int] | None:
    """Store the reason for early money, and return the ids of the decisions whose conditions are confirmed.

    Raises:
        DomainError: on ``conditions_confirmed`` or ``early_reason``.
    """
    review = review or Review()
    decision_ids = _confirm_conditions(session, row, review)
    if needs_early_reason(row):
        reason = review.early_reason.strip()
        if not reason:
            early = describe_early_money(row.amounts, clock.today().year)
            raise DomainError("payment.early", field="early_reason", early=early)
        requests.require_no_personal_numbers(early_reason=reason)
        row.early_reason = reason
    return decision_ids


def _confirm_conditions(session: Session, row: PaymentRequest, review: Review) -> list[int] | None:
    """Require that the present conditions are confirmed. Return their decisions' ids, or None if there are none."""
    conditions = list_conditions_in_effect(session, row.initiative.application_ids)
    if conditions and review.conditions_version is None:
        raise DomainError("payment.conditions", field="conditions_confirmed")
    if conditions and review.conditions_version != compute_conditions_version(conditions):
        raise DomainError("payment.conditions_changed", field="conditions_confirmed")
    return [decided.decision_id for decided in conditions] or None
