"""Every question about the documents of the year, with a deterministic order."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import func, or_, select
from sqlalchemy.orm import Session

from app.annual_report.domain import life
from app.annual_report.domain.life import DocumentState, Kind, Signatory, Way
from app.annual_report.models import Discharge, YearDocument, YearSending
from app.association import queries as association
from app.association.models import MemberOrganisation
from app.kernel import clock, db
from app.kernel.actor import Role

REGULARS = (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR)


def find(session: Session, kind: Kind, year: int) -> YearDocument | None:
    """Return the document of a kind about a year, or None before somebody has begun it."""
    return session.scalar(select(YearDocument).filter_by(kind=kind, year=year))


def document(session: Session, document_id: int, *, locked: bool = False) -> YearDocument:
    """Return one document, if ``locked`` as it is now and until the commit; raises NotFound."""
    if locked:
        session.flush()
    found = session.get(YearDocument, document_id, with_for_update=locked, populate_existing=locked)
    return db.required(found)


def of_year(session: Session, year: int) -> dict[Kind, YearDocument]:
    """Return the documents about a year that somebody has begun."""
    return {one.kind: one for one in session.scalars(select(YearDocument).filter_by(year=year))}


def documents(session: Session) -> Sequence[YearDocument]:
    """Return every document, the latest year first."""
    ordered = select(YearDocument).order_by(YearDocument.year.desc(), YearDocument.kind)
    return session.scalars(ordered).all()


def before(session: Session, kind: Kind, year: int) -> YearDocument | None:
    """Return the latest document of a kind about an earlier year."""
    earlier = select(YearDocument).where(YearDocument.kind == kind, YearDocument.year < year)
    return session.scalar(earlier.order_by(YearDocument.year.desc()).limit(1))


def of_case(session: Session, case_id: int) -> YearDocument | None:
    """Return the document that a case is about, if any."""
    return session.scalar(select(YearDocument).filter_by(case_id=case_id))


def of_final(session: Session, file_id: int) -> YearDocument | None:
    """Return the document whose final Word file this is, if any."""
    return session.scalar(select(YearDocument).filter_by(final_id=file_id))


def in_state(session: Session, state: DocumentState) -> Sequence[YearDocument]:
    """Return the documents that are in a state, the oldest first."""
    found = select(YearDocument).filter_by(state=state).order_by(YearDocument.id)
    return session.scalars(found).all()


def regulars(session: Session, day: date) -> list[Signatory]:
    """Return the board's regulars on a day, the chair first (rule F22)."""
    seats = association.seats_at(session, body_id=association.board(session).id, day=day)
    held = sorted((one for one in seats if one.role in REGULARS), key=_rank)
    return [
        Signatory(one.person_id, one.name, one.role_word, one.member_organisation or "")
        for one in held
    ]


def _rank(seat: association.SeatRow) -> int:
    return REGULARS.index(seat.role)


def awaited(session: Session, found: YearDocument) -> list[Signatory]:
    """Return who has yet to sign; nobody but for an adopted årsredovisning (rule F22)."""
    if found.kind is not Kind.ANNUAL or found.adopted_on is None or found.signed_on:
        return []
    return life.awaited(
        regulars(session, found.adopted_on),
        regulars(session, clock.today()),
        {one.person_id for one in found.signatures},
        sum(one.way is not Way.EXCUSED for one in found.signatures),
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
    """Return one row for each member of the year, whether it has answered or not."""
    report = select(YearDocument.id).filter_by(kind=Kind.ANNUAL, year=year).scalar_subquery()
    member = MemberOrganisation
    sent_on = select(func.max(YearSending.sent_on)).where(
        YearSending.document_id == report,
        YearSending.member_id == member.id,
        YearSending.audit_id.is_not(None),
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
        .order_by(member.position, member.id)
    )
    return db.read(session, DischargeRow, statement)
