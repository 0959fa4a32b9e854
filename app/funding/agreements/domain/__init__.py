"""Pure rules for agreements: states, default terms and checks before an offer."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum
from typing import Protocol, TypeVar

from app.association.register.domain.wording import format_as_subclause
from app.funding.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost
from app.funding.applications.domain.changes import Grant, Line, by_year, difference
from app.funding.applications.domain.tailoring import Rhythm
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.swedish import capfirst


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


AGREEMENT_MACHINE: StateMachine[AgreementState, AgreementEvent, None] = StateMachine(
    "agreement",
    AgreementState.DRAFT,
    [
        Transition(AgreementState.DRAFT, AgreementEvent.OFFER, AgreementState.OFFERED),
        Transition(AgreementState.OFFERED, AgreementEvent.RECALL, AgreementState.DRAFT),
        Transition(AgreementState.OFFERED, AgreementEvent.SIGN, AgreementState.SIGNED),
        Transition(AgreementState.DRAFT, AgreementEvent.GIVE_UP, AgreementState.GIVEN_UP),
        Transition(AgreementState.OFFERED, AgreementEvent.GIVE_UP, AgreementState.GIVEN_UP),
    ],
)


class SignedBy(StrEnum):
    """How an agreement was signed: on paper or in an external e-signing service."""

    ON_PAPER = "on_paper"
    ELSEWHERE = "elsewhere"


SIGNED_WORDS = {
    SignedBy.ON_PAPER: "Undertecknad på papper",
    SignedBy.ELSEWHERE: "Undertecknad i en e-underskriftstjänst",
}


USUAL_TERMS = """Medlen används till det som ansökan och beslutet säger. Medel som inte har \
använts betalas tillbaka.

- Deltagare redovisas som antal, kvinnor och män var för sig. Inga personuppgifter lämnas till \
förbundet.
- Ändringar av syfte, budget eller tid beslutas av styrelsen innan de görs.
- Utbetalning väntar så länge en rapport som har förfallit saknas."""

CANCELLING_TERMS = (
    "Insatsen genomförs inte. Förbundet betalar inte ut några medel, och insatsägaren lämnar inga "
    "rapporter."
)

SENTENCES = {
    "agreement.not_granted": "En överenskommelse skrivs när styrelsen har beviljat medel.",
    "agreement.exists": "Det finns redan en överenskommelse om den här ansökan.",
    "agreement.not_draft": (
        "Överenskommelsen är redan skickad för underskrift. Återkalla den om den ska ändras."
    ),
    "agreement.budget_year": (
        "Budgeten för {year} är {sum} men {granted} är beviljat. Ändra raderna så att de stämmer."
    ),
    "agreement.budget_year_unknown": "Inget är beviljat för {year}. Ta bort beloppet.",
    "agreement.budget_negative": "Ett belopp i budgeten är mindre än noll.",
    "agreement.line": "{text} {year} ska vara {decided}, så som styrelsen har beslutat.",
    "agreement.condition_missing": (
        "Styrelsens villkor ska stå ordagrant bland villkoren: ”{condition}”."
    ),
    "agreement.no_reports": "Ange minst ett rapportdatum.",
    "agreement.no_final_report": "Markera vilken rapport som är slutrapporten.",
    "agreement.report_twice": "Två rapporter har samma datum.",
    "agreement.report_early": "En rapport kan inte lämnas innan insatsen börjar den {day}.",
    "agreement.payments": (
        "Utbetalningarna är {sum} men {granted} är beviljat. Ändra planen så att den stämmer."
    ),
    "agreement.payment_positive": "Varje utbetalning ska vara större än noll.",
    "agreement.no_owner_signatory": "Skriv vem som undertecknar för insatsägaren.",
    "agreement.no_our_signatory": "Skriv vem som undertecknar för förbundet.",
    "agreement.signed_in_future": "Datumet ligger i framtiden. Ange när den sista undertecknade.",
    "agreement.signed_too_early": "Dagen ligger före beslutet den {day}. Ange en senare dag.",
    "agreement.no_scan": "Lägg till den undertecknade överenskommelsen som pdf eller bild.",
    "agreement.scan_kind": "Filen ska vara en pdf eller en bild, till exempel en skanning.",
    "agreement.no_initiative": (
        "Insatsen som förlängs eller ändras finns inte under Insatser. Den tillkommer när "
        "överenskommelsen om den första ansökan är undertecknad."
    ),
    "agreement.letter_sent": "Beslutsmeddelandet är redan skickat.",
    "agreement.nothing_decided": "Styrelsen har inte beslutat i ärendet ännu.",
}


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


@dataclass(frozen=True, slots=True)
class SignedAgreement:
    """The facts of a signed agreement that the initiatives package needs (rule AGR)."""

    agreement_id: int
    application_id: int
    signed_on: date


class ReportDay(Protocol):
    """A report due date as stated in an agreement."""

    @property
    def due_on(self) -> date:
        """The last day to submit the report."""

    @property
    def final(self) -> bool:
        """Whether this is the final report."""


class Signed(Protocol):
    """The fields that decide whether an agreement supersedes the initiative's earlier ones."""

    @property
    def restates(self) -> bool:
        """Whether it replaces the budget, reports and payments of all earlier agreements."""

    @property
    def signed_on(self) -> date | None:
        """The date of signing."""


