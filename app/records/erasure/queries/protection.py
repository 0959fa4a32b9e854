"""Decide from the rows that refer to a file or a record whether it may be erased."""

from collections.abc import Collection, Iterator
from typing import Any

from sqlalchemy import Column, CompoundSelect, Select, func, literal, select, true, union
from sqlalchemy.orm import Session, aliased

from app.association.register.models import Record, RecordFile
from app.decisions.per_capsulam.models import PerCapsulamDecision, PerCapsulamPaper
from app.documents.files.models import FileVersion
from app.documents.sealing.models import PdfExport
from app.kernel.core import clock
from app.kernel.database import db, memo
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.legacy_minutes.models import EarlierMinutes
from app.meetings.minutes.models import MinutesVersion
from app.records.erasure.domain.grounds import Protection, is_within_bookkeeping_term
from app.records.record_requests.queries import select_awaited_record_ids

# References from these tables allow erasure. Any unlisted table protects its files.
_ALLOWING_TABLES = {
    "record_file",
    "file_source",
    "attached_file",
    "office_message",
    "annex",
    "withdrawn_annex",
    "summons",
    "group_point_file",
    "group_sending",
    "packet",
    "pdf_export",
    "paper_check",
    "paper_recheck",
    "application_file",
    "request_file",
    "payment_request",
    "report_version",
    "contribution_entry",
    "per_capsulam_paper",
}
_PROTECTING_TABLES = {
    Protection.MINUTES: {
        "minutes_version",
        "attestation",
        "attested_document",
        "correction",
        "extract",
        "published_version",
        "signing_request",
    },
    Protection.NOTICE: {"posting"},
    Protection.DECISION: {"delegated_decision", "per_capsulam_decision", "decision_letter", "governing_version"},
    Protection.ANNUAL_REPORT: {
        "year_document",
        "year_picture",
        "year_sending",
        "year_signature",
        "audit_report",
        "discharge",
    },
    Protection.AGREEMENT: {"agreement"},
}
_BOOKKEEPING_KINDS = {"rekvisition", "medlemsbidrag"}
_ERASABLE_GENERATED_KINDS = {"kallelse", "insatsrapport", *_BOOKKEEPING_KINDS}
# The tables that cite a record as the place of a decision.
_DECISION_TABLES = {
    "paragraph",
    "signed_ruling",
    "recorded_decision",
    "application_decision",
    "budget",
    "year_document",
}


def list_referring_columns(model: type[db.Base]) -> Iterator[Column[Any]]:
    """Yield the foreign keys to a model, from the schema so that new tables are included."""
    id_column = model.__table__.c.id
    for table in db.Base.metadata.tables.values():
        for key in table.foreign_keys:
            if key.column is id_column:
                yield key.parent


def _find_referring_tables(session: Session, model: type[db.Base], ids: Select[int]) -> set[str]:
    parts = [select(literal(column.table.name)).where(column.in_(ids)) for column in list_referring_columns(model)]
    return set(session.scalars(union(*parts)))


def find_file_protection(session: Session, file: FileVersion) -> Protection | None:
    """Return why a file must stay. What protects one version protects the whole document."""
    key = f"protection of file {file.id} on {clock.today()}"
    return memo.memoize(session, key, lambda: _load_file_protection(session, file))


def _load_file_protection(session: Session, file: FileVersion) -> Protection | None:
    versions = select(FileVersion.id).where(FileVersion.document_id == file.document_id)
    tables = _find_referring_tables(session, FileVersion, versions)
    for protection, protecting in _PROTECTING_TABLES.items():
        if tables & protecting:
            return protection
    kind, today = file.document.kind, clock.today()
    conditions = {
        Protection.MINUTES: _select_legacy_minutes_records()
        .join(RecordFile, RecordFile.record_id == Record.id)
        .where(RecordFile.file_version_id == file.id),
        Protection.DECISION: select(PerCapsulamPaper.id)
        .join(PerCapsulamDecision, PerCapsulamDecision.id == PerCapsulamPaper.decision_id)
        .where(PerCapsulamPaper.file_version_id == file.id, PerCapsulamDecision.sent_at.is_not(None)),
        Protection.MEETING_AHEAD: select(Summons.id)
        .join(Meeting, Meeting.id == Summons.meeting_id)
        .where(Summons.file_version_id == file.id, Meeting.held_on >= today),
    }
    for protection, statement in conditions.items():
        if session.scalar(statement.limit(1)):
            return protection
    if kind in _BOOKKEEPING_KINDS and is_recent_bookkeeping(file):
        return Protection.BOOKKEEPING
    if tables - _ALLOWING_TABLES or (file.data and kind not in _ERASABLE_GENERATED_KINDS):
        return Protection.IN_USE
    holder_ids = select(RecordFile.record_id).filter_by(file_version_id=file.id)
    return Protection.REQUESTED if _is_held_by_request(session, holder_ids) else None


