"""Queries on rättelser, ordered by number."""

from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, func, select, union_all
from sqlalchemy.orm import Session, aliased, joinedload

from app.documents.files.models import FileVersion
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.prepared_statements import execute, prepared
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import Annex, Meeting
from app.meetings.corrections.domain.correction import FIRST_PAGE
from app.meetings.corrections.domain.first_page import FirstPageChange, apply_change
from app.meetings.corrections.models import Correction, CorrectionProposal
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.models import Attestation, MinutesVersion, Paragraph
from app.meetings.signing.models import AttestedDocument


class CorrectionRow(NamedTuple):
    """One rättelse, as it is shown at its §."""

    id: int
    meeting_id: int
    paragraph_id: int
    minutes_version_id: int
    number: int
    was: str
    should_be: str
    reason: str
    made_by: str
    made_at: datetime
    sha256: str
    file_version_id: int
    scan_id: int | None
    signed_on: date | None
    paragraph_number: int
    held_on: date
    heading: str
    body_id: int
    is_first_page: bool

    @property
    def made_on(self) -> date:
        return self.signed_on or clock.local_date(self.made_at)

    @property
    def target(self) -> int:
        """The number of the corrected §, or ``FIRST_PAGE``."""
        return FIRST_PAGE if self.is_first_page else self.paragraph_number


def _select_correction_rows(condition: ColumnElement[bool]) -> Select[*tuple[object, ...]]:
    correction_fields = CorrectionRow._fields[:-5]
    return (
        select(
            *(getattr(Correction, name) for name in correction_fields),
            func.coalesce(Paragraph.number, 0).label("paragraph_number"),
            Meeting.day.label("held_on"),
            Paragraph.heading,
            Meeting.body_id,
            Correction.first_page.is_not(None).label("is_first_page"),
        )
        .join(Paragraph, Paragraph.id == Correction.paragraph_id)
        .join(Meeting, Meeting.id == Correction.meeting_id)
        .where(condition)
        .order_by(Correction.meeting_id, Correction.number)
    )


def map_corrections_by_paragraph(session: Session, paragraph_ids: Iterable[int]) -> dict[int, list[CorrectionRow]]:
    """Return the rättelser of each of these §§ that has any, in one statement."""
    unique_ids = sorted(set(paragraph_ids))
    rows_by_paragraph: dict[int, list[CorrectionRow]] = {}
    if not unique_ids:
        return rows_by_paragraph
    condition = Correction.paragraph_id.in_(unique_ids) & Correction.first_page.is_(None)
    for row in db.fetch_all(session, CorrectionRow, _select_correction_rows(condition)):
        rows_by_paragraph.setdefault(row.paragraph_id, []).append(row)
    return rows_by_paragraph


def list_meeting_corrections(session: Session, meeting_id: int) -> list[CorrectionRow]:
    """Return the rättelser of a meeting's minutes."""
    return db.fetch_all(session, CorrectionRow, _select_correction_rows(Correction.meeting_id == meeting_id))


def list_case_corrections(session: Session, case_id: int) -> list[CorrectionRow]:
    """Return the rättelser of the §§ about a case."""
    return db.fetch_all(session, CorrectionRow, _select_correction_rows(Paragraph.case_id == case_id))


def get_correction(session: Session, *, meeting_id: int, number: int) -> Correction:
    """Return a meeting's rättelse by its number; raises NotFound."""
    correction = session.scalar(
        select(Correction)
        .where(Correction.meeting_id == meeting_id, Correction.number == number)
        .options(joinedload(Correction.paragraph), joinedload(Correction.file_version).joinedload(FileVersion.document))
    )
    return db.or_404(correction)


def list_files_correcting(session: Session, file_version_id: int) -> Sequence[FileVersion]:
    """List the rättelser of a file, if it is signed minutes or a signed §: as locked, filled in or scanned."""
    return execute(session, _select_files_correcting(file_version_id=file_version_id)).scalars().all()


@prepared
def _select_files_correcting(*, file_version_id: int) -> Select[FileVersion]:
    statement = _select_corrected_files().subquery()
    file_ids = select(statement.c.correcting_id).where(statement.c.corrected_id == file_version_id)
    return select(FileVersion).where(FileVersion.id.in_(file_ids)).order_by(FileVersion.id)


def list_open_annexes(session: Session, correction: Correction) -> Sequence[Annex]:
    """List the annexes that a rättelse corrects, on the agendas of meetings that have not begun."""
    statement = _select_corrected_files().subquery()
    file_ids = select(statement.c.corrected_id).where(statement.c.correcting_id == correction.file_version_id)
    annexes = select(Annex).join(Meeting, Meeting.id == Annex.meeting_id).where(Meeting.state.in_(AGENDA_OPEN))
    return session.scalars(annexes.where(Annex.file_version_id.in_(file_ids)).order_by(Annex.id)).all()


def _select_corrected_files() -> Select[int, int]:
    """Select each rättelse's file together with each file of the minutes that it corrects."""
    scan, replacement = aliased(FileVersion), aliased(FileVersion)
    files = union_all(
        select(MinutesVersion.id, MinutesVersion.file_version_id),
        select(AttestedDocument.minutes_version_id, AttestedDocument.file_version_id),
        select(Attestation.minutes_version_id, replacement.id)
        .join(scan, scan.id == func.coalesce(Attestation.scan_id, Attestation.evidence_id))
        .join(replacement, replacement.document_id == scan.document_id),
    ).subquery()
    is_covered = MinutesVersion.paragraph_id.is_(None) | (MinutesVersion.paragraph_id == Correction.paragraph_id)
    return (
        select(Correction.file_version_id.label("correcting_id"), files.c.file_version_id.label("corrected_id"))
        .join(MinutesVersion, MinutesVersion.meeting_id == Correction.meeting_id)
        .join(files, files.c.id == MinutesVersion.id)
        .where(MinutesVersion.voided_at.is_(None), is_covered)
    )


def get_last_correction_number(session: Session, meeting_id: int) -> int:
    """Return the number of the meeting's latest rättelse, 0 without any."""
    statement = select(func.max(Correction.number)).where(Correction.meeting_id == meeting_id)
    return session.scalar(statement) or 0


def list_all_corrections(session: Session) -> Sequence[Correction]:
    """Return every rättelse with its file, for the verification of their bytes."""
    return session.scalars(
        select(Correction).order_by(Correction.id).options(joinedload(Correction.file_version))
    ).all()


def apply_first_page_corrections(session: Session, facts: MinutesFacts) -> MinutesFacts:
    """Return minutes with the attendance, place and time that their signed rättelser give."""
    statement = select(Correction.first_page).filter_by(meeting_id=facts.meeting_id).order_by(Correction.number)
    for stored in session.scalars(statement):
        if stored:
            facts = apply_change(facts, FirstPageChange.from_json(stored))
    return facts


def count_first_page_corrections(session: Session) -> int:
    return session.scalar(select(func.count(Correction.first_page))) or 0


def find_open_proposal(session: Session, paragraph_id: int, number: int | None = None) -> CorrectionProposal | None:
    """Return the rättelse of a § that waits for signatures. ``number`` tells the first page from the first §."""
    proposals = session.scalars(select(CorrectionProposal).filter_by(paragraph_id=paragraph_id, closed_at=None)).all()
    return next((proposal for proposal in proposals if number in {None, proposal.target}), None)


def list_open_proposals(session: Session) -> Sequence[CorrectionProposal]:
    return session.scalars(select(CorrectionProposal).filter_by(closed_at=None).order_by(CorrectionProposal.id)).all()
