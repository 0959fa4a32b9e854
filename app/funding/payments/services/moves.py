"""Move a payment that was entered on the wrong line, year or grant. It takes two people (rule PAY).

The wrong entry is voided, and a new one with the same day and moms replaces it. No money changes hands, so the owner
is not e-mailed, and the request and its payment list stay as they were.
"""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.outgoing.services import check_typed_text
from app.funding.initiatives import queries as initiatives
from app.funding.payments import queries, services
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Account, GrantedPart, Key
from app.funding.payments.domain.requests import PaymentKind
from app.funding.payments.models import Payment
from app.funding.payments.services import adjustments
from app.funding.payments.services.waivers import lower_groundless_waivers
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.database import db

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def list_targets(session: Session, payment: Payment) -> list[Initiative]:
    """List the grants that a payment may belong to. What was paid to an owner stays among that owner's grants."""
    request = payment.approved_request
    payee = request.payee if request and not request.is_other_party else None
    grants = [row for row in initiatives.list_all_initiatives(session) if not row.is_own]
    return [row for row in grants if row is payment.initiative or payee in {None, row.owner}]


def load_account_without(session: Session, payment: Payment, target: Initiative) -> Account:
    """Return the target's balances as they would be without the payment."""
    own_parts = payment.parts if target is payment.initiative else []
    reversed_parts = [GrantedPart(part.key, part.application_id, -part.ore) for part in own_parts]
    return queries.get_account(session, target).with_parts_paid(reversed_parts)


def read_proposal(session: Session, payment: Payment) -> tuple[Initiative, dict[Key, int]]:
    """Return the grant and the öre by line that the first person has asked for."""
    proposal = db.require(payment.proposed_move)
    target = initiatives.get_initiative(session, proposal["initiative_id"])
    keys = [line.key for line in queries.get_account(session, target).lines]
    return target, {key: proposal["amounts"][key.field] for key in keys if key.field in proposal["amounts"]}


def _allocate(session: Session, payment: Payment, target: Initiative, amounts: Mapping[Key, int]) -> list[GrantedPart]:
    """Validate a move, and return the payment's new parts."""
    if not payment.is_movable or target not in list_targets(session, payment):
        raise DomainError("payment.changed")
    if sum(amounts.values()) != payment.ore:
        raise DomainError("payment.move_sum", amount=payment.amount_words)
    if target is payment.initiative and amounts == payment.amounts:
        raise DomainError("payment.unchanged")
    adjustments.validate_payment_day(target, db.require(payment.paid_on))
    account = load_account_without(session, payment, target)
    services.raise_first(rules.check_within_grant(account, amounts))
    return rules.allocate_to_grants(account, amounts)


def request_move(
    session: Session,
    adjustment: adjustments.Adjustment,
    *,
    row: Payment,
    target: Initiative,
    amounts: Mapping[Key, int],
) -> None:
    """Ask a second person to confirm where a payment belongs. Nothing changes until then."""
    _allocate(session, row, target, amounts)
    check_typed_text(session, target, note=adjustment.note)
    row.proposed_move = {"initiative_id": target.id, "amounts": {key.field: ore for key, ore in amounts.items()}}
    adjustments.request_voiding(session, adjustment, row=row)


def confirm_move(session: Session, adjustment: adjustments.Adjustment, *, row: Payment) -> None:
    """Move a payment as another person has asked, if it still fits and no repayment or claim rests on it."""
    actor, source = adjustment.actor, adjustment.initiative
    target, amounts = read_proposal(session, row)
    for initiative in sorted({source, target}, key=lambda each: each.id):  # one order, so no deadlock
        queries.lock_initiative(session, initiative)
    adjustments.lock_and_load_account(session, adjustment)
    adjustments.require_second_person(session, actor, row)
    parts = _allocate(session, row, target, amounts)
    columns = {"paid_on": row.paid_on, "entered_vat_ore": row.vat_ore or None, "note": row.doubt, "replaces": row}
    with services.keeping_returns_backed(session, source):
        row.struck_on = clock.today()
        services.add_payment(session, actor, target, PaymentKind.MOVED, parts, **columns)
    log_text = f"flyttade betalningen på {row.amount_words} den {row.paid_on}"
    if target is not source:
        services.record_account_change(session, actor, source, "payment_moved", f"{log_text} till en annan insats")
    lines = ", ".join(map(str, amounts))
    services.record_account_change(session, actor, target, "payment_moved", f"{log_text} till {lines}")
    lower_groundless_waivers(session, source)
