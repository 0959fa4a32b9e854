"""Sample URLs for payment requests, payment lists and an initiative's money."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.approvers.queries import list_approvers
from app.funding.initiatives.models import Initiative
from app.funding.payments.models import Payment, PaymentList, PaymentRequest


def _sample_payment_requests(session: Session) -> list[dict[str, Any]]:
    rows = session.scalars(select(PaymentRequest).order_by(PaymentRequest.id))
    return [{"initiative_id": request.initiative_id, "number": request.number} for request in rows]


def _sample_initiatives(session: Session) -> list[dict[str, Any]]:
    ids = session.scalars(select(Initiative.id).order_by(Initiative.id).limit(2))
    return [{"initiative_id": initiative_id} for initiative_id in ids]


def _sample_payment_lists(session: Session) -> list[dict[str, Any]]:
    return [{"number": number} for number in session.scalars(select(PaymentList.number))]


def _sample_manual_payments(session: Session) -> list[dict[str, Any]]:
    rows = session.scalars(select(Payment).filter_by(request_id=None).order_by(Payment.id).limit(1))
    return [{"initiative_id": payment.initiative_id, "kind": "betalning", "entry_id": payment.id} for payment in rows]


def _sample_movable_payments(session: Session) -> list[dict[str, Any]]:
    rows = [row for row in session.scalars(select(Payment).order_by(Payment.id)) if row.is_movable]
    return [{"initiative_id": payment.initiative_id, "entry_id": payment.id} for payment in rows[:1]]


_MONEY = ("show", "workbook", "move", "earlier", "release", "repayment", "claim", "settle", "waive")
BY_ENDPOINT: dict[str, Callable[[Session], Iterable[dict[str, Any]]]] = {
    **{f"money.{name}": _sample_initiatives for name in _MONEY},
    "money.strike": _sample_manual_payments,
    "money.move_payment": _sample_movable_payments,
    "payees.choose": _sample_initiatives,
    "payees.account_holder": _sample_payment_requests,
    "requisitions.write": _sample_initiatives,
    "requisitions.show": _sample_payment_requests,
    "requisitions.correct": _sample_payment_requests,
    "requisitions.word": _sample_payment_requests,
    "requisitions.evidence": lambda session: [
        {**request_values, "file_id": 1} for request_values in _sample_payment_requests(session)[:1]
    ],
    "approvers.confirm": lambda session: [{"person_id": list_approvers(session)[0].person_id}],
    "payments.show_list": _sample_payment_lists,
    "payments.list_workbook": _sample_payment_lists,
}
