"""Queries for year documents, each with a deterministic order."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import Select, func, or_, select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.models import MemberOrganisation
from app.association.register.domain import DecisionRecorded
from app.association.register.models import Record
from app.documents.files.models import FileVersion
from app.documents.sealing import queries as sealing
from app.documents.sealing.models import PdfExport
from app.finance.books.domain.outcome import is_year_end
from app.finance.statements.domain import Frozen
from app.funding.figures.domain import exhibits, snapshots
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, db, editing
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.models import Meeting
from app.reporting.annual_report import domain
from app.reporting.annual_report.domain import (
    DocumentState,
    PaperKind,
    Signatory,
    SignatureAnswer,
    journey,
)
from app.reporting.annual_report.models import (
    AuditReport,
    Discharge,
    YearDocument,
    YearSection,
    YearSending,
)


def _current() -> Select[YearDocument]:
    return select(YearDocument).where(YearDocument.replaced_on.is_(None))


@db.prepared
def _of_year(*, year: int) -> Select[YearDocument]:
    return _current().where(YearDocument.year == year)


def find(session: Session, kind: PaperKind, year: int) -> YearDocument | None:
    """Return a year's document of a kind, or None if it has not been started."""
    return of_year(session, year).get(kind)


def document(session: Session, document_id: int, *, locked: bool = False) -> YearDocument:
    """Return a document by id; ``locked`` reloads it and locks the row until the commit.

    Raises:
        NotFound: when there is none.
        DomainError: ``year_document.replaced``, since nothing more is done with such a one.
    """
    if locked:
        session.flush()
    found = session.get(YearDocument, document_id, with_for_update=locked, populate_existing=locked)
    if db.or_404(found).replaced_on:
        raise DomainError("year_document.replaced")
    return db.or_404(found)


def of_year(session: Session, year: int) -> dict[PaperKind, YearDocument]:
    """Return a year's existing documents by kind."""

    def ask() -> dict[PaperKind, YearDocument]:
        return {one.kind: one for one in db.execute(session, _of_year(year=year)).scalars()}

    return db.memoize(session, f"documents of {year}", ask)


def documents(session: Session) -> Sequence[YearDocument]:
    """Return every document, the latest year first."""
    ordered = _current().order_by(YearDocument.year.desc(), YearDocument.kind)
    return session.scalars(ordered).all()


def before(session: Session, kind: PaperKind, year: int) -> YearDocument | None:
    """Return the latest document of a kind about an earlier year."""
    earlier = _current().where(YearDocument.kind == kind, YearDocument.year < year)
    return session.scalar(earlier.order_by(YearDocument.year.desc()).limit(1))


def of_case(session: Session, case_id: int) -> YearDocument | None:
    """Return the document that a case is about, if any."""
    return session.scalar(select(YearDocument).filter_by(case_id=case_id))


def of_final(session: Session, file_id: int) -> YearDocument | None:
    """Return the document whose final Word file this is, if any."""
    return session.scalar(select(YearDocument).filter_by(final_id=file_id))


def in_state(session: Session, state: DocumentState) -> Sequence[YearDocument]:
    """Return the documents that are in a state, the oldest first."""
    found = _current().filter_by(state=state).order_by(YearDocument.id)
    return session.scalars(found).all()


def regulars(session: Session, day: date) -> list[Signatory]:
    """Return the board's regulars on a day, the chair first (rule F22)."""
    seats = organisation.list_seats_on(session, body_id=organisation.get_board(session).id, day=day)
    held = sorted((one for one in seats if one.role in domain.REGULARS), key=_rank)
    return [
        Signatory(one.person_id, one.name, one.role_word, one.member_organisation or "")
        for one in held
    ]


def _rank(seat: organisation.SeatRow) -> int:
    return domain.REGULARS.index(seat.role)


def awaited(session: Session, found: YearDocument) -> list[Signatory]:
    """List the regulars who have yet to sign an adopted årsredovisning (rule F22)."""
    if found.kind is not PaperKind.ANNUAL or found.adopted_on is None or found.signed_on:
        return []
    return domain.awaited(
        regulars(session, found.adopted_on),
        regulars(session, clock.today()),
        {one.person_id for one in found.signatures},
        sum(one.way is not SignatureAnswer.EXCUSED for one in found.signatures),
    )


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


