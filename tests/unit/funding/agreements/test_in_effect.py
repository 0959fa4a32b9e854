"""Which reports and budget lines apply when an initiative has several agreements."""

from dataclasses import dataclass
from datetime import date

from app.funding.agreements.domain.terms import (
    GrantedLine,
    PlannedReport,
    list_effective_agreements,
    merge_report_days,
    sum_granted_lines,
)
from app.funding.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost


@dataclass(frozen=True)
class Signed:
    """A minimal stand-in for a signed agreement."""

    signed_on: date
    restates: bool = False


FIRST, LATER = Signed(date(2017, 2, 27)), Signed(date(2018, 10, 1))
HALFWAY, LAST = PlannedReport(date(2018, 8, 15)), PlannedReport(date(2019, 5, 30), final=True)


def test_restating_agreement_replaces_all_earlier_ones():
    instead = Signed(date(2018, 10, 1), restates=True)
    assert list_effective_agreements([FIRST, LATER]) == [FIRST, LATER]
    assert list_effective_agreements([FIRST, instead, LATER]) == [instead, LATER]
    assert list_effective_agreements([]) == []


def test_a_later_final_report_takes_the_place_of_the_one_to_come():
    new = (PlannedReport(date(2019, 8, 15)), PlannedReport(date(2020, 5, 30), final=True))
    assert merge_report_days([(FIRST, (HALFWAY, LAST)), (LATER, new)]) == [HALFWAY, *new]
    assert merge_report_days([(FIRST, (HALFWAY, LAST)), (LATER, ())]) == [HALFWAY, LAST]


def test_a_final_report_that_was_due_already_stays():
    late = Signed(date(2019, 6, 15))
    new = (PlannedReport(date(2020, 5, 30), final=True),)
    assert merge_report_days([(FIRST, (HALFWAY, LAST)), (late, new)]) == [HALFWAY, LAST, *new]


def test_a_day_in_two_agreements_is_one_report():
    assert merge_report_days([(FIRST, (HALFWAY, LAST)), (LATER, (HALFWAY,))]) == [HALFWAY, LAST]


def test_budgets_are_added_cost_by_cost():
    first = ApplicationBudget(
        costs=(
            Cost("staff", "Samordnare", ASSOCIATION, {"2018": 300, "2019": 300}),
            Cost("premises", "", ASSOCIATION, {"2018": 50}),
        )
    )
    more = ApplicationBudget(costs=(Cost("staff", "Samordnare", ASSOCIATION, {"2019": 100, "2020": 200}),))
    assert sum_granted_lines([first, more]) == (
        GrantedLine("Samordnare", 2018, 300),
        GrantedLine("Samordnare", 2019, 400),
        GrantedLine("Samordnare", 2020, 200),
        GrantedLine("Lokaler", 2018, 50),
    )
