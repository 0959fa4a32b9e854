"""Sample URLs for payment requests, payment lists and an initiative's money."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.approvers.queries import list_approvers
from app.funding.initiatives.models import Initiative
from app.funding.payments.models import Payment, PaymentList, PaymentRequest


def _requests(session: Session) -> list[dict[str, Any]]:
    rows = session.scalars(select(PaymentRequest).order_by(PaymentRequest.id))
    return [{"initiative_id": one.initiative_id, "number": one.number} for one in rows]


def _initiatives(session: Session) -> list[dict[str, Any]]:
    ids = session.scalars(select(Initiative.id).order_by(Initiative.id).limit(2))
    return [{"initiative_id": one} for one in ids]


def _lists(session: Session) -> list[dict[str, Any]]:
    return [{"number": one} for one in session.scalars(select(PaymentList.number))]


def _entered(session: Session) -> list[dict[str, Any]]:
    rows = session.scalars(select(Payment).filter_by(request_id=None).order_by(Payment.id).limit(1))
    return [
        {"initiative_id": one.initiative_id, "kind": "betalning", "entry_id": one.id}
        for one in rows
    ]


_MONEY = ("show", "workbook", "move", "earlier", "release", "repayment", "claim", "settle")
BY_ENDPOINT: dict[str, Callable[[Session], Iterable[dict[str, Any]]]] = {
    **{f"money.{name}": _initiatives for name in _MONEY},
    "money.strike": _entered,
    "requisitions.write": _initiatives,
    "requisitions.show": _requests,
    "requisitions.word": _requests,
    "requisitions.evidence": lambda session: [
        {**one, "file_id": 1} for one in _requests(session)[:1]
    ],
    "approvers.confirm": lambda session: [{"person_id": list_approvers(session)[0].person_id}],
    "payments.show_list": _lists,
    "payments.list_workbook": _lists,
}
