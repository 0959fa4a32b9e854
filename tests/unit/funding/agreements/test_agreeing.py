"""What an agreement has to add up to (rule AGR)."""

from dataclasses import replace
from datetime import date

import pytest

from app.funding.agreements.domain.default_schedule import build_default_payments, build_default_reports
from app.funding.agreements.domain.terms import PlannedPayment, PlannedReport, Terms, check_terms, follow_ruling
from app.funding.applications.domain.budget import ApplicationBudget, Cost

GRANTED = {2017: 300, 2018: 100}
STARTS = date(2017, 4, 1)
WHOLE = Terms(
    budget=ApplicationBudget(
        periods=("2017", "2018"), costs=(Cost("staff", "Personal", "", {"2017": 300, "2018": 100}),)
    ),
    reports=(PlannedReport(date(2017, 8, 15)), PlannedReport(date(2018, 12, 31), final=True)),
    payments=(PlannedPayment(date(2017, 4, 1), 300), PlannedPayment(date(2018, 2, 15), 100)),
    terms="",
    owner_signatory="Gunvor",
    our_signatory="Maj",
)


def _budget(**amounts: int) -> ApplicationBudget:
    years = {name.removeprefix("y"): ore for name, ore in amounts.items()}
    return ApplicationBudget(periods=tuple(years), costs=(Cost("staff", "", "", years),))


@pytest.mark.parametrize(
    ("changes", "codes"),
    [
        ({}, []),
        ({"budget": _budget(y2017=299, y2018=100)}, ["agreement.budget_year"]),
        ({"budget": _budget(y2017=300)}, ["agreement.budget_year"]),
        ({"budget": _budget(y2017=300, y2018=100, y2019=1)}, ["agreement.budget_year_unknown"]),
        ({"budget": _budget(y2017=-1, y2018=100)}, ["agreement.budget_negative"]),
        ({"reports": ()}, ["agreement.no_reports"]),
        ({"reports": (PlannedReport(date(2017, 8, 15)),)}, ["agreement.no_final_report"]),
        (
            {"reports": (PlannedReport(date(2017, 8, 15)), PlannedReport(date(2017, 8, 15), final=True))},
            ["agreement.report_twice"],
        ),
        ({"reports": (PlannedReport(date(2017, 3, 31), final=True),)}, ["agreement.report_early"]),
        ({"payments": (PlannedPayment(STARTS, 399),)}, ["agreement.payments"]),
        ({"payments": (PlannedPayment(STARTS, 0),)}, ["agreement.payment_positive"]),
        ({"owner_signatory": "", "our_signatory": ""}, ["agreement.no_owner_signatory", "agreement.no_our_signatory"]),
    ],
)
def test_rule_agr_everything_that_does_not_add_up_is_named(changes, codes):
    """Rule AGR."""
    faults = check_terms(replace(WHOLE, **changes), granted=GRANTED, starts_on=STARTS)
    assert [fault.code for fault in faults] == codes


def test_the_usual_days_and_payments_fit():
    ends = date(2018, 6, 30)
    reports, payments = build_default_reports(STARTS, ends), build_default_payments(GRANTED, STARTS, ends)
    assert [report.due_on for report in reports] == [date(2017, 8, 15), date(2018, 1, 15), date(2018, 8, 29)]
    assert [report.final for report in reports] == [False, False, True]
    assert payments == (PlannedPayment(STARTS, 300), PlannedPayment(date(2018, 2, 15), 100))
    usual = replace(WHOLE, reports=reports, payments=payments)
    assert check_terms(usual, granted=GRANTED, starts_on=STARTS) == []


def test_a_budget_that_the_office_has_changed_does_not_follow_a_new_ruling():
    draft = replace(WHOLE, budget=_budget(y2017=250, y2018=100))
    after = replace(WHOLE, budget=_budget(y2017=200), payments=(PlannedPayment(STARTS, 200),))

    assert follow_ruling(draft, WHOLE, after) == replace(draft, payments=after.payments)


def test_the_payment_plan_is_summed():
    payments = (PlannedPayment(date(2017, 3, 1), 300), PlannedPayment(date(2017, 9, 1), 50))

    assert Terms(ApplicationBudget(), payments=payments).planned_ore == 350


@pytest.mark.parametrize(
    ("ends_on", "day"),
    [
        (None, date(2018, 2, 15)),
        (date(2018, 2, 15), date(2018, 2, 15)),
        (date(2018, 2, 14), date(2018, 1, 1)),
        (date(2018, 1, 1), date(2018, 1, 1)),
    ],
)
def test_no_advance_is_planned_after_the_last_day(ends_on, day):
    assert build_default_payments(GRANTED, STARTS, ends_on) == (PlannedPayment(STARTS, 300), PlannedPayment(day, 100))


def _reports(days: str) -> tuple[PlannedReport, ...]:
    """Read days of 2018, with "!" after a final report."""
    return tuple(PlannedReport(date.fromisoformat(f"2018-{day[:5]}"), day.endswith("!")) for day in days.split())


@pytest.mark.parametrize(
    ("draft", "followed"),
    [
        ("01-15 08-15 12-01!", "01-15 06-01!"),
        ("01-15 03-01 08-15 12-01!", "01-15 03-01 06-01!"),
        ("08-15 12-01!", "06-01!"),
        ("01-15 08-15 11-01!", "01-15 11-01!"),
        ("01-15 06-01 08-15 12-01!", "01-15 06-01!"),
        ("", ""),
    ],
)
def test_default_reports_follow_a_new_ruling_beside_the_offices_own(draft, followed):
    terms = (replace(WHOLE, reports=_reports(days)) for days in (draft, "01-15 08-15 12-01!", "01-15 06-01!"))

    assert follow_ruling(*terms).reports == _reports(followed)