A = TypeVar("A", bound=Signed)
R = TypeVar("R", bound=ReportDay)


def counting(signed: Sequence[A]) -> Sequence[A]:
    """Return the agreements from the last restating one onwards, given signing order."""
    return signed[max((at for at, one in enumerate(signed) if one.restates), default=0) :]


def report_days(signed: Sequence[tuple[Signed, Sequence[R]]]) -> list[R]:
    """Merge the report due dates of agreements in signing order, one report per date.

    A later final report replaces an earlier one that was not yet due.
    """
    found: dict[date, R] = {}
    for agreement, reports in signed:
        if any(one.final for one in reports):
            made_by = agreement.signed_on or date.min
            found = {
                day: one for day, one in found.items() if not one.final or one.due_on <= made_by
            }
        found |= {one.due_on: one for one in reports}
    return [one for _, one in sorted(found.items())]


@dataclass(frozen=True, slots=True)
class GrantedLine:
    """The amount granted for one cost in one calendar year, in öre."""

    text: str
    year: int
    ore: int


def granted_lines(budgets: Iterable[ApplicationBudget]) -> tuple[GrantedLine, ...]:
    """Sum budgets into one line per cost and year, omitting zero amounts."""
    sums: defaultdict[str, Counter[int]] = defaultdict(Counter)
    for cost in (cost for budget in budgets for cost in budget.costs):
        sums[cost.words].update({int(year): ore for year, ore in cost.amounts.items()})
    return tuple(
        GrantedLine(text, year, ore)
        for text, years in sums.items()
        for year, ore in sorted(years.items())
        if ore
    )


def cut_lines(lines: Iterable[GrantedLine], cuts: Mapping[Line, int]) -> tuple[GrantedLine, ...]:
    """Subtract the cuts made by revised decisions from the granted lines."""
    amounts = Counter({(line.text, line.year): line.ore for line in lines})
    amounts.subtract(cuts)
    return tuple(GrantedLine(text, year, ore) for (text, year), ore in amounts.items() if ore)


def cut_payments(
    payments: Iterable[PlannedPayment], cuts: Mapping[int, int]
) -> list[PlannedPayment]:
    """Deduct each year's cut (öre) from the plan, that year's last payments first."""
    plan = sorted(payments, key=lambda payment: payment.due_on)
    for year, cut in cuts.items():
        remaining = cut
        order = [(payment.due_on.year == year, index) for index, payment in enumerate(plan)]
        for _, index in sorted(order, reverse=True):
            taken = min(remaining, plan[index].ore)
            plan[index] = PlannedPayment(plan[index].due_on, plan[index].ore - taken)
            remaining -= taken
    return [payment for payment in plan if payment.ore]


def shortcomings(
    terms: Terms, *, granted: Mapping[int, int], starts_on: date, goes_on: bool = False
) -> list[DomainError]:
    """Return the errors that keep an agreement from being offered, each with its field.

    ``granted`` is öre by calendar year. With ``continues_earlier``, the agreement needs no reports
    of its own.
    """
    reports = _report_faults(terms.reports, starts_on) if terms.reports or not goes_on else []
    return [
        *_budget_faults(terms.budget, granted),
        *reports,
        *_payment_faults(terms.payments, sum(granted.values())),
        *_signatory_faults(terms),
    ]


def _budget_faults(budget: ApplicationBudget, granted: Mapping[int, int]) -> list[DomainError]:
    if any(ore < 0 for cost in budget.costs for ore in cost.amounts.values()):
        return [DomainError("agreement.budget_negative", field="costs")]
    sums = {int(period): ore for period, ore in budget.by_period().items()}
    found = []
    for year in sorted({*sums, *granted}):
        made, given = sums.get(year, 0), granted.get(year, 0)
        if made and not given:
            found.append(DomainError("agreement.budget_year_unknown", field="costs", year=year))
        elif made != given:
            both = {"sum": format_kronor(made), "granted": format_kronor(given)}
            found.append(DomainError("agreement.budget_year", field="costs", year=year, **both))
    return found


def _report_faults(reports: Sequence[PlannedReport], starts_on: date) -> list[DomainError]:
    if not reports:
        return [DomainError("agreement.no_reports", field="reports")]
    found = []
    if not any(report.final for report in reports):
        found.append(DomainError("agreement.no_final_report", field="reports"))
    if len({report.due_on for report in reports}) < len(reports):
        found.append(DomainError("agreement.report_twice", field="reports"))
    if any(report.due_on < starts_on for report in reports):
        day = starts_on.isoformat()
        found.append(DomainError("agreement.report_early", field="reports", day=day))
    return found


