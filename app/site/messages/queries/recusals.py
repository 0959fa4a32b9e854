"""Who has been recorded as recused in a case (rules K12, K13)."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.applications.domain import OpinionState
from app.funding.applications.models import Opinion, Preparation
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.presence import is_recused_in_any_part
from app.meetings.minutes.models import Paragraph


def list_recused_person_ids(session: Session, case_id: int) -> set[int]:
    """Return those whom any minutes have as recused at a § about the case."""
    meeting_ids = session.scalars(select(Paragraph.meeting_id).filter_by(case_id=case_id).distinct()).all()
    return {
        attendee.person_id
        for facts in (minutes.load_minutes(session, meeting_id) for meeting_id in meeting_ids)
        for paragraph in facts.paragraphs
        for attendee in facts.attendees
        if paragraph.case_id == case_id and is_recused_in_any_part(attendee, paragraph.place)
    }


def list_recused_member_ids(session: Session, application_id: int) -> set[int]:
    """Return the member organisations that have declared themselves recused in an application's preparation."""
    rounds = select(Preparation.id).filter_by(application_id=application_id)
    recusals = select(Opinion.member_organisation_id).filter_by(state=OpinionState.RECUSED, replaced_at=None)
    return set(session.scalars(recusals.where(Opinion.preparation_id.in_(rounds))))
