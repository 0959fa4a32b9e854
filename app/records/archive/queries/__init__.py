"""Queries for a year's attested documents and its register, in a deterministic order."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import date

from sqlalchemy import extract, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.documents.sealing.models import PdfExport
from app.kernel.core.state_machine import JobState
from app.kernel.database import secrecy
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda.models import Meeting
from app.meetings.legacy_minutes.models import EarlierMinutes
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import MinutesVersion, Paragraph


def list_attested_versions(session: Session, year: int) -> list[MinutesVersion]:
    """List a year's fully signed minutes: per meeting, whole minutes before single §§."""
    versions = session.scalars(
        select(MinutesVersion)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(MinutesVersion.voided_at.is_(None), Meeting.held_on.between(date(year, 1, 1), date(year, 12, 31)))
        .order_by(
            Meeting.held_on, Meeting.id, MinutesVersion.paragraph_id.is_not(None), Paragraph.position, MinutesVersion.id
        )
        .options(
            joinedload(MinutesVersion.file_version).joinedload(FileVersion.document),
            joinedload(MinutesVersion.meeting).joinedload(Meeting.body),
            joinedload(MinutesVersion.meeting).joinedload(Meeting.case),
            selectinload(MinutesVersion.signers),
            selectinload(MinutesVersion.attestations),
        )
    ).all()
    return [version for version in versions if len(version.attestations) >= len(version.signers)]


def list_pdf_states(session: Session, export_ids: Collection[int]) -> list[JobState]:
    """List the states of these PDF jobs."""
    return list(session.scalars(select(PdfExport.state).where(PdfExport.id.in_(export_ids)).order_by(PdfExport.id)))


def list_confidential_cases(session: Session, meeting_id: int) -> Sequence[Case]:
    """Return the cases of a meeting, its own or a §'s, that have a confidentiality mark."""
    paragraph_case_ids = select(Paragraph.case_id).where(
        Paragraph.meeting_id == meeting_id, Paragraph.case_id.is_not(None)
    )
    meeting_case_id = select(Meeting.case_id).where(Meeting.id == meeting_id)
    return session.scalars(
        select(Case)
        .where(Case.id.in_(paragraph_case_ids) | Case.id.in_(meeting_case_id), secrecy.is_secret(Case.id))
        .order_by(Case.id)
    ).all()


def list_register(session: Session, year: int) -> list[tuple[Case, list[Record]]]:
    """List the cases that were opened in the year or have records dated in it, each with those records."""
    days = date(year, 1, 1), date(year, 12, 31)
    of_year = Record.dated.between(*days), Record.struck_at.is_(None)
    records_by_case: dict[int, list[Record]] = defaultdict(list)
    with_files = selectinload(Record.files).joinedload(RecordFile.file_version)
    for record in session.scalars(select(Record).where(*of_year).order_by(Record.serial).options(with_files)):
        records_by_case[record.case_id].append(record)
    is_active = Case.opened_on.between(*days) | Case.id.in_(select(Record.case_id).where(*of_year))
    cases = session.scalars(select(Case).where(is_active, Case.struck_at.is_(None)).order_by(Case.opened_on, Case.id))
    return [(case, records_by_case[case.id]) for case in cases]


def list_files(session: Session, ids: Iterable[int]) -> list[FileVersion]:
    """List the files with these ids, apart from those that have been erased."""
    statement = select(FileVersion).where(FileVersion.id.in_(ids)).options(joinedload(FileVersion.document))
    return [file for file in session.scalars(statement.order_by(FileVersion.id)) if not file.is_erased]


def list_archivable_years(session: Session) -> list[int]:
    """List the years that have attested or imported minutes, newest first."""
    year = extract("year", Meeting.held_on)
    attested_years = session.scalars(select(year).where(Meeting.state.in_(sorted(ATTESTED))).distinct())
    legacy_years = session.scalars(select(extract("year", EarlierMinutes.held_on)).distinct())
    return sorted({int(archive_year) for archive_year in (*attested_years, *legacy_years)}, reverse=True)


def list_export_log_entries(session: Session) -> Sequence[AuditEntry]:
    """List the 50 newest audit log entries of exported packages, newest first."""
    return session.scalars(
        select(AuditEntry).where(AuditEntry.action == "archive.exported").order_by(AuditEntry.id.desc()).limit(50)
    ).all()
