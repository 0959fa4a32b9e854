"""Queries for an initiative's stored money entries: payments, payment lists, moves, releases, waivers and claims.

A move shifts money between budget lines, and a release gives it back to the funding budget. A payment list is a batch
of approved payments for the accounting firm. A wrong entry is never deleted. It is voided, which sets ``struck_on``.
"""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session, defaultload, joinedload, selectinload

from app.funding.applications.models import Application
from app.funding.initiatives.domain import FINISHED_STATES
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import models
from app.funding.payments.domain.requests import PaymentKind
from app.funding.payments.models import LineChange, Payment, PaymentList, PaymentPart, PaymentRequest
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared


def list_with_missing_payments(session: Session) -> Sequence[Initiative]:
    """List the initiatives for which the office must enter the payments from before an import or an upgrade."""
    return execute(session, _select_payments_missing()).scalars().all()


@prepared
def _select_payments_missing() -> Statement:
    # ``moved_in`` means imported. A finished import is not worth a task, though its own page shows the warning.
    is_finished_import = Initiative.moved_in & Initiative.state.in_(FINISHED_STATES)
    return (
        select(Initiative)
        .where(Initiative.payments_missing.is_(True), ~is_finished_import)
        .order_by(Initiative.name, Initiative.id)
    )


def list_payments_to_void(session: Session) -> Sequence[Payment]:
    """List the payments whose voiding or move waits for a second person."""
    return execute(session, _select_to_be_voided()).scalars().unique().all()


@prepared
def _select_to_be_voided() -> Statement:
    # ``doubted_by_id`` is the first of the two people, who has asked for the voiding.
    return _select_payments(Payment.doubted_by_id.is_not(None), Payment.struck_on.is_(None))


def list_line_changes(session: Session, initiative: Initiative) -> Sequence[LineChange]:
    """List the office's moves and releases for an initiative, oldest first."""
    query = select(LineChange).where(LineChange.initiative_id == initiative.id)
    return session.scalars(query.order_by(LineChange.id)).all()


def list_waivers(session: Session, initiative: Initiative) -> list[models.Waiver]:
    """List an initiative's waivers, oldest first, including voided ones. They are rare, so all are read at once."""
    query = select(models.Waiver).order_by(models.Waiver.id)
    waivers = memo.memoize(session, "waivers", lambda: session.scalars(query).all())
    return [waiver for waiver in waivers if waiver.initiative_id == initiative.id]


def _list_payments_where(session: Session, *where: ColumnElement[bool]) -> Sequence[Payment]:
    return session.scalars(_select_payments(*where)).unique().all()


def _select_payments(*where: ColumnElement[bool]) -> Select[Payment]:
    return (
        select(Payment)
        .where(*where)
        .order_by(func.coalesce(Payment.paid_on, Payment.made_on), Payment.id)
        .options(
            joinedload(Payment.initiative),
            joinedload(Payment.request).joinedload(PaymentRequest.checked_by),
            joinedload(Payment.request).joinedload(PaymentRequest.approved_by),
            joinedload(Payment.parts).joinedload(PaymentPart.application),
        )
    )


def list_payments(session: Session, initiative: Initiative) -> Sequence[Payment]:
    """List an initiative's payments by date, including voided ones."""
    return _list_payments_where(session, Payment.initiative_id == initiative.id)


def list_paid_in_year(session: Session, year: int) -> Sequence[Payment]:
    """List the payments and repayments made during a year, including voided ones."""
    during = Payment.paid_on.between(date(year, 1, 1), date(year, 12, 31))
    return _list_payments_where(session, during)


def list_paid_in_or_for_year(session: Session, year: int) -> Sequence[Payment]:
    """List the payments made during a year, or at another time from that year's grants."""
    statement = _select_paid_in_or_for(year=year, first=date(year, 1, 1), last=date(year, 12, 31))
    return execute(session, statement).unique().scalars().all()