def _payment_faults(payments: Sequence[PlannedPayment], granted: int) -> list[DomainError]:
    if any(payment.ore <= 0 for payment in payments):
        return [DomainError("agreement.payment_positive", field="payments")]
    planned = sum(payment.ore for payment in payments)
    if planned == granted:
        return []
    details = {"sum": format_kronor(planned), "granted": format_kronor(granted)}
    return [DomainError("agreement.payments", field="payments", **details)]


def _signatory_faults(terms: Terms) -> list[DomainError]:
    found = []
    if not terms.owner_signatory:
        found.append(DomainError("agreement.no_owner_signatory", field="owner_signatory"))
    if not terms.our_signatory:
        found.append(DomainError("agreement.no_our_signatory", field="our_signatory"))
    return found


_MONTHS = {
    Rhythm.HALF_YEAR: (1, 8),
    Rhythm.QUARTER: (1, 4, 7, 10),
    Rhythm.YEAR: (1,),
    Rhythm.FINAL: (),
}


def usual_reports(
    starts_on: date, ends_on: date, rhythm: Rhythm = Rhythm.HALF_YEAR
) -> tuple[PlannedReport, ...]:
    """Plan interim reports at the call's rhythm, and a final report.

    The final report is due two months after the initiative ends.
    """
    days = [date(year, month, 15) for year in range(starts_on.year, ends_on.year + 2)
            for month in _MONTHS[rhythm]]  # fmt: skip
    between = [day for day in days if starts_on + timedelta(days=60) <= day <= ends_on]
    return (*map(PlannedReport, between), PlannedReport(ends_on + timedelta(days=60), final=True))


def usual_payments(granted: Mapping[int, int], starts_on: date) -> tuple[PlannedPayment, ...]:
    """Plan one payment a year, early in the year but not before the initiative starts."""
    return tuple(
        PlannedPayment(max(starts_on, date(year, 2, 15)), ore)
        for year, ore in sorted(granted.items())
    )


def changed_budget(budget: ApplicationBudget, after: Grant) -> ApplicationBudget:
    """Build the full budget after a change; existing costs keep their categories."""
    kinds = {cost.words: cost.category for cost in budget.costs}
    costs = (
        Cost(
            kinds.get(text, "other"),
            text,
            ASSOCIATION,
            {str(year): ore for (name, year), ore in after.lines if name == text},
        )
        for text in after.texts
    )
    years = by_year(after.amounts)
    return ApplicationBudget(tuple(map(str, years)), tuple(costs), applied=years)


_TIME_TO_REPORT = timedelta(days=30)


def changed_reports(
    reports: Sequence[PlannedReport], before: Grant, after: Grant, *, today: date, rhythm: Rhythm
) -> tuple[PlannedReport, ...]:
    """Replan the report dates after a change, with one final report after the new end.

    Past dates stay, since reports may have been made for them.
    """
    if (before.starts_on, before.ends_on) == (after.starts_on, after.ends_on):
        return tuple(reports)
    *usual, final = usual_reports(after.starts_on, after.ends_on, rhythm)
    kept = {
        one.due_on
        for one in reports
        if one.due_on > after.starts_on
        and (one.due_on <= today or (not one.final and one.due_on <= after.ends_on))
    }
    added = {one.due_on for one in usual if one.due_on > max(before.ends_on, today)}
    last = max(final.due_on, today + _TIME_TO_REPORT)
    return (*map(PlannedReport, sorted(kept | added)), PlannedReport(last, final=True))


def changed_payments(
    payments: Sequence[PlannedPayment], before: Grant, after: Grant, *, today: date
) -> tuple[PlannedPayment, ...]:
    """Replan the payments after a change, so that they add up to the new total.

    A year's decrease comes off its own last payments first; an increase becomes a new payment.
    """
    moved = by_year(difference(before, after))
    kept = cut_payments(payments, {year: -ore for year, ore in moved.items() if ore < 0})
    plan = sum_by_key((payment.due_on, payment.ore) for payment in kept)
    more = {year: ore for year, ore in moved.items() if ore > 0}
    for one in usual_payments(more, max(today, after.starts_on)):
        plan[min(one.due_on, max(today, after.ends_on))] += one.ore
    first = after.starts_on if after.starts_on > before.starts_on else date.min
    last = max(today, after.ends_on) if after.ends_on < before.ends_on else date.max
    inside_time = sum_by_key((min(max(day, first), last), ore) for day, ore in plan.items())
    return tuple(PlannedPayment(day, ore) for day, ore in sorted(inside_time.items()) if ore)
