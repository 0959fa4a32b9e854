"""Withhold the notes on money entries, and a decision's conditions, in a confidential case (rule O3)."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, cast

from sqlalchemy.orm import Session

from app.association.register.domain.permissions import READ_REGISTER
from app.funding.initiatives import queries as initiatives
from app.funding.payments.domain.requests import APPROVE_REQUEST
from app.funding.payments.models import LineChange, Payment, RepaymentClaim, VoidableEntry, Waiver
from app.funding.rulings.queries.conditions import DecidedConditions
from app.kernel.core.actor import Actor

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

WITHHELD = "Texten har en sekretessmarkering."


class _WithoutNotes:
    """Reads as the row does, except for its free text. The row itself is never changed."""

    def __init__(self, row: VoidableEntry) -> None:
        self._row = row
        self.note = WITHHELD if row.note else ""
        self.doubt = ""

    def __getattr__(self, name: str) -> Any:
        return getattr(self._row, name)


def withhold_conditions(
    session: Session, actor: Actor, initiative: Initiative, conditions: list[DecidedConditions]
) -> list[DecidedConditions]:
    """Hide the wording of secret decisions from all but the office, the approvers and the owner."""
    if not any(decided.is_secret for decided in conditions) or actor.may(READ_REGISTER) or actor.may(APPROVE_REQUEST):
        return conditions
    if actor.person_id in initiatives.load_access(session, initiative).owner_side:
        return conditions
    return [replace(decided, texts=(WITHHELD,)) if decided.is_secret else decided for decided in conditions]


def withhold_notes[Row: (Payment, LineChange, RepaymentClaim, Waiver)](
    session: Session, actor: Actor, rows: Sequence[Row]
) -> list[Row]:
    """Return the rows with notes hidden where the actor may not read them.

    Amounts and dates are never secret.
    """
    has_notes = any(row.note for row in rows)
    closed_ids = initiatives.list_closed_ids(session, actor) if has_notes else frozenset()
    return [cast("Row", _WithoutNotes(row)) if row.initiative_id in closed_ids else row for row in rows]
