"""Pure rules for agreements: states, default terms and checks before an offer."""

from calendar import monthrange
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from enum import StrEnum
from typing import Protocol

from app.association.organisation.domain import grant_terms
from app.association.organisation.domain.grant_terms import PaymentRhythm
from app.funding.agreements.domain.instalments import MONTHS_IN_ARREARS, divide_year
from app.funding.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost
from app.funding.applications.domain.call_form import Rhythm
from app.funding.applications.domain.grant_changes import Grant, Line, compute_difference, sum_by_year
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.rich.notation import Block
from app.kernel.text.rich.rich_text import RichText, has_own_blocks


class AgreementState(StrEnum):
    """An agreement is written, offered to the owner, signed, or given up."""

    DRAFT = "draft"
    OFFERED = "offered"
    SIGNED = "signed"
    GIVEN_UP = "given_up"


class AgreementEvent(StrEnum):
    """What can happen to an agreement."""

    OFFER = "offer"
    RECALL = "recall"
    SIGN = "sign"
    GIVE_UP = "give_up"
    APPLY_BY_LETTER = "apply_by_letter"


AGREEMENT_MACHINE: StateMachine[AgreementState, AgreementEvent, None] = StateMachine(
    "agreement",
    AgreementState.DRAFT,
    [
        Transition(AgreementState.DRAFT, AgreementEvent.OFFER, AgreementState.OFFERED),
        Transition(AgreementState.OFFERED, AgreementEvent.RECALL, AgreementState.DRAFT),
        Transition(AgreementState.OFFERED, AgreementEvent.SIGN, AgreementState.SIGNED),
        Transition(AgreementState.DRAFT, AgreementEvent.APPLY_BY_LETTER, AgreementState.SIGNED),
        Transition(AgreementState.DRAFT, AgreementEvent.GIVE_UP, AgreementState.GIVEN_UP),
        Transition(AgreementState.OFFERED, AgreementEvent.GIVE_UP, AgreementState.GIVEN_UP),
    ],
    final={
        AgreementState.SIGNED: "The owner applies for a change, or the board reconsiders the grant.",
        AgreementState.GIVEN_UP: "The office begins a new agreement.",
    },
)


class SignedBy(StrEnum):
    """How an agreement came into force: signed on paper or in an external service, or changed by a letter."""

    ON_PAPER = "on_paper"
    ELSEWHERE = "elsewhere"
    LETTER = "letter"  # nobody has signed: the row holds the terms after a change that the decision letter documents


SIGNED_WORDS = {
    SignedBy.ON_PAPER: "Undertecknad på papper",
    SignedBy.ELSEWHERE: "Undertecknad i en e-underskriftstjänst",
}


# What an initiative's own terms begin with. The general clauses are settings.
USUAL_TERMS = (
    "- Deltagare redovisas som antal, kvinnor och män var för sig. Inga personuppgifter lämnas till förbundet."
)

CANCELLING_TERMS = (
    "Insatsen genomförs inte. Förbundet betalar inte ut några medel, och insatsägaren lämnar inga rapporter."
)

