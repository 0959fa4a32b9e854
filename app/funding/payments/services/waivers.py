"""Lower waivers (eftergifter) whose debt has shrunk (rule BACK).

A waiver forgives an amount that was paid in excess on one budget line. If that excess is repaid or granted, the waiver
is "groundless". It must then be lowered, or it would silently cover a later debt.
"""

from collections import Counter
from collections.abc import Mapping
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.payments import queries, services
from app.funding.payments.domain.account import Key
from app.funding.payments.models import Waiver
from app.funding.payments.queries import debts
from app.funding.reports.notifications import queue_to_owner
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log
from app.kernel.mail.templates import render_email

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def lower_groundless_waivers(session: Session, initiative: Initiative) -> None:
    """Void the amounts that are waived beyond each line's debt.

    Call it after a decision, which may have granted the excess. Call it also before a decision or a report is recorded:
    a repayment may have removed the debt, and the waiver must not cover a new one.
    """
    if not queries.list_waivers(session, initiative):
        return
    queries.lock_initiative(session, initiative)
    lower_waivers(session, initiative, debts.map_groundless_waivers(session, initiative))


def lower_waivers(session: Session, initiative: Initiative, amounts: Mapping[Key, int]) -> None:
    """Void this much of each line's waivers, the latest first, and e-mail the owner."""
    if not amounts:
        return
    remaining = Counter(amounts)
    ore = remaining.total()
    for waiver in reversed(queries.list_waivers(session, initiative)):
        overlap = min(remaining[waiver.key], waiver.ore)
        if waiver.struck_on or not overlap:
            continue
        remaining[waiver.key] -= overlap
        waiver.struck_on = clock.today()
        if overlap < waiver.ore:  # a waiver is voided whole, so the remainder becomes a new one
            session.add(
                Waiver(
                    initiative_id=initiative.id,
                    text=waiver.text,
                    year=waiver.year,
                    ore=waiver.ore - overlap,
                    note=waiver.note,
                    made_on=clock.today(),
                    made_by=audit_log.SYSTEM_NAME,
                )
            )
    log_text = f"minskade det efterskänkta med {format_kronor(ore)}, som inte längre är utbetalt för mycket"
    services.record_account_change(session, None, initiative, "struck", log_text)
    email = render_email("funding/payments/email/waiver_lowered.txt", initiative=initiative, ore=ore)
    queue_to_owner(session, initiative, email)


def require_ground_for_waivers(session: Session, initiative: Initiative) -> None:
    """Refuse a review of costs that removes a waived debt. The office must void that waiver first."""
    queries.lock_initiative(session, initiative)
    for key, ore in debts.map_groundless_waivers(session, initiative).items():
        raise DomainError("payment.waiver_groundless", line=key, amount=format_kronor(ore))
