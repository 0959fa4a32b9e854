"""Find the debts of initiatives' owners to the association, for the money pages and the office's tasks (rule BACK).

Computing an account is expensive. So the lists over all initiatives first narrow them down in SQL, with
``map_possibly_owing``, and compute the accounts of those only.

Costs are disallowed when a report is reviewed. Release 1.0.0 stored the disallowed amount on the repayment claim. If a
report was accepted after such an "old claim", the amount is "undecided" until the office says whether the report still
includes those costs.
"""

from datetime import date

from sqlalchemy import Select, case, exists, extract, func, select, union_all
from sqlalchemy.orm import Session, aliased

from app.funding.agreements.queries import list_changes_under_way
from app.funding.applications.domain.grant_changes import Topic
from app.funding.figures.domain.measures import Measure
from app.funding.figures.models import Figure
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.debt import Debt, OpenClaim
from app.funding.payments.models import ClaimYear, Payment, PaymentPart, RepaymentClaim, Settlement, Waiver
from app.funding.reports.domain.periods import ReportState
from app.funding.reports.models import DisallowedCost, ProgressReport, ReportVersion
from app.funding.reports.queries import acceptance
from app.funding.reports.queries.schedules import get_schedule
from app.funding.rulings.models import ApplicationDecision
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared


def list_open_claims(session: Session, initiative: Initiative) -> list[OpenClaim]:
    return [
        OpenClaim(claim.id, claim.outstanding, claim.outstanding_by_year, claim.outstanding_vat)
        for claim in queries.list_outstanding_claims(session, initiative)
    ]


def get_debt(session: Session, initiative: Initiative) -> Debt:
    """Return an initiative's debt, less the part that a pending final settlement will set off against unpaid costs."""
    debt = get_debt_before_set_off(session, initiative)
    if debt.set_off and initiative in queries.map_unsettled_initiatives(session):
        return Debt(debt.account.with_parts_paid(debt.list_set_off_parts()), debt.claims)
    return debt


def get_debt_before_set_off(session: Session, initiative: Initiative) -> Debt:
    return Debt(queries.get_account(session, initiative), list_open_claims(session, initiative))


def sum_unclaimed(session: Session, initiative: Initiative) -> int:
    """Return the öre that are owed, and neither claimed nor waived."""
    return get_debt(session, initiative).unclaimed if queries.get_account(session, initiative).owed else 0


def list_unclaimed(session: Session) -> list[tuple[Initiative, int]]:
    """List each initiative, running or long ended, with the öre that are neither claimed nor waived."""
    candidates = [*queries.list_lowered_initiatives(session), *map_possibly_owing(session)]
    unclaimed = {initiative: sum_unclaimed(session, initiative) for initiative in dict.fromkeys(candidates)}
    return [(initiative, ore) for initiative, ore in unclaimed.items() if ore]


def list_undecided(session: Session) -> list[tuple[Initiative, int]]:
    """List (initiative, report number) where the office must say whether the report includes an old claim's costs."""
    undecided = []
    for initiative in map_possibly_owing(session):
        if queries.get_account(session, initiative).undecided:
            latest_accepted_number, _ = db.require(acceptance.find_governing(get_schedule(session, initiative)))
            undecided.append((initiative, latest_accepted_number))
    return undecided


def has_outdated_claim(session: Session, initiative: Initiative) -> bool:
    """Return whether more is claimed than is owed, because a cost that was refused at the time has been accepted."""
    schedule = get_schedule(session, initiative)
    if not any(version.disallowed_costs for row in schedule.rows.values() for version in row.versions):
        return False
    claims = queries.list_outstanding_claims(session, initiative)
    is_lowered = any(acceptance.is_refusal_lowered(schedule, since=claim.made_on) for claim in claims)
    return is_lowered and sum(claim.outstanding for claim in claims) > queries.get_account(session, initiative).owed


def list_with_outdated_claim(session: Session) -> list[Initiative]:
    """List the initiatives with an outdated claim, except those that wait for their settlement to handle it."""
    claiming = dict.fromkeys(claim.initiative for claim in queries.list_outstanding_claims(session))
    outdated = [initiative for initiative in claiming if has_outdated_claim(session, initiative)]
    return [initiative for initiative in outdated if initiative not in queries.map_unsettled_initiatives(session)]


def list_unreported(session: Session) -> list[tuple[Initiative, int, int]]:
    """List (initiative, report number, öre) where the owner is excused the final report, but has got money."""
    unreported = []
    for initiative, waived_number in map_possibly_owing(session).items():
        if waived_number and (ore := sum_taken(session, initiative)):
            unreported.append((initiative, waived_number, ore))
    return unreported


def sum_taken(session: Session, initiative: Initiative) -> int:
    """Return the öre that are paid or approved, and not repaid."""
    return sum(line.taken for line in queries.get_account(session, initiative).lines)


def map_groundless_waivers(session: Session, initiative: Initiative) -> dict[Key, int]:
    """Map lines to the öre that are waived beyond what has been paid in excess."""
    lines = queries.get_account(session, initiative).lines
    return {line.key: line.waived - line.excess for line in lines if line.waived > line.excess}


