"""The terms of an agreement, the checks before it is offered, and how the terms follow a ruling. Pure."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import Protocol

from app.funding.applications.domain.budget import ApplicationBudget
from app.funding.applications.domain.grant_changes import Line
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text.rich.notation import Block
from app.kernel.text.rich.rich_text import RichText, has_own_blocks

# What an initiative's own terms begin with. The general clauses are settings.
USUAL_TERMS = (
    "- Deltagare redovisas som antal, kvinnor och män var för sig. Inga personuppgifter lämnas till förbundet."
)

CANCELLING_TERMS = (
    "Insatsen genomförs inte. Förbundet betalar inte ut några medel, och insatsägaren lämnar inga rapporter."
)


@dataclass(frozen=True, slots=True)
class PlannedReport:
    """A due date for a report from the owner."""

    due_on: date
    final: bool = False


@dataclass(frozen=True, slots=True)
class PlannedPayment:
    """A planned payment in öre."""

    due_on: date
    ore: int


@dataclass(frozen=True, slots=True)
class Terms:
    """The content of an agreement, apart from its parties."""

    budget: ApplicationBudget
    reports: tuple[PlannedReport, ...] = ()
    payments: tuple[PlannedPayment, ...] = ()
    terms: str = ""
    owner_signatory: str = ""
    our_signatory: str = ""
    early_reason: str = ""
    confirmed_amounts: tuple[int, ...] = ()
    # A person has saved this part, so it is her choice even if it equals Klubba's proposal.
    payments_chosen: bool = False
    reports_chosen: bool = False
    signatory_chosen: bool = False

    @property
    def planned_ore(self) -> int:
        """The sum of the payment plan."""
        return sum(payment.ore for payment in self.payments)


@dataclass(frozen=True, slots=True)
class SignedAgreement:
    """The facts of a signed agreement that the initiatives package needs (rule AGR)."""

    agreement_id: int
    application_id: int
    signed_on: date


class SignedAgreementLike(Protocol):
    """The fields that decide whether an agreement supersedes the initiative's earlier ones."""

    @property
    def restates(self) -> bool:
        """Whether it replaces the budget, reports and payments of all earlier agreements."""

    @property
    def signed_on(self) -> date | None:
        """The date of signing."""


def list_effective_agreements[A: SignedAgreementLike](agreements: Sequence[A]) -> Sequence[A]:
    """Return the agreements from the last restating one onwards, given signing order."""
    return agreements[max((index for index, agreement in enumerate(agreements) if agreement.restates), default=0) :]


def merge_report_days(agreements: Sequence[tuple[SignedAgreementLike, Sequence[PlannedReport]]]) -> list[PlannedReport]:
    """Merge the report due dates of agreements in signing order, one report per date.

    A later final report replaces an earlier one that was not yet due.
    """
    reports_by_day: dict[date, PlannedReport] = {}
    for agreement, reports in agreements:
        if any(report.final for report in reports):
            cutoff = agreement.signed_on or date.min
            reports_by_day = {
                day: report for day, report in reports_by_day.items() if not report.final or report.due_on <= cutoff
            }
        reports_by_day |= {report.due_on: report for report in reports}
    return [report for _, report in sorted(reports_by_day.items())]


@dataclass(frozen=True, slots=True)
class GrantedLine:
    """The amount granted for one cost in one calendar year, in öre."""

    text: str
    year: int
    ore: int


def sum_granted_lines(budgets: Iterable[ApplicationBudget]) -> tuple[GrantedLine, ...]:
    """Sum budgets into one line per cost and year, omitting zero amounts."""
    sums: defaultdict[str, Counter[int]] = defaultdict(Counter)
    for cost in (cost for budget in budgets for cost in budget.costs):
        sums[cost.words].update({int(year): ore for year, ore in cost.amounts.items()})
    return tuple(
        GrantedLine(text, year, ore) for text, years in sums.items() for year, ore in sorted(years.items()) if ore
    )


def cut_lines(lines: Iterable[GrantedLine], cuts: Mapping[Line, int]) -> tuple[GrantedLine, ...]:
    """Subtract the cuts made by revised decisions from the granted lines."""
    amounts = Counter({(line.text, line.year): line.ore for line in lines})
    amounts.subtract(cuts)
    return tuple(GrantedLine(text, year, ore) for (text, year), ore in amounts.items() if ore)


def cut_payments(payments: Iterable[PlannedPayment], cuts: Mapping[int, int]) -> list[PlannedPayment]:
    """Deduct each year's cut (öre) from its last payments, any rest from other years."""
    plan = sorted(payments, key=lambda payment: payment.due_on)
    for year, cut in cuts.items():
        remaining = cut
        order = [(payment.due_on.year == year, index) for index, payment in enumerate(plan)]
        for _, index in sorted(order, reverse=True):
            deducted = min(remaining, plan[index].ore)
            plan[index] = PlannedPayment(plan[index].due_on, plan[index].ore - deducted)
            remaining -= deducted
    return [payment for payment in plan if payment.ore]


def check_terms(
    terms: Terms, *, granted: Mapping[int, int], starts_on: date, continues_earlier: bool = False
) -> list[DomainError]:
    """Return the errors that keep an agreement from being offered, each with its field.

    ``granted`` is öre by calendar year. With ``continues_earlier``, the agreement needs no reports
    of its own.
    """
    report_errors = _check_reports(terms.reports, starts_on) if terms.reports or not continues_earlier else []
    return [
        *_check_budget(terms.budget, granted),
        *report_errors,
        *(_check_payments(terms.payments, sum(granted.values())) or _check_early_payments(terms, granted)),
        *_check_signatories(terms),
    ]


