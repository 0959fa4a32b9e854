"""The amounts, planned payments and report days that an initiative's signed agreements grant.

An initiative has one agreement for the original grant, and one for each extension or change. A later agreement adds to
the earlier ones, unless it ``restates`` the whole grant. The association's own projects (``is_own``) have none.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.organisation.queries.settings import get_charter
from app.funding.agreements.domain import terms
from app.funding.agreements.domain.terms import GrantedLine, PlannedPayment, PlannedReport
from app.funding.agreements.models import Agreement, AgreementReport
from app.funding.agreements.queries import carry_overs
from app.funding.applications import models
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.grant_changes import Line, sum_by_year
from app.funding.initiatives.domain import FINISHED_STATES
from app.funding.initiatives.models import Initiative
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared


@prepared
def _select_agreements(*, ids: list[int]) -> Statement:
    return select(Agreement).where(Agreement.id.in_(ids)).options(selectinload(Agreement.payments))


def _list_agreement_ids(initiative: Initiative) -> list[int]:
    if initiative.is_own:
        return []
    return [initiative.grant.agreement_id, *(row.agreement_id for row in initiative.extensions)]


def list_signed_agreements(session: Session, initiative: Initiative) -> Sequence[Agreement]:
    """List an initiative's signed agreements that are not superseded, in signing order."""
    ids = _list_agreement_ids(initiative)
    query = _select_agreements(ids=ids)
    rows = memo.memoize(session, f"agreements {ids}", lambda: execute(session, query).scalars().all())
    return terms.list_effective_agreements(sorted(rows, key=lambda row: ids.index(row.id)))


class _AgreedReports(NamedTuple):
    restates: bool  # the agreement replaces all earlier ones
    signed_on: date | None
    days: list[PlannedReport]


@prepared
def _select_agreed_reports(*, agreement_ids: list[int]) -> Statement:
    """Select the agreements with their report dates, one row per date."""
    return (
        select(Agreement.id, Agreement.restates, Agreement.signed_on)
        .add_columns(AgreementReport.due_on, AgreementReport.final)
        .outerjoin(AgreementReport)
        .where(Agreement.id.in_(agreement_ids))
    )


def list_report_days(session: Session, initiatives: Sequence[Initiative]) -> dict[int, list[PlannedReport]]:
    """Map the ids of granted initiatives to their report due dates, after all changes."""
    ids = {initiative.id: _list_agreement_ids(initiative) for initiative in initiatives if not initiative.is_own}
    if not ids:
        return {}
    agreement_ids = [key for keys in ids.values() for key in keys]
    rows = db.fetch_rows(session, _select_agreed_reports(agreement_ids=agreement_ids))
    reports_by_agreement: dict[int, _AgreedReports] = {}
    for row in rows:
        agreement = reports_by_agreement.setdefault(row.id, _AgreedReports(row.restates, row.signed_on, []))
        if row.due_on:
            agreement.days.append(PlannedReport(row.due_on, row.final))
    days: dict[int, list[PlannedReport]] = {}
    for initiative_id, own_ids in ids.items():
        agreements = [reports_by_agreement[agreement_id] for agreement_id in own_ids]
        effective = terms.list_effective_agreements(agreements)
        days[initiative_id] = terms.merge_report_days([(each, each.days) for each in effective])
    for initiative in initiatives:
        # A standing initiative (funded by each year's budget) may have no final report agreed. Once it has finished,
        # a final report replaces its last one.
        is_finished_standing = initiative.budgeted_from and initiative.state in FINISHED_STATES
        if is_finished_standing and not any(day.final for day in days[initiative.id]):
            ends_on = initiative.agreed_ends_on or initiative.ends_on
            due_on = ends_on + timedelta(days=get_charter(session).final_report_days)
            days[initiative.id][-1:] = [PlannedReport(due_on, final=True)]
        if initiative.agreed_ends_on:  # set only if it was ended early, on ``ends_on``
            days[initiative.id] = _bring_final_report_forward(
                days[initiative.id], initiative.ends_on, initiative.agreed_ends_on
            )
    return days


