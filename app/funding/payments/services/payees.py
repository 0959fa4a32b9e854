"""Record which party a payment request's bank account belongs to.

A request from an earlier release names the initiative's owner as its payee, even if it was another party's invoice.
The upgrade sets ``is_account_in_doubt`` where that may be so, and the office is asked whose the account is.
"""

from sqlalchemy.orm import Session

from app.funding.payments import queries
from app.funding.payments.models import PaymentRequest
from app.funding.payments.queries.payees import resolve_payee_name
from app.funding.payments.services import lock_request
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log

_record_audit = audit_log.Recorder("payment_request")


def record_account_holder(session: Session, *, actor: Actor, row: PaymentRequest, version: int, name: str) -> None:
    """Record that the account (``giro``) of ``row`` belongs to ``name``, on all the payee's requests that have it."""
    lock_request(session, row, version)
    holder = resolve_payee_name(session, row.initiative, name)
    for request in queries.list_requests(session, row.initiative):
        if (request.payee, request.giro) == (row.payee, row.giro):
            request.is_account_in_doubt = False
            # An approved request's payee cannot change, so another party is stored beside it.
            request.account_holder = None if holder == request.payee else holder
            _record_audit(session, actor, request, "holder", f"registrerade att {row.giro.lower()} tillhör {holder}")
