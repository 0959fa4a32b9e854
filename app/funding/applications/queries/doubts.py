"""Hold back letters, agreements and payments while the decision behind them may not stand.

A ``Doubt`` is one such reason: a court has stayed or annulled the decision, it is appealed, a correction (rättelse)
awaits signing, or a check of the decision has found a fault. All code that acts on a decision must ask this module.
"""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.decisions.matters.domain import Doubt
from app.decisions.matters.queries.appeals import list_decision_doubts, may_have_doubts
from app.funding.applications.domain.states import GRANTED
from app.funding.applications.models import Application
from app.funding.applications.queries import list_application_chain
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day

IN_DOUBT = "decision.in_doubt"


def list_doubts(session: Session, application_ids: Iterable[int]) -> list[Doubt]:
    """List the doubts about the decisions in effect on these applications.

    For a grant, pass all of its ``application_ids``: a doubt about one of its decisions stops all of its payments.
    """
    if not may_have_doubts(session):  # one cached query, which spares several for each application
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
    """List the applications, and the earlier ones that a granted change builds on, since its documents restate them."""
    applications: list[Application] = []
    for application_id in application_ids:
        application = session.get_one(Application, application_id)
        if application.outcome in GRANTED:
            applications += list_application_chain(session, application)
        else:
            applications.append(application)
    return list(dict.fromkeys(applications))


def list_doubt_errors(session: Session, application_ids: Iterable[int]) -> list[DomainError]:
    """List an error for each doubt that blocks the decision. An appeal alone does not (13 kap. 14 § kommunallagen)."""
    doubts = list_doubts(session, application_ids)
    return [DomainError(IN_DOUBT, sentence=doubt.sentence) for doubt in doubts if doubt.holds]


def require_no_doubt(session: Session, application_id: int) -> None:
    if errors := list_doubt_errors(session, [application_id]):
        raise errors[0]
