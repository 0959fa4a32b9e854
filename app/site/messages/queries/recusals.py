"""The members that are recused in the preparation of an application (rules K12, K13)."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.applications.domain import OpinionState
from app.funding.applications.models import Opinion, Preparation


def list_recused_member_ids(session: Session, application_id: int) -> set[int]:
    """Return the member organisations that have declared themselves recused in an application's preparation."""
    rounds = select(Preparation.id).filter_by(application_id=application_id)
    recusals = select(Opinion.member_organisation_id).filter_by(state=OpinionState.RECUSED, replaced_at=None)
    return set(session.scalars(recusals.where(Opinion.preparation_id.in_(rounds))))