def _check_budget(budget: ApplicationBudget, granted: Mapping[int, int]) -> list[DomainError]:
    """Check that no amount is negative and that each year sums to the amount granted."""
    if any(ore < 0 for cost in budget.costs for ore in cost.amounts.values()):
        return [DomainError("agreement.budget_negative", field="costs")]
    sums = {int(period): ore for period, ore in budget.by_period().items()}
    errors = []
    for year in sorted({*sums, *granted}):
        budgeted_ore, granted_ore = sums.get(year, 0), granted.get(year, 0)
        if budgeted_ore and not granted_ore:
            errors.append(DomainError("agreement.budget_year_unknown", field="costs", year=year))
        elif budgeted_ore != granted_ore:
            details = {"sum": format_kronor(budgeted_ore), "granted": format_kronor(granted_ore)}
            errors.append(DomainError("agreement.budget_year", field="costs", year=year, **details))
    return errors


def _check_reports(reports: Sequence[PlannedReport], starts_on: date) -> list[DomainError]:
    """Check for a missing final report, duplicate dates and dates before the start."""
    if not reports:
        return [DomainError("agreement.no_reports", field="reports")]
    errors = []
    if not any(report.final for report in reports):
        errors.append(DomainError("agreement.no_final_report", field="reports"))
    if len({report.due_on for report in reports}) < len(reports):
        errors.append(DomainError("agreement.report_twice", field="reports"))
    if any(report.due_on < starts_on for report in reports):
        day = starts_on.isoformat()
        errors.append(DomainError("agreement.report_early", field="reports", day=day))
    return errors


def _check_payments(payments: Sequence[PlannedPayment], granted: int) -> list[DomainError]:
    """Check that the payments are positive and add up to the amount granted."""
    if any(payment.ore <= 0 for payment in payments):
        return [DomainError("agreement.payment_positive", field="payments")]
    planned = sum(payment.ore for payment in payments)
    if planned == granted:
        return []
    details = {"sum": format_kronor(planned), "granted": format_kronor(granted)}
    return [DomainError("agreement.payments", field="payments", **details)]


def _check_early_payments(terms: Terms, granted: Mapping[int, int]) -> list[DomainError]:
    """Ask for a reason if the plan has paid more by the end of a year than is granted until then."""
    if terms.early_reason:
        return []
    for year in sorted({payment.due_on.year for payment in terms.payments}):
        planned_ore = sum(payment.ore for payment in terms.payments if payment.due_on.year <= year)
        early_ore = planned_ore - sum(ore for granted_year, ore in granted.items() if granted_year <= year)
        if early_ore > 0:
            amount = format_kronor(early_ore)
            return [DomainError("agreement.pays_early", field="early_reason", amount=amount, year=year)]
    return []


def _check_signatories(terms: Terms) -> list[DomainError]:
    errors = []
    if not terms.owner_signatory:
        errors.append(DomainError("agreement.no_owner_signatory", field="owner_signatory"))
    if not terms.our_signatory:
        errors.append(DomainError("agreement.no_our_signatory", field="our_signatory"))
    return errors


def follow_ruling(draft: Terms, before: Terms, after: Terms) -> Terms:
    """Move a draft from the defaults of one ruling to those of the next.

    A budget or payment plan that the office has changed stays as it is, and is an open point if it no longer
    adds up. Reports follow day by day.
    """
    budget = draft.budget
    if set(sum_granted_lines([budget])) == set(sum_granted_lines([before.budget])):
        categories = {cost.text: cost.category for cost in budget.costs if cost.text}
        costs = (replace(cost, category=categories.get(cost.text, cost.category)) for cost in after.budget.costs)
        budget = replace(after.budget, costs=tuple(costs))
    return replace(
        draft,
        budget=budget,
        reports=follow_reports(draft.reports, before.reports, after.reports),
        payments=after.payments if draft.payments == before.payments else draft.payments,
        confirmed_amounts=(),  # they were compared with the earlier ruling
    )


def follow_reports(
    draft: Sequence[PlannedReport], before: Sequence[PlannedReport], after: Sequence[PlannedReport]
) -> tuple[PlannedReport, ...]:
    """Return the new default reports, with the days that the office has added and without those it has removed."""
    if before and not draft:
        return ()
    added = set(draft) - set(before)
    removed = set(before) - set(draft)
    has_own_final = any(report.final for report in added | removed)
    followed = {report for report in after if report not in removed and not (report.final and has_own_final)}
    reports = sorted(followed | added, key=lambda report: (report.due_on, report.final))
    return tuple({report.due_on: report for report in reports}.values())  # on a shared day the final report wins


def merge_terms(texts: Sequence[RichText]) -> str:
    """Put the terms of successive agreements together, without what an earlier one has said."""
    if not any(map(has_own_blocks, texts)):
        return "\n\n".join(dict.fromkeys(paragraph for text in texts for paragraph in text.split("\n\n")))
    blocks: list[Block] = []
    for text in texts:
        blocks += [block for block in text.normalized if block not in blocks]
    return RichText.from_blocks(blocks)