def map_lasting_protections(session: Session, file_ids: Collection[int]) -> dict[int, Protection]:
    """Map those of the files in which no passage may be blanked to the reason.

    Fewer than cannot be erased whole: a document that others build on can still be made again, and so can minutes
    that were unlocked before everybody had signed.
    """
    chosen, twin = FileVersion.id.in_(file_ids), aliased(FileVersion)
    versions = select(FileVersion.id).join(twin, twin.document_id == FileVersion.document_id).where(chosen)
    records = select(RecordFile.file_version_id).where(RecordFile.file_version_id.in_(file_ids))
    statements = [
        (Protection.REQUESTED, records.where(RecordFile.record_id.in_(select_awaited_record_ids()))),
        (Protection.MINUTES, records.where(RecordFile.record_id.in_(_select_legacy_minutes_records()))),
        (
            Protection.DECISION,
            select(PerCapsulamPaper.file_version_id)
            .join(PerCapsulamDecision, PerCapsulamDecision.id == PerCapsulamPaper.decision_id)
            .where(PerCapsulamDecision.sent_at.is_not(None)),
        ),
    ]
    for protection, tables in _PROTECTING_TABLES.items():
        holders = [
            select(column).where(
                column.table.c.signed_on.is_not(None) if protection is Protection.AGREEMENT else true()
            )
            for column in list_referring_columns(FileVersion)
            if column.table.name in tables
        ]
        statement = versions.where(twin.id.in_(union(*holders)))
        if protection is Protection.MINUTES:
            statement = statement.where(FileVersion.id.not_in(_select_voided_minutes_files()))
        statements.append((protection, statement))
    if not file_ids:
        return {}
    return {file_id: protection for protection, statement in statements for file_id in session.scalars(statement)}


def _select_voided_minutes_files() -> CompoundSelect[int]:
    """Select the files that only voided versions have, and the PDFs that were made of them."""
    files = select(MinutesVersion.file_version_id).group_by(MinutesVersion.file_version_id)
    voided = files.having(func.count(MinutesVersion.voided_at) == func.count())
    pdfs = select(PdfExport.file_version_id).where(
        PdfExport.source_id.in_(voided), PdfExport.file_version_id.is_not(None)
    )
    return union(voided, pdfs)


def _is_held_by_request(session: Session, record_ids: Select[int]) -> bool:
    """Say whether a request for public records needs any of these records."""
    statement = select(Record.id).where(
        Record.id.in_(record_ids.correlate(None)), Record.id.in_(select_awaited_record_ids())
    )
    return session.scalar(statement.limit(1)) is not None


def is_recent_bookkeeping(file: FileVersion) -> bool:
    """Tell whether a file belongs to a payment whose books must still be kept."""
    return file.document.kind in {"underlag", *_BOOKKEEPING_KINDS} and is_within_bookkeeping_term(
        clock.local_date(file.created_at), clock.today()
    )


def find_record_protection(session: Session, record: Record) -> Protection | None:
    """Return why a record must stay, apart from its files."""
    if session.scalar(_select_legacy_minutes_records().where(Record.id == record.id)):
        return Protection.MINUTES
    own_id = select(Record.id).where(Record.id == record.id)
    if _find_referring_tables(session, Record, own_id) & _DECISION_TABLES:
        return Protection.DECISION
    return Protection.REQUESTED if _is_held_by_request(session, own_id) else None


def _select_legacy_minutes_records() -> Select[int]:
    """Select the records that hold minutes from before Klubba."""
    statement = select(Record.id).join(EarlierMinutes, EarlierMinutes.case_id == Record.case_id)
    return statement.where(Record.moved_in)