def discharges(session: Session, year: int) -> list[DischargeRow]:
    """List each member of the year with its decision on ansvarsfrihet, if it has one."""
    current = select(YearDocument.id).filter_by(kind=PaperKind.ANNUAL, year=year, replaced_on=None)
    report = current.scalar_subquery()
    member = MemberOrganisation
    sent_on = select(func.max(YearSending.sent_on)).where(
        YearSending.document_id == report,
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
        .outerjoin(
            Discharge, (Discharge.member_id == member.id) & (Discharge.document_id == report)
        )
        .where(or_(member.left_on.is_(None), member.left_on > date(year, 1, 1)))
        .where(or_(member.joined_on.is_(None), member.joined_on <= date(year, 12, 31)))
        .order_by(member.position, member.id)
    )
    return db.fetch_all(session, DischargeRow, statement)


def members_answers(session: Session, found: YearDocument) -> list[DischargeRow]:
    """List the discharge rows of an årsredovisning; once it is closed, only answered ones."""
    rows = discharges(session, found.year)
    return [one for one in rows if one.decided_on or found.state is not DocumentState.CLOSED]


def standing(session: Session, found: YearDocument) -> journey.DocumentProgress:
    """Load the facts that determine a document's stage."""
    rows = discharges(session, found.year) if found.audit_id else []
    unanswered = [one for one in rows if one.decided_on is None]
    return journey.DocumentProgress(
        found.kind,
        found.state,
        meeting_on=found.meeting_on,
        unread=found.paragraph_label if found.adopted_on is None else "",
        unsigned=tuple(one.name for one in awaited(session, found)),
        sent=found.final_id is not None and bool(found.sendings),
        without_audit=sum(one.sent_on is None for one in unanswered),
        unanswered=tuple(one.name for one in unanswered),
        denied=tuple(one.name for one in rows if one.granted is False),
    )


@db.prepared
def _under_way() -> Select[YearDocument]:
    return (
        _current()
        .where(
            YearDocument.frozen_id.is_not(None),
            YearDocument.state != DocumentState.CLOSED,
            (YearDocument.kind == PaperKind.ANNUAL) | ~YearDocument.sendings.any(),
        )
        .order_by(YearDocument.id)
    )


def under_way(session: Session) -> Sequence[YearDocument]:
    """Return the documents that have been frozen but whose workflow is not finished."""
    return db.execute(session, _under_way()).scalars().all()


def final_ones(session: Session, year: int) -> Sequence[YearDocument]:
    """Return the final documents adopted during a year, including replaced ones."""
    during = YearDocument.adopted_on.between(date(year, 1, 1), date(year, 12, 31))
    asked = select(YearDocument).where(during, YearDocument.final_id.is_not(None))
    return session.scalars(asked.order_by(YearDocument.id)).all()


def adopted(session: Session) -> Sequence[YearDocument]:
    """Return every document that has ever been adopted."""
    asked = select(YearDocument).where(YearDocument.adopted_on.is_not(None))
    return session.scalars(asked.order_by(YearDocument.id)).all()


def sent_back(session: Session, found: YearDocument | None) -> str:
    """Return the board's wording if it referred the document back to draft, otherwise ""."""
    if found is None or found.state is not DocumentState.DRAFTING or found.frozen_id is None:
        return ""
    return _logged(session, found, "reopen", "sent_back")


def withdrawn(session: Session, found: YearDocument | None) -> str:
    """Describe which adopted version a document corrects and why, or return ""."""
    if found is None or not found.replaces:
        return ""
    why = _logged(session, found, "begun", "reason").rstrip(".")
    return f"Den version som fastställdes i {found.replaces} rättas. Skäl: {why}."


def _logged(session: Session, found: YearDocument, action: str, detail: str) -> str:
    log = (
        one
        for one in audit_log.list_entries(session, found)
        if one.action == f"year_document.{action}"
    )
    return str(next((one.details.get(detail, "") for one in log), ""))


def section(found: YearDocument, section_id: int) -> YearSection:
    """Return a section of the given document; raises NotFound."""
    return db.or_404(next((one for one in found.sections if one.id == section_id), None))