def _bring_final_report_forward(
    days: Sequence[PlannedReport], last_day: date, agreed_ends_on: date
) -> list[PlannedReport]:
    """Give the owner as long for the final report as the agreement did, and drop the reports due after it."""
    agreed_due_on = max((day.due_on for day in days if day.final), default=agreed_ends_on)
    due_on = last_day + max(agreed_due_on - agreed_ends_on, timedelta())
    return [*(day for day in days if not day.final and day.due_on < due_on), PlannedReport(due_on, final=True)]


def list_initiative_report_days(session: Session, initiative: Initiative) -> list[PlannedReport]:
    return list_report_days(session, [initiative])[initiative.id]


def list_planned_payments(session: Session, initiative: Initiative) -> list[PlannedPayment]:
    """List the planned payments by date, after all changes and cuts."""
    plan = [
        payment
        for agreement in list_signed_agreements(session, initiative)
        for payment in terms.cut_payments(
            (PlannedPayment(row.due_on, row.ore) for row in agreement.payments), sum_by_year(agreement.cuts_by_line)
        )
    ]
    return sorted(plan, key=lambda payment: payment.due_on)


def list_granted_lines(session: Session, initiative: Initiative) -> tuple[GrantedLine, ...]:
    """List the öre granted per cost and year, after all changes, cuts and carry-overs.

    Start from the signed budgets, subtract the cuts made by revised decisions, and apply the money carried between
    years. Each year's total then equals the amount that the board has granted.
    """
    agreements = list_signed_agreements(session, initiative)
    cuts: Counter[Line] = Counter()
    for agreement in agreements:
        cuts.update(agreement.cuts_by_line)
    cuts.subtract(carry_overs.sum_carried_since_agreement(session, initiative))  # a line's gain is a negative cut
    signed_lines = terms.sum_granted_lines(read_budget(agreement.budget) for agreement in agreements)
    return terms.cut_lines(signed_lines, cuts)


def sum_signed_moves(session: Session, initiative: Initiative) -> Counter[Line]:
    """Sum, by budget line, the money that the office has moved between lines and that signed budgets already include.

    The caller subtracts it, so that no move counts twice. Each signed change includes the moves made before it was
    applied for (``change.moved``), and later ones: the difference between its signed budget and the board's decision.
    """
    moves: Counter[Line] = Counter()
    for extension in initiative.extensions:
        if change := extension.application.form.change:
            budget = read_budget(session.get_one(Agreement, extension.agreement_id).budget)
            moves.update(dict(change.moved))
            moves.update({(line.text, line.year): line.ore for line in terms.sum_granted_lines([budget])})
            moves.subtract(ruling_queries.get_grant_after_change(session, extension.application, change).amounts)
    return moves


def get_last_signed_move_day(initiative: Initiative) -> date:
    """Return the last date whose budget moves have become part of an agreement."""
    # An application with a ``topic`` is a change, whose signed budget includes the moves made until then.
    signed_times = (extension.added_at for extension in initiative.extensions if extension.application.topic)
    return max(map(clock.local_date, signed_times), default=date.min)


@dataclass(frozen=True, slots=True)
class GrantRow:
    """One grant of the initiative: which application, which §, which agreement."""

    application: models.Application
    agreement: Agreement
    ends_on: date | None

    @property
    def granted_ore(self) -> int:
        return self.application.granted_ore or 0


def list_grants(session: Session, initiative: Initiative) -> list[GrantRow]:
    """Return each grant with its agreement, the first one first."""
    agreements = {
        agreement.id: agreement
        for agreement in session.scalars(
            select(Agreement)
            .where(Agreement.application_id.in_(initiative.application_ids))
            .options(selectinload(Agreement.reports), joinedload(Agreement.signed_file))
        )
    }
    original = initiative.first_application
    return [
        GrantRow(original, agreements[initiative.grant.agreement_id], original.ends_on),
        *(
            GrantRow(extension.application, agreements[extension.agreement_id], extension.ends_on)
            for extension in initiative.extensions
        ),
    ]
