"""The signed §§ about a matter, and their rulings."""

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.authority import BY_DELEGATE
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.models import Case, RecordFile
from app.decisions.matters.models import SignedRuling
from app.decisions.matters.queries import shared_paragraphs
from app.kernel.database import memo
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import format_label
from app.meetings.minutes.models import Attestation, MinutesVersion, Paragraph, Signer
from app.meetings.minutes.queries.draft_rows import find_day_of_paragraph


def list_signed(session: Session, case_id: int) -> list[DecisionRecorded]:
    """List the attested §§ that are registered in a case, in the order they were decided."""
    row = shared_paragraphs.find_shared(session, case_id)
    signed = [describe_shared(session, row)] if row else []  # the case was opened from it, so it is the first
    for treatment in minutes.list_signed_treatments(session, case_id):
        paragraph = treatment.paragraph
        if paragraph and paragraph.record_id:
            described = describe_paragraph(session, paragraph, case_id, paragraph.record_id)
            signed.append(replace(described, ruling=treatment.ruling, text_only=paragraph.draft is None))
    return signed


def describe_paragraph(session: Session, paragraph: Paragraph, case_id: int, record_id: int) -> DecisionRecorded:
    """Describe a signed § as text, without the ruling that it may have."""
    meeting = session.get_one(Meeting, paragraph.meeting_id)
    year = meeting.held_on.year
    pattern = settings_queries.get_charter(session).get_paragraph_pattern(meeting.body_id, year)
    return DecisionRecorded(
        case_id=case_id,
        record_id=record_id,
        meeting_on=find_day_of_paragraph(session, meeting, paragraph),
        body_id=meeting.body_id,
        body_name=meeting.body.name,
        paragraph_label=format_label(pattern, paragraph.number or 0, year),
        clauses=paragraph.texts,
        paragraph_id=paragraph.id,
        text_only=True,
    )


def describe_shared(session: Session, row: SignedRuling) -> DecisionRecorded:
    """Describe a shared § as one of its cases sees it: with only the att-satser that the case carries out."""
    described = describe_paragraph(session, session.get_one(Paragraph, row.paragraph_id), row.case_id, row.record_id)
    return replace(described, clauses=tuple(shared_paragraphs.list_carried_clauses(session, row)))


def list_applied(session: Session, case_id: int, record_id: int | None = None) -> Sequence[SignedRuling]:
    """List the rulings that have been applied to a case, or by one of its §§, the one in effect last."""
    statement = _select_applied(case_id=case_id)
    rows = memo.memoize(session, f"applied to {case_id}", lambda: execute(session, statement).scalars().all())
    return [row for row in rows if record_id in {None, row.record_id}]


@prepared
def _select_applied(*, case_id: int) -> Statement:
    is_applied = SignedRuling.applied_at.is_not(None)
    return select(SignedRuling).where(SignedRuling.case_id == case_id, is_applied).order_by(SignedRuling.id)


def list_unconfirmed(session: Session, record_id: int | None = None) -> Sequence[SignedRuling]:
    """List the stated rulings that wait for a second person, of one § or of all."""
    statement = select(SignedRuling).where(SignedRuling.applied_at.is_(None))
    if record_id is not None:
        statement = statement.where(SignedRuling.record_id == record_id)
    return session.scalars(statement.order_by(SignedRuling.id)).all()


def is_ruled(record_id: InstrumentedAttribute[int]) -> ColumnElement[bool]:
    """Build the condition that a §'s record has an applied ruling, even an empty one."""
    return exists().where(SignedRuling.record_id == record_id, SignedRuling.applied_at.is_not(None))


def is_by_delegate(record_id: InstrumentedAttribute[int]) -> ColumnElement[bool]:
    """Build the condition that a record is of a ruling that one person made for the board."""
    return exists().where(SignedRuling.record_id == record_id, SignedRuling.origin.in_(sorted(BY_DELEGATE)))


def lacks_signatures(session: Session, record_id: int) -> bool:
    """Return whether the minutes that a record holds have a signer who has not signed."""
    has_signed = exists().where(
        Attestation.minutes_version_id == Signer.minutes_version_id, Attestation.person_id == Signer.person_id
    )
    waiting = (
        select(Signer.id)
        .join(MinutesVersion, MinutesVersion.id == Signer.minutes_version_id)
        .join(RecordFile, RecordFile.file_version_id == MinutesVersion.file_version_id)
        .where(RecordFile.record_id == record_id, ~has_signed)
    )
    return session.scalar(select(waiting.exists())) is True


def list_case_ids(session: Session) -> Sequence[int]:
    """List the ids of all cases that are not voided."""
    return session.scalars(select(Case.id).where(Case.struck_at.is_(None)).order_by(Case.id)).all()


def list_locked_meetings(session: Session) -> Sequence[int]:
    """List the ids of the meetings whose minutes, or some § of them, are locked."""
    statement = select(MinutesVersion.meeting_id).where(MinutesVersion.voided_at.is_(None))
    return session.scalars(statement.distinct().order_by(MinutesVersion.meeting_id)).all()


def is_imported(session: Session, meeting_id: int) -> bool:
    return session.get_one(Meeting, meeting_id).is_imported