SENTENCES = {
    "agreement.not_granted": "En överenskommelse skrivs när styrelsen har beviljat medel och paragrafen är justerad.",
    "agreement.by_letter": "Ändringen gäller genom beslutsmeddelandet, så ingen ny överenskommelse skrivs.",
    "agreement.not_by_letter": (
        "Valet går att göra bara för en ändring utan nya medel eller ny insatsägare, och bara innan "
        "beslutsmeddelandet eller överenskommelsen har skickats."
    ),
    "agreement.exists": "Det finns redan en överenskommelse om den här ansökan.",
    "agreement.not_draft": ("Överenskommelsen är redan skickad för underskrift. Återkalla den om den ska ändras."),
    "agreement.budget_year": (
        "Budgeten för {year} är {sum} men {granted} är beviljat. Ändra raderna så att de stämmer."
    ),
    "agreement.budget_year_unknown": "Inget är beviljat för {year}. Ta bort beloppet.",
    "agreement.budget_negative": "Ett belopp i budgeten är mindre än noll.",
    "agreement.line": "{text} {year} ska vara {decided}, så som styrelsen har beslutat.",
    "agreement.no_reports": "Ange minst ett rapportdatum.",
    "agreement.no_final_report": "Markera vilken rapport som är slutrapporten.",
    "agreement.final_report_early": "Insatsen slutar nu den {day}. Flytta slutrapporten till en senare dag.",
    "agreement.report_twice": "Två rapporter har samma datum.",
    "agreement.report_early": "En rapport kan inte lämnas innan insatsen börjar den {day}.",
    "agreement.payments": ("Utbetalningarna är {sum} men {granted} är beviljat. Ändra planen så att den stämmer."),
    "agreement.pays_early": (
        "Planen betalar ut {amount} redan {year} av medel som är beviljade för ett senare år. "
        "Flytta utbetalningen, eller skriv skälet till förskottet."
    ),
    "agreement.other_amounts": (
        "Övriga villkor nämner {named}, men beslutet gäller {granted}. "
        "Ändra texten, eller bekräfta att den inte ändrar beslutets belopp."
    ),
    "agreement.payment_positive": "Varje utbetalning ska vara större än noll.",
    "agreement.no_owner_signatory": "Skriv vem som undertecknar för insatsägaren.",
    "agreement.no_our_signatory": "Skriv vem som undertecknar för förbundet.",
    "agreement.former_signatory": "{name} är inte längre {office}. Skriv vem som undertecknar för förbundet.",
    "agreement.day_of_change": "Dagen för en ändring kan inte rättas. Anteckna den rätta i en handling i ärendet.",
    "agreement.signed_in_future": "Datumet ligger i framtiden. Ange när den sista undertecknade.",
    "agreement.signed_too_early": "Dagen ligger före beslutet den {day}. Ange en senare dag.",
    "agreement.no_scan": "Lägg till den undertecknade överenskommelsen som pdf eller bild.",
    "agreement.scan_kind": "Filen ska vara en pdf eller en bild, till exempel en skanning.",
    "agreement.not_handed_in": "Inget inlämnat exemplar väntar på kansliet.",
    "agreement.no_initiative": (
        "Insatsen som förlängs eller ändras finns inte under Insatser. Den tillkommer när "
        "överenskommelsen om den första ansökan är undertecknad."
    ),
    "agreement.rhythm_chosen": "Någon har redan valt hur förbundet betalar ut. Valet ändras under Inställningar.",
    "agreement.report_dates_chosen": "Någon har redan valt förbundets rapportdatum. De ändras under Inställningar.",
    "agreement.letter_sent": "Beslutsmeddelandet är redan skickat.",
    "agreement.nothing_decided": "Styrelsen har inte beslutat i ärendet ännu.",
}


@dataclass(frozen=True, slots=True)
class ReturnedCopy:
    """When and why the office returned the owner's copy; an erased reason is empty."""

    at: datetime
    reason: str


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


@dataclass(frozen=True, slots=True)
class ReportRules:
    """The association's settings for report dates. ``dates`` apply where a call has no rhythm of its own."""

    dates: str = grant_terms.USUAL_REPORT_DATES
    final_days: int = grant_terms.USUAL_FINAL_REPORT_DAYS


USUAL_RULES = ReportRules()
DATES_BY_RHYTHM = {Rhythm.QUARTER: "01-15, 04-15, 07-15, 10-15", Rhythm.YEAR: "01-15", Rhythm.FINAL: ""}


def build_default_reports(
    starts_on: date, ends_on: date, rhythm: Rhythm = Rhythm.HALF_YEAR, rules: ReportRules = USUAL_RULES
) -> tuple[PlannedReport, ...]:
    """Plan interim reports at the call's rhythm, and a final report."""
    dates = grant_terms.parse_report_dates(DATES_BY_RHYTHM.get(rhythm, rules.dates))
    days = [date(year, month, day) for year in range(starts_on.year, ends_on.year + 1) for month, day in dates]
    interim_days = [day for day in days if starts_on + timedelta(days=60) <= day <= ends_on]
    return (*map(PlannedReport, interim_days), PlannedReport(ends_on + timedelta(days=rules.final_days), final=True))


def list_yearly_days(first_day: date, ends_on: date) -> list[date]:
    """List a day and its anniversaries until the initiative ends."""
    days = [first_day]
    for year in range(first_day.year + 1, ends_on.year + 1):
        days_in_month = monthrange(year, first_day.month)[1]
        day = date(year, first_day.month, min(first_day.day, days_in_month))
        if day <= ends_on:
            days.append(day)
    return days


def build_default_payments(
    granted: Mapping[int, int], starts_on: date, ends_on: date | None
) -> tuple[PlannedPayment, ...]:
    """Plan one payment a year, early in the year but not before the initiative starts."""
    return tuple(
        PlannedPayment(max(starts_on, _choose_advance_day(year, ends_on)), ore) for year, ore in sorted(granted.items())
    )


