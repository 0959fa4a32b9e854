"""Questions between an applicant and the office."""

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.applications.models import Question
from app.kernel.errors import NotFound


def questions(session: Session, application_id: int) -> Sequence[Question]:
    """Return what has been asked about an application, the latest first."""
    return session.scalars(
        select(Question)
        .where(Question.application_id == application_id)
        .order_by(Question.id.desc())
    ).all()


def question(session: Session, application_id: int, question_id: int) -> Question:
    """Return one question about this application, held where one writes; raises NotFound."""
    found = session.scalar(
        select(Question)
        .where(Question.id == question_id, Question.application_id == application_id)
        .with_for_update()
    )
    if found is None:
        raise NotFound
    return found


def unanswered(session: Session) -> Sequence[Question]:
    """Return the questions that wait for the office, the oldest first."""
    return session.scalars(
        select(Question)
        .where(Question.answered_at.is_(None))
        .options(joinedload(Question.application))
        .order_by(Question.id)
    ).all()
