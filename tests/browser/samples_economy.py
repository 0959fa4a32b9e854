"""Addresses of requests, lists and an initiative's money."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.economy.models import Payment, PaymentRequest


def _requests(session: Session) -> list[dict[str, Any]]:
    rows = session.scalars(select(PaymentRequest).order_by(PaymentRequest.id))
    return [{"initiative_id": one.initiative_id, "number": one.number} for one in rows]


def _paid(session: Session) -> list[dict[str, Any]]:
    return [{"initiative_id": _requests(session)[0]["initiative_id"]}]


def _entered(session: Session) -> list[dict[str, Any]]:
    rows = session.scalars(select(Payment).filter_by(request_id=None).order_by(Payment.id).limit(1))
    return [
        {"initiative_id": one.initiative_id, "kind": "betalning", "entry_id": one.id}
        for one in rows
    ]


_MONEY = ("show", "workbook", "move", "earlier", "release", "repayment", "claim", "settle")
BY_ENDPOINT: dict[str, Callable[[Session], Iterable[dict[str, Any]]]] = {
    **{f"money.{name}": _paid for name in _MONEY},
    "money.strike": _entered,
    "requisitions.write": _paid,
    "requisitions.show": _requests,
    "requisitions.word": _requests,
    "requisitions.evidence": lambda session: [{**_requests(session)[0], "file_id": 1}],
    "payments.show_list": lambda _session: [{"number": 1}],
    "payments.list_workbook": lambda _session: [{"number": 1}],
}
