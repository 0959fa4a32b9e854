"""The one gate that holds back letters, agreements and payments while their decision is in doubt."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.decisions.matters.domain import Doubt
from app.decisions.matters.queries.appeals import list_decision_doubts
from app.decisions.matters.queries.findings import find_pending
from app.funding.applications.domain import GRANTED
from app.funding.applications.models import Application
from app.funding.applications.queries import list_application_chain
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day

IN_DOUBT = "decision.in_doubt"


def list_doubts(session: Session, application_ids: Iterable[int]) -> list[Doubt]:
    """List what doubt there is about the decisions in effect on these applications.

    A grant passes all of its ``application_ids``: a doubt about one of its decisions holds all of its payments.
    """
    if not find_pending(session).may_have_doubts:
        return []
    doubts = []
    for application in _list_with_changed_grants(session, application_ids):
        if application.case_id is None:
            continue
        day = application.decided_on
        reference = f"{application.paragraph_label} den {format_day(day)}" if day else ""
        doubts += list_decision_doubts(session, application.case_id, application.decision_record_id, reference)
    return doubts


def _list_with_changed_grants(session: Session, application_ids: Iterable[int]) -> list[Application]:
    """Add what a granted change or extension builds on, since its letter and agreement restate that grant."""
    applications = []
    for application_id in application_ids:
        application = session.get_one(Application, application_id)
        applications += (
            list_application_chain(session, application) if application.outcome in GRANTED else [application]
        )
    return list(dict.fromkeys(applications))


def list_doubt_errors(session: Session, application_ids: Iterable[int]) -> list[DomainError]:
    """List the doubts that hold things back. An appeal alone does not (13 kap. 14 § kommunallagen)."""
    doubts = list_doubts(session, application_ids)
    return [DomainError(IN_DOUBT, sentence=doubt.sentence) for doubt in doubts if doubt.holds]


def require_no_doubt(session: Session, application_id: int) -> None:
    for error in list_doubt_errors(session, [application_id]):
        raise error