def _choose_advance_day(year: int, ends_on: date | None) -> date:
    """Return 15 February, or New Year's Day if the initiative ends between the two."""
    first_day = date(year, 1, 1)
    usual_day = date(year, 2, 15)
    return first_day if ends_on and first_day <= ends_on < usual_day else usual_day


def build_payments(
    granted: Mapping[int, int], starts_on: date, ends_on: date | None, rhythm: PaymentRhythm
) -> tuple[PlannedPayment, ...]:
    """Plan the payments of each year's grant in the way that the association pays."""
    if rhythm is PaymentRhythm.YEAR_IN_ADVANCE:
        return build_default_payments(granted, starts_on, ends_on)
    last_day = max(starts_on, ends_on or starts_on)
    return tuple(
        PlannedPayment(day, share)
        for year, ore in sorted(granted.items())
        for day, share in divide_year(year, ore, starts_on, last_day, months=MONTHS_IN_ARREARS[rhythm])
    )


def build_changed_budget(budget: ApplicationBudget, after: Grant) -> ApplicationBudget:
    """Build the full budget after a change; existing costs keep their categories."""
    category_by_text = {cost.words: cost.category for cost in budget.costs}
    costs = (
        Cost(
            category_by_text.get(text, "other"),
            text,
            ASSOCIATION,
            {str(year): ore for (name, year), ore in after.lines if name == text},
        )
        for text in after.texts
    )
    years = sum_by_year(after.amounts)
    return ApplicationBudget(tuple(map(str, years)), tuple(costs), applied=years)


_TIME_TO_REPORT = timedelta(days=30)


def build_changed_reports(
    reports: Sequence[PlannedReport],
    before: Grant,
    after: Grant,
    *,
    today: date,
    rhythm: Rhythm,
    rules: ReportRules = USUAL_RULES,
) -> tuple[PlannedReport, ...]:
    """Replan the report dates after a change, with one final report after the new end.

    Past dates stay, since reports may have been made for them.
    """
    if (before.starts_on, before.ends_on) == (after.starts_on, after.ends_on):
        return tuple(reports)
    *default_reports, final = build_default_reports(after.starts_on, after.ends_on, rhythm, rules)
    kept_days = {
        report.due_on
        for report in reports
        if report.due_on > after.starts_on
        and (report.due_on <= today or (not report.final and report.due_on <= after.ends_on))
    }
    added_days = {report.due_on for report in default_reports if report.due_on > max(before.ends_on, today)}
    final_due_on = max(final.due_on, today + _TIME_TO_REPORT)
    if any(before.ends_on < report.due_on <= today for report in default_reports):
        # A late extension has missed the usual date, so the time up to the old end is reported on the old final date.
        kept_days |= {report.due_on for report in reports if report.final and report.due_on < final_due_on}
    return (*map(PlannedReport, sorted(kept_days | added_days)), PlannedReport(final_due_on, final=True))


def build_changed_payments(
    payments: Sequence[PlannedPayment],
    before: Grant,
    after: Grant,
    *,
    today: date,
    rhythm: PaymentRhythm = PaymentRhythm.YEAR_IN_ADVANCE,
    moved_advances: Mapping[int, int] | None = None,
) -> tuple[PlannedPayment, ...]:
    """Replan the payments after a change, so that they add up to the new total.

    A year's decrease comes off its own last payments first; an increase is planned like a new grant.
    ``moved_advances`` is the part of each year's change that is already paid, and so keeps its day.
    """
    change_by_year = Counter(sum_by_year(compute_difference(before, after)))
    change_by_year.subtract(moved_advances or {})
    reduced_payments = cut_payments(payments, {year: -ore for year, ore in change_by_year.items() if ore < 0})
    plan = sum_by_key((payment.due_on, payment.ore) for payment in reduced_payments)
    increases = {year: ore for year, ore in change_by_year.items() if ore > 0}
    for payment in build_payments(increases, max(today, after.starts_on), after.ends_on, rhythm):
        plan[min(payment.due_on, max(today, after.ends_on))] += payment.ore
    earliest_day = after.starts_on if after.starts_on > before.starts_on else date.min
    latest_day = max(today, after.ends_on) if after.ends_on < before.ends_on else date.max
    clamped_plan = sum_by_key((min(max(day, earliest_day), latest_day), ore) for day, ore in plan.items())
    return tuple(PlannedPayment(day, ore) for day, ore in sorted(clamped_plan.items()) if ore)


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
