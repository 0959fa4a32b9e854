"""Queries for year documents, each with a deterministic order."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy import Select, exists, func, or_, select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import REGULAR_SEATS, BodyKind
from app.association.organisation.models import Body, MemberOrganisation, Seat
from app.association.organisation.queries import seats as seat_queries
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import Verdict
from app.association.register.models import Record
from app.documents.files.models import FileVersion
from app.documents.sealing import queries as sealing
from app.documents.sealing.models import PdfExport
from app.finance.books.domain.outcome import is_year_end
from app.finance.statements.domain.tables import Frozen, PaperKind
from app.funding.figures.domain import exhibits, snapshots
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, db, edit_conflicts, memo
from app.kernel.database.prepared_statements import execute, prepared
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.reporting.annual_report.domain import progress, states
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.models import (
    AuditReport,
    Discharge,
    YearDocument,
    YearSection,
    YearSending,
    YearSignature,
)
from app.reporting.annual_report.queries.signers import list_awaited_signers as list_awaited_signers


def _select_current() -> Select[YearDocument]:
    """Select the documents that have not been replaced by a correction."""
    return select(YearDocument).where(YearDocument.replaced_on.is_(None))


@prepared
def _select_for_year(*, year: int) -> Select[YearDocument]:
    return _select_current().where(YearDocument.year == year)


def find_document(session: Session, kind: PaperKind, year: int) -> YearDocument | None:
    """Return a year's document of a kind, or None if it has not been started."""
    return map_documents_by_kind(session, year).get(kind)


def get_document(session: Session, document_id: int, *, locked: bool = False) -> YearDocument:
    """Return a document by id, rejecting a replaced one; ``locked`` locks and reloads it.

    Raises:
        NotFound: when there is none.
        DomainError: ``year_document.replaced``, since nothing more is done with such a one.
    """
    if locked:
        session.flush()
    document = db.or_404(session.get(YearDocument, document_id, with_for_update=locked, populate_existing=locked))
    if document.replaced_on:
        raise DomainError("year_document.replaced")
    return document


def map_documents_by_kind(session: Session, year: int) -> dict[PaperKind, YearDocument]:
    """Return a year's existing documents by kind."""

    def load() -> dict[PaperKind, YearDocument]:
        return {document.kind: document for document in execute(session, _select_for_year(year=year)).scalars()}

    return memo.memoize(session, f"documents of {year}", load)


def list_documents(session: Session) -> Sequence[YearDocument]:
    """Return every document that has not been replaced, the latest year first."""
    ordered = _select_current().order_by(YearDocument.year.desc(), YearDocument.kind)
    return session.scalars(ordered).all()


def find_previous_document(session: Session, kind: PaperKind, year: int) -> YearDocument | None:
    """Return the latest document of a kind about an earlier year."""
    statement = _select_current().where(YearDocument.kind == kind, YearDocument.year < year)
    return session.scalar(statement.order_by(YearDocument.year.desc()).limit(1))


def find_document_by_case(session: Session, case_id: int) -> YearDocument | None:
    """Return the document that a case is about, if any."""
    return session.scalar(select(YearDocument).filter_by(case_id=case_id))


def find_document_by_file(session: Session, file_id: int) -> YearDocument | None:
    """Return the document whose final or locked Word file this is, if any."""
    return session.scalar(
        select(YearDocument).where((YearDocument.final_id == file_id) | (YearDocument.frozen_id == file_id))
    )


def list_documents_in_state(session: Session, state: DocumentState) -> Sequence[YearDocument]:
    """Return the documents that are in a state, the oldest first."""
    statement = _select_current().filter_by(state=state).order_by(YearDocument.id)
    return session.scalars(statement).all()


@dataclass(frozen=True, slots=True)
class DischargeRow:
    """A member, when it was last sent the revisionsberättelse, and its answer if it has come."""

    member_id: int
    name: str
    sent_on: date | None
    decided_on: date | None
    granted: bool | None
    remark: str | None
    extract_id: int | None


def list_discharge_rows(session: Session, year: int) -> list[DischargeRow]:
    """List each member of the year with its decision on ansvarsfrihet, if it has one."""
    current = select(YearDocument.id).filter_by(kind=PaperKind.ANNUAL, year=year, replaced_on=None)
    document_id = current.scalar_subquery()
    member = MemberOrganisation
    sent_on = select(func.max(YearSending.sent_on)).where(
        YearSending.document_id == document_id,
        YearSending.member_id == member.id,
        YearSending.audit_id.in_(current.with_only_columns(YearDocument.audit_id)),
    )
    statement = (
        select(
            member.id.label("member_id"),
            member.name,
            sent_on.scalar_subquery().label("sent_on"),
            Discharge.decided_on,
            Discharge.granted,
            Discharge.remark,
            Discharge.extract_id,
        )
        .outerjoin(Discharge, (Discharge.member_id == member.id) & (Discharge.document_id == document_id))
        .where(or_(member.left_on.is_(None), member.left_on > date(year, 1, 1)))
        .where(or_(member.joined_on.is_(None), member.joined_on <= date(year, 12, 31)))
        .order_by(member.position, member.id)
    )
    return db.fetch_all(session, DischargeRow, statement)


