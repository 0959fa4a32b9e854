"""The members that are recused in the preparation of an application (rules K12, K13)."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.decisions.matters.queries.recusals import map_related_cases
from app.funding.applications.domain.states import OpinionState
from app.funding.applications.models import Application, Opinion, Preparation


def list_recused_member_ids(session: Session, case_id: int) -> set[int]:
    """Return the member organisations that have declared themselves recused in preparing a grant or its changes."""
    case_ids = map_related_cases(session, [case_id])[case_id]
    rounds = select(Preparation.id).join(Preparation.application).where(Application.case_id.in_(case_ids))
    recusals = select(Opinion.member_organisation_id).filter_by(state=OpinionState.RECUSED, replaced_at=None)
    return set(session.scalars(recusals.where(Opinion.preparation_id.in_(rounds))))