@prepared
def _select_paid_in_or_for(*, year: int, first: date, last: date) -> Statement:
    during = Payment.paid_on.between(first, last)
    of_grants = Payment.paid_on.is_not(None) & Payment.parts.any(PaymentPart.year == year)
    citation = Application.decision_record_id, Application.paragraph_label, Application.decided_on, Application.moved_in
    return _select_payments(during | of_grants).options(
        defaultload(Payment.initiative).load_only(Initiative.name, Initiative.owner, Initiative.budgeted_from),
        defaultload(Payment.parts).defaultload(PaymentPart.application).load_only(*citation),
    )


def list_payments_for_case(session: Session, case_id: int) -> Sequence[Payment]:
    """List the non-zero, unvoided payments funded by a decision in a case."""
    payment_ids = select(PaymentPart.payment_id).join(Application).where(Application.case_id == case_id)
    case_payments = _list_payments_where(session, Payment.id.in_(payment_ids), Payment.struck_on.is_(None))
    return [payment for payment in case_payments if payment.ore]


def get_payment_list(session: Session, number: int) -> PaymentList:
    """Return a payment list by number; raises NotFound."""
    row = session.scalar(select(PaymentList).filter_by(number=number))
    return db.or_404(row)


def list_payment_lists(session: Session, year: int) -> Sequence[PaymentList]:
    """Return the lists of a year and all that are not yet paid, the latest first."""
    unpaid = PaymentList.payments.any(Payment.paid_on.is_(None) & Payment.struck_on.is_(None))
    return session.scalars(
        select(PaymentList)
        .where(PaymentList.made_on.between(date(year, 1, 1), date(year, 12, 31)) | unpaid)
        .order_by(PaymentList.number.desc())
        .options(selectinload(PaymentList.payments))
    ).all()


def list_outstanding_claims(session: Session, initiative: Initiative | None = None) -> list[models.RepaymentClaim]:
    """List the repayment claims not yet fully repaid, for one initiative or all."""
    statement = _select_claims()
    if initiative:
        statement = statement.where(models.RepaymentClaim.initiative_id == initiative.id)
    key = f"claims {initiative.id if initiative else None}"
    claims = memo.memoize(session, key, lambda: execute(session, statement).scalars().all())
    return [claim for claim in claims if claim.outstanding]


@prepared
def _select_claims() -> Statement:
    return select(models.RepaymentClaim).filter_by(struck_on=None).order_by(models.RepaymentClaim.id)


def map_voidable_entries(session: Session, initiative: Initiative) -> dict[tuple[str, int], models.VoidableEntry]:
    """Map (the kind's name in URLs, id) to each entry that the office can still void, or has asked to move."""
    entries: dict[tuple[str, int], models.VoidableEntry] = {}
    last_signed_day = grant_queries.get_last_signed_move_day(initiative)
    changes = list_line_changes(session, initiative)
    for payment in list_payments(session, initiative):
        if payment.kind not in {PaymentKind.REQUESTED, PaymentKind.REBOOKED} or payment.proposed_move:
            entries["betalning", payment.id] = payment
    for change in changes:
        # A release has no target line, and can be voided. A move stays once a signed agreement includes it.
        if not change.target or change.made_on > last_signed_day:
            entries["andring", change.id] = change
    for waiver in list_waivers(session, initiative):
        entries["eftergift", waiver.id] = waiver
    for claim in list_outstanding_claims(session, initiative):
        entries["aterkrav", claim.id] = claim
    return {key: entry for key, entry in entries.items() if not entry.struck_on}


def get_association_giro(session: Session) -> str:
    """Return the association's own bank account, as it was given in the latest claim that has one, or ""."""
    latest = select(models.RepaymentClaim.giro).order_by(models.RepaymentClaim.id.desc()).limit(1)
    return session.scalar(latest.where(models.RepaymentClaim.giro != "")) or ""


def sum_paid_through(session: Session, initiative: Initiative, day: date) -> int:
    """Sum what had been paid at the end of a day, less what had been repaid."""
    valid_payments = (payment for payment in list_payments(session, initiative) if not payment.struck_on)
    return sum(payment.ore for payment in valid_payments if payment.paid_on and payment.paid_on <= day)