def frozen_paper(found: YearDocument) -> exhibits.WholeDocument:
    """Deserialize the content that a document was frozen with."""
    return snapshots.deserialize_document(found.chapters)


def signed_tables(session: Session, year: int) -> tuple[exhibits.Table, ...]:
    """Return the tables of a year's signed årsredovisning, or none (rule LAST)."""
    found = find(session, PaperKind.ANNUAL, year)
    if found is None or found.signed_on is None:
        return ()
    return tuple(exhibits.iter_tables(frozen_paper(found).chapters))


def frozen_tables(session: Session, kind: PaperKind, year: int) -> Frozen | None:
    """Return a document's frozen tables, if they should still match today's figures."""
    found = find(session, kind, year)
    if found is None or not domain.follows_books(kind, found.state):
        return None
    return Frozen(
        found.title, found.path, tuple(exhibits.iter_tables(frozen_paper(found).chapters))
    )


def made_of(session: Session, ends_on: date) -> str:
    """Return the title of the locked document based on books ending on a day, or ""."""
    kind = PaperKind.ANNUAL if is_year_end(ends_on) else PaperKind.INTERIM
    found = find(session, kind, ends_on.year)
    locked = found and found.state is not DocumentState.DRAFTING
    return found.title if found and locked and found.until in {None, ends_on} else ""


def sealed(session: Session, found: YearDocument) -> PdfExport | None:
    """Return the export job of a final document's sealed PDF, or None."""
    return sealing.find_export(session, found.final_id, sealed=True) if found.final_id else None


def file_of(session: Session, found: YearDocument, file_id: int) -> FileVersion:
    """Return a file that belongs to the document; raises NotFound for any other."""
    scans = (one.paper_id for one in found.signatures)
    extracts = (one.extract_id for one in found.discharges)
    audits = (report.file_id for report in found.audits)
    pictures = (picture.file_id for picture in found.pictures)
    if file_id not in {found.frozen_id, *audits, *pictures, *scans, *extracts}:
        raise NotFound
    return session.get_one(FileVersion, file_id)


def find_audit_report(document: YearDocument, file_id: int | None) -> AuditReport | None:
    return next((report for report in document.audits if report.file_id == file_id), None)


def auditors(session: Session) -> list[organisation.SeatRow]:
    """Return today's auditors, each once."""
    seats = organisation.list_all_seats_on(session, clock.today())
    return list({one.person_id: one for one in seats if one.role is Role.AUDITOR}.values())


def last_addresses(session: Session) -> dict[int | None, str]:
    """Map each member id to the e-mail address that a document was last sent to."""
    sent = select(YearSending.member_id, YearSending.address).order_by(YearSending.id)
    return dict(session.execute(sent).all())


def paragraph(session: Session, found: YearDocument) -> DecisionRecorded | None:
    """Return the attested § that adopted a document or awaits interpretation."""
    if found.record_id is None:
        return None
    record = session.get_one(Record, found.record_id)
    return DecisionRecorded(
        record.case_id,
        record.id,
        record.dated,
        organisation.get_board(session).id,
        record.counterpart,
        found.paragraph_label,
        tuple(found.clauses),
        text_only=True,
    )


def best_file(session: Session, found: YearDocument) -> FileVersion:
    """Return a final document's sealed PDF, or its Word file if there is no PDF yet."""
    export = sealed(session, found)
    return db.or_404((export.file_version if export else None) or found.final)


def meeting(session: Session, found: YearDocument) -> Meeting | None:
    """Return the meeting that has the proposal on its agenda, or None."""
    if found.meeting_on is None:
        return None
    about = agenda_queries.list_meetings_about_case(session, db.or_404(found.case_id))
    return next((one for one in about if one.held_on == found.meeting_on), None)


def publication_version(session: Session, document: YearDocument) -> int:
    """Return a version that changes with the final file and each time it is unpublished."""
    withdrawals = audit_log.count_entries(session, document, "year_document.unpublished")
    return editing.content_version((document.final_id, withdrawals))


def select_budget_cases() -> Select[*tuple[int | None]]:
    """Select the cases whose verksamhetsplan holds a budget to adopt (rule F19)."""
    return select(YearDocument.case_id).where(YearDocument.budget_id.is_not(None))
