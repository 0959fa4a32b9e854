"""Find the signed §§ whose words may change a grant, for the page that carries one out."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_board
from app.association.register.domain.funding_cases import is_about_terms
from app.association.register.domain.matters import DecisionRecorded
from app.decisions.matters.queries import describe_paragraph, missing_rulings, shared_paragraphs
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph

_MEETINGS_OFFERED = 4


def list_deciding_paragraphs(session: Session) -> list[tuple[str, DecisionRecorded]]:
    """List the headings and §§ with typed att-satser about money or time from the board's latest meetings."""
    board_id = get_board(session).id
    is_minuted = select(Paragraph.id).where(Paragraph.meeting_id == Meeting.id, Paragraph.number.is_not(None)).exists()
    latest = select(Meeting.id).where(Meeting.body_id == board_id, is_minuted).order_by(Meeting.held_on.desc())
    return [
        (paragraph.heading, describe_paragraph(session, paragraph, case_id=0, record_id=0))
        for meeting_id in session.scalars(latest.limit(_MEETINGS_OFFERED)).all()
        for paragraph, _ in missing_rulings.list_paragraphs(session, board_id, meeting_id)
        if any(map(is_about_terms, shared_paragraphs.map_typed_clauses(paragraph, ()).values()))
    ]


def find_signed_paragraph(session: Session, paragraph_id: int) -> Paragraph | None:
    """Return a § if it is the board's and everybody has signed it."""
    paragraph = session.get(Paragraph, paragraph_id)
    signed = missing_rulings.list_paragraphs(session, get_board(session).id, paragraph.meeting_id) if paragraph else ()
    return next((row for row, _ in signed if row is paragraph), None)
