"""What the sender of minute extracts needs to know about applicants."""

from collections.abc import Sequence

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.decisions.extracts.queries import LetterRow
from app.funding.applications.models import Application
from app.funding.rulings.models import ApplicationDecision, DecisionLetter, RecordedDecision
from app.funding.rulings.queries import CARRYING_RECORD
from app.kernel.database import db
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph


def list_decision_letters(session: Session, case_ids: Sequence[int]) -> list[LetterRow]:
    """List each attested § in these cases with its applicant and any letter's send time."""
    latest_decision = (
        select(func.max(ApplicationDecision.id))
        .where(RecordedDecision.record_id == CARRYING_RECORD)
        .correlate(RecordedDecision)
        .scalar_subquery()
    )
    return db.fetch_all(
        session,
        LetterRow,
        select(
            RecordedDecision.case_id,
            func.coalesce(Meeting.held_on, RecordedDecision.meeting_on).label("held_on"),
            Application.id.label("application_id"),
            Application.organisation,
            DecisionLetter.sent_at,
        )
        .join(Application, Application.case_id == RecordedDecision.case_id)
        # An adjourned meeting decides on a later day than its own.
        .outerjoin(Paragraph, Paragraph.record_id == RecordedDecision.record_id)
        .outerjoin(Meeting, Meeting.id == Paragraph.meeting_id)
        # The office may not have stated yet what the § decided about the application.
        .outerjoin(DecisionLetter, DecisionLetter.decision_id == latest_decision)
        .where(RecordedDecision.case_id.in_(case_ids))
        .order_by(RecordedDecision.id),
    )