def list_member_answers(session: Session, document: YearDocument) -> list[DischargeRow]:
    """List the discharge rows of an årsredovisning; once it is closed, only answered ones."""
    rows = list_discharge_rows(session, document.year)
    return [row for row in rows if row.decided_on or document.state is not DocumentState.CLOSED]


def find_paragraph_after_relock(session: Session, document: YearDocument) -> minutes.Treatment | None:
    """Return the board's unsigned § on a document that was locked again after the meeting had opened."""
    if document.state is not DocumentState.PROPOSED or document.meeting_on or document.record_id:
        return None
    for treatment in minutes.list_open_treatments(session, db.require(document.case_id)):
        may_adopt = treatment.ruling is None or treatment.ruling.verdict is Verdict.ADOPT
        is_usable = treatment.meeting.state in WRITING_STATES or _rules_on_frozen_file(treatment, document)
        if treatment.paragraph and may_adopt and is_usable and treatment.meeting.body.kind is BodyKind.BOARD:
            return treatment
    return None


def _rules_on_frozen_file(treatment: minutes.Treatment, document: YearDocument) -> bool:
    return treatment.ruling is not None and treatment.ruling.version == db.require(document.frozen).sha256


def load_progress(session: Session, document: YearDocument) -> progress.DocumentProgress:
    """Load the facts that determine a document's stage."""
    rows = list_discharge_rows(session, document.year) if document.audit_id else []
    unanswered = [row for row in rows if row.decided_on is None]
    treatment = find_paragraph_after_relock(session, document)
    return progress.DocumentProgress(
        document.kind,
        document.state,
        meeting_on=treatment.meeting.held_on if treatment else document.meeting_on,
        unread=document.paragraph_label if document.adopted_on is None else "",
        has_outdated_paragraph=treatment is not None and not _rules_on_frozen_file(treatment, document),
        unsigned=tuple(signer.name for signer in list_awaited_signers(session, document)),
        sent=document.final_id is not None and bool(document.sendings),
        without_audit=sum(row.sent_on is None for row in unanswered),
        unanswered=tuple(row.name for row in unanswered),
        denied=tuple(row.name for row in rows if row.granted is False),
    )


@prepared
def _select_in_progress() -> Select[YearDocument]:
    """Select once-frozen documents: annual ones until closed, others until sent."""
    return (
        _select_current()
        .where(
            YearDocument.frozen_id.is_not(None),
            YearDocument.state != DocumentState.CLOSED,
            (YearDocument.kind == PaperKind.ANNUAL) | ~YearDocument.sendings.any(),
        )
        .order_by(YearDocument.id)
    )


def list_documents_in_progress(session: Session) -> Sequence[YearDocument]:
    """Return the documents that have been frozen but whose workflow is not finished."""
    return execute(session, _select_in_progress()).scalars().all()


def list_final_documents(session: Session, year: int) -> Sequence[YearDocument]:
    """Return the final documents adopted during a year, including replaced ones."""
    adopted_in_year = YearDocument.adopted_on.between(date(year, 1, 1), date(year, 12, 31))
    statement = select(YearDocument).where(adopted_in_year, YearDocument.final_id.is_not(None))
    return session.scalars(statement.order_by(YearDocument.id)).all()


def list_adopted_documents(session: Session) -> Sequence[YearDocument]:
    """Return every document that has ever been adopted."""
    statement = select(YearDocument).where(YearDocument.adopted_on.is_not(None))
    return session.scalars(statement.order_by(YearDocument.id)).all()


def get_referral_text(session: Session, document: YearDocument | None) -> str:
    """Return the board's wording if it referred the document back to draft, otherwise ""."""
    if document is None or document.state is not DocumentState.DRAFTING or document.frozen_id is None:
        return ""
    return _get_audit_detail(session, document, "reopen", "sent_back")


def describe_correction(session: Session, document: YearDocument | None) -> str:
    """Describe which adopted version a document corrects and why, or return ""."""
    if document is None or not document.replaces:
        return ""
    reason = _get_audit_detail(session, document, "begun", "reason").rstrip(".")
    return f"Den version som fastställdes i {document.replaces} rättas. Skäl: {reason}."


def _get_audit_detail(session: Session, document: YearDocument, action: str, detail: str) -> str:
    """Return a detail from the document's latest audit entry for an action, or ""."""
    entries = (
        entry for entry in audit_log.list_entries(session, document) if entry.action == f"year_document.{action}"
    )
    return str(next((entry.details.get(detail, "") for entry in entries), ""))


def get_section(document: YearDocument, section_id: int) -> YearSection:
    """Return a section of the given document; raises NotFound."""
    return db.or_404(next((candidate for candidate in document.sections if candidate.id == section_id), None))


def load_frozen_paper(document: YearDocument) -> exhibits.WholeDocument:
    """Deserialize the content that a document was frozen with."""
    return snapshots.deserialize_document(document.chapters)


