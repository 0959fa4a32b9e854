"""The report days and payments that an agreement proposes by default, for a new or a changed grant. Pure."""

from calendar import monthrange
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from app.association.organisation.domain import grant_terms
from app.association.organisation.domain.grant_terms import PaymentRhythm
from app.funding.agreements.domain.instalments import MONTHS_IN_ARREARS, divide_year
from app.funding.agreements.domain.terms import PlannedPayment, PlannedReport, cut_payments
from app.funding.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost
from app.funding.applications.domain.call_form import Rhythm
from app.funding.applications.domain.grant_changes import Grant, compute_difference, sum_by_year
from app.kernel.core.money import sum_by_key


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