def map_possibly_owing(session: Session) -> dict[Initiative, int | None]:
    """Map each initiative that may have a debt to the number of its final report if that is waived, or else to None."""
    return memo.memoize(
        session,
        "possibly owing",
        lambda: {row.Initiative: row.waived_number for row in execute(session, _select_possibly_owing())},
    )


@prepared
def _select_possibly_owing() -> Statement:
    """Select the grants that have any of the causes of a debt."""
    signed = initiatives.select_signed_applications()
    # ``signed_for`` is set on a decision that was replaced after its agreement had been signed.
    revised = select(ApplicationDecision.application_id).where(ApplicationDecision.signed_for)
    is_waived_final = ProgressReport.final & (ProgressReport.state == ReportState.WAIVED)
    ids = union_all(
        select(signed.c.initiative_id).where(signed.c.application_id.in_(revised)),  # a revised decision
        select(RepaymentClaim.initiative_id).join(ClaimYear).where(ClaimYear.disallowed_ore > 0),  # an old claim
        _select_paid_beyond_report(),
        select(Payment.initiative_id).where(  # payments without a final report
            Payment.initiative_id.in_(select(ProgressReport.initiative_id).where(is_waived_final))
        ),
    )
    waived_number = (
        select(func.max(ProgressReport.number))
        .where(is_waived_final, ProgressReport.initiative_id == Initiative.id)
        .where(ProgressReport.ends_on >= Initiative.ends_on)  # an extension makes an earlier final report obsolete
        .scalar_subquery()
    )
    return (
        select(Initiative, waived_number.label("waived_number")).where(Initiative.id.in_(ids)).order_by(Initiative.id)
    )


def _select_paid_beyond_report() -> Select[int]:
    """Select the initiatives with a line whose payments, less waivers, exceed the cost in a closing report."""
    amounts = union_all(
        select(Payment.initiative_id, PaymentPart.text, PaymentPart.year, PaymentPart.ore)
        .join_from(Payment, PaymentPart)
        .where(Payment.struck_on.is_(None), Payment.paid_on.is_not(None)),
        select(Waiver.initiative_id, Waiver.text, Waiver.year, -Waiver.ore).where(Waiver.struck_on.is_(None)),
    ).subquery()
    line = (amounts.c.initiative_id, amounts.c.text, amounts.c.year)
    paid = select(*line, func.sum(amounts.c.ore).label("ore")).group_by(*line).subquery()
    later = aliased(ReportVersion)
    is_replaced = exists().where(
        later.report_id == ProgressReport.id, later.id > ReportVersion.id, later.accepted_at.is_not(None)
    )
    disallowed = (
        select(func.coalesce(func.sum(DisallowedCost.ore), 0))
        .where(DisallowedCost.report_version_id == ReportVersion.id, DisallowedCost.replaced_on.is_(None))
        .where(DisallowedCost.text == paid.c.text, DisallowedCost.year == paid.c.year)
        .correlate_except(DisallowedCost)
        .scalar_subquery()
    )
    is_covered = exists().where(  # a report stores each line's cost as a ``Figure``, under the line's name
        Figure.batch_id == ReportVersion.batch_id,
        Figure.measure == Measure.USED,
        Figure.breakdown == paid.c.text,
        extract("year", Figure.ends_on) == paid.c.year,
        Figure.value - disallowed >= paid.c.ore,
    )
    # A period that ends on 31 December closes the year in which it ends, and any other period only the earlier years.
    ends_on = ProgressReport.ends_on
    is_year_end = (extract("month", ends_on) == date.max.month) & (extract("day", ends_on) == date.max.day)
    closes_year = ProgressReport.final | (paid.c.year < extract("year", ends_on) + case((is_year_end, 1), else_=0))
    return (
        select(ProgressReport.initiative_id)
        .join(ReportVersion, ReportVersion.report_id == ProgressReport.id)
        .join(paid, paid.c.initiative_id == ProgressReport.initiative_id)
        .where(closes_year, ReportVersion.accepted_at.is_not(None), ~is_replaced, paid.c.ore > 0, ~is_covered)
    )


def is_settled(session: Session, initiative: Initiative) -> bool:
    """Return whether the money has been settled against a report that reaches the last day."""
    settlements = (
        select(Settlement.id)
        .join(ReportVersion)
        .join(ProgressReport, ProgressReport.id == ReportVersion.report_id)
        .where(ProgressReport.initiative_id == initiative.id, ProgressReport.ends_on >= initiative.ends_on)
    )
    return session.scalar(settlements.limit(1)) is not None


def awaits_extension(session: Session, initiative: Initiative) -> bool:
    """Return whether an extension is applied for. A settlement would then claim the money that it is to carry over."""
    changes = list_changes_under_way(session, initiative.application_ids)
    return any(change.topic and change.ends_on and change.ends_on > initiative.ends_on for change in changes)


def awaits_move_to_later_year(session: Session, initiative: Initiative) -> bool:
    """Return whether the board is asked for an extension or a move between years, which unused money would follow."""
    changes = list_changes_under_way(session, initiative.application_ids)
    return any(change.topic == Topic.YEARS for change in changes) or awaits_extension(session, initiative)