def list_signed_tables(session: Session, year: int) -> tuple[exhibits.Table, ...]:
    """Return the tables of a year's signed årsredovisning, or none (rule LAST)."""
    document = find_document(session, PaperKind.ANNUAL, year)
    if document is None or document.signed_on is None:
        return ()
    return snapshots.deserialize_tables(document.chapters)


def find_frozen_tables(session: Session, kind: PaperKind, year: int) -> Frozen | None:
    """Return a document's frozen tables, if they should still match today's figures."""
    document = find_document(session, kind, year)
    if document is None or not states.must_match_books(kind, document.state):
        return None
    tables = snapshots.deserialize_tables(document.chapters)
    return Frozen(document.title, document.path, tables, document.until)


def find_locked_document_title(session: Session, ends_on: date) -> str:
    """Return the title of the locked document based on books ending on a day, or ""."""
    kind = PaperKind.ANNUAL if is_year_end(ends_on) else PaperKind.INTERIM
    document = find_document(session, kind, ends_on.year)
    is_locked = document and document.state is not DocumentState.DRAFTING
    return document.title if document and is_locked and document.until in {None, ends_on} else ""


def find_sealed_export(session: Session, document: YearDocument) -> PdfExport | None:
    """Return the export job of a final document's sealed PDF, or None."""
    return sealing.find_export(session, document.final_id, sealed=True) if document.final_id else None


def get_document_file(session: Session, document: YearDocument, file_id: int) -> FileVersion:
    """Return a file that belongs to the document; raises NotFound for any other."""
    scans = (signature.paper_id for signature in document.signatures)
    extracts = (discharge.extract_id for discharge in document.discharges)
    audits = (report.file_id for report in document.audits)
    pictures = (picture.file_id for picture in document.pictures)
    if file_id not in {document.frozen_id, *audits, *pictures, *scans, *extracts}:
        raise NotFound
    return session.get_one(FileVersion, file_id)


def find_audit_report(document: YearDocument, file_id: int | None) -> AuditReport | None:
    return next((report for report in document.audits if report.file_id == file_id), None)


def list_current_auditors(session: Session) -> list[seat_queries.SeatRow]:
    """Return today's auditors, each once."""
    seats = seat_queries.list_all_seats_on(session, clock.today())
    return list({seat.person_id: seat for seat in seats if seat.role is Role.AUDITOR}.values())


def find_recorded_decision(session: Session, document: YearDocument) -> DecisionRecorded | None:
    """Return the attested § that adopted a document or awaits interpretation."""
    if document.record_id is None:
        return None
    record = session.get_one(Record, document.record_id)
    return DecisionRecorded(
        record.case_id,
        record.id,
        record.dated,
        organisation.get_board(session).id,
        record.counterpart,
        document.paragraph_label,
        tuple(document.clauses),
        text_only=True,
    )


def was_frozen_before(session: Session, document: YearDocument, record_id: int) -> bool:
    registered_at = session.get_one(Record, record_id).registered_at
    return document.frozen is not None and document.frozen.created_at <= registered_at


def get_signature_request_day(session: Session, document: YearDocument) -> date:
    """Return the day on which the signatures were requested: when the § that adopted the document was attested."""
    record = session.get_one(Record, db.require(document.record_id))
    return clock.local_date(record.registered_at)


def get_final_file(session: Session, document: YearDocument) -> FileVersion:
    """Return a final document's sealed PDF, or its Word file if there is no PDF yet."""
    export = find_sealed_export(session, document)
    return db.or_404((export.file_version if export else None) or document.final)


def find_deciding_meeting(session: Session, document: YearDocument) -> Meeting | None:
    """Return the meeting that has the proposal on its agenda, or None."""
    if document.meeting_on is None:
        return None
    meetings = agenda_queries.list_meetings_about_case(session, db.require(document.case_id))
    return next((candidate for candidate in meetings if candidate.held_on == document.meeting_on), None)


def publication_version(document: YearDocument) -> int:
    """Return a version that changes with the final file and each time it is unpublished."""
    return edit_conflicts.content_version((document.final_id, document.times_unpublished))


def select_budget_cases() -> Select[*tuple[int | None]]:
    """Select the cases whose verksamhetsplan holds a budget to adopt (rule F19)."""
    return select(YearDocument.case_id).where(YearDocument.budget_id.is_not(None))


def select_unsigned_by_person(after: date) -> Select[*tuple[Any, ...]]:
    """Select the adopted årsredovisningar by the regulars who adopted them, still sit and have not signed."""
    has_signed = exists().where(YearSignature.document_id == YearDocument.id, YearSignature.person_id == Seat.person_id)
    is_seated = (Seat.valid_from <= YearDocument.adopted_on) & or_(Seat.valid_to.is_(None), Seat.valid_to >= after)
    return (
        _select_current()
        .with_only_columns(Seat.person_id, YearDocument.id.label("row_id"), YearDocument.kind, YearDocument.year)
        .join_from(YearDocument, Seat, is_seated & Seat.role.in_(sorted(REGULAR_SEATS)))
        .join(Body, (Body.id == Seat.body_id) & (Body.kind == BodyKind.BOARD))
        .where(YearDocument.kind == PaperKind.ANNUAL, YearDocument.signed_on.is_(None), ~has_signed)
    )
