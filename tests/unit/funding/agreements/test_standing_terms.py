"""Payment plans and report dates from the association's settings, and the days that a condition names."""

from datetime import date

import pytest

from app.association.organisation.domain.grant_terms import PaymentRhythm
from app.funding.agreements.domain.default_schedule import ReportRules, build_default_reports, build_payments
from app.kernel.core.money import sum_by_key
from app.kernel.text.named_days import find_named_days

START, END = date(2027, 2, 1), date(2028, 8, 15)
GRANTED = {2027: 90_000_050, 2028: 80_000_000}


def test_a_quarter_is_paid_on_its_last_day_by_its_share_of_the_months():
    plan = build_payments(GRANTED, START, END, PaymentRhythm.QUARTER_IN_ARREARS)

    assert [(payment.due_on.isoformat(), payment.ore) for payment in plan] == [
        ("2027-03-31", 16_363_600),
        ("2027-06-30", 24_545_400),
        ("2027-09-30", 24_545_400),
        ("2027-12-31", 24_545_650),
        ("2028-03-31", 30_000_000),
        ("2028-06-30", 30_000_000),
        ("2028-08-15", 20_000_000),
    ]


@pytest.mark.parametrize("rhythm", PaymentRhythm)
@pytest.mark.parametrize("granted", [GRANTED, {2027: 150}, {2029: 1_000}])
def test_each_years_payments_add_up_to_its_grant(rhythm, granted):
    plan = build_payments(granted, START, END, rhythm)

    assert dict(sum_by_key((payment.due_on.year, payment.ore) for payment in plan)) == granted
    assert min(payment.ore for payment in plan) > 0


def test_report_dates_follow_the_settings():
    reports = build_default_reports(START, END, rules=ReportRules("09-01, 02-10", 30))

    assert [report.due_on.isoformat() for report in reports] == ["2027-09-01", "2028-02-10", "2028-09-14"]


@pytest.mark.parametrize(
    "words",
    [
        *("31 oktober 2027", "31:e Oktober", "31 okt. 2027", "2027-10-31", "27-10-31", "31/10 2027", "31/10-27"),
        *("31.10.2027", "31/10", "sista oktober", "utgången av oktober 2027"),
    ],
)
def test_a_day_is_found_however_it_is_written(words):
    assert find_named_days([f"Delrapport senast {words}."], not_before=START) == {date(2027, 10, 31): words}


def test_other_numbers_are_no_days_and_a_day_without_a_year_lies_ahead():
    texts = ["Högst 1/3 av 2027 års medel, 12.5 procent, 3 marknader, den 31 februari 2027.", "Senast 15 januari."]

    assert find_named_days(texts, not_before=START) == {date(2028, 1, 15): "15 januari"}
