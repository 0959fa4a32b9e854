"""A change: what is refused, and how the days of report and payment follow."""

from dataclasses import replace
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.funding.agreements.domain.default_schedule import (
    build_changed_payments,
    build_changed_reports,
    build_default_reports,
)
from app.funding.agreements.domain.terms import PlannedPayment
from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.call_form import Rhythm
from app.funding.applications.domain.grant_changes import Change, Grant, Topic
from app.funding.applications.domain.states import DecisionKind
from app.funding.casework.domain.registration import choose_topic
from app.funding.rulings.domain.clauses import build_clauses, iter_change_clauses
from app.funding.rulings.domain.ruling import Ruling, Subject, build_change_lines, normalise_end_date, validate_ruling
from app.funding.rulings.domain.terms import list_fields
from app.kernel.core.errors import DomainError

LINES = ((("Personal", 2017), 30_000), (("Personal", 2018), 50_000), (("Resor", 2018), 20_000))
BEFORE = Grant("Älvby kommun", "222000-1933", date(2017, 4, 3), date(2018, 12, 31), LINES)
PLAN = (PlannedPayment(date(2017, 4, 3), 30_000), PlannedPayment(date(2018, 9, 1), 70_000))


def list_problems(topic, paid=None, **answers) -> list[str]:
    change = Change(Topic(topic), BEFORE)
    days = {name: answers.pop(name) for name in ("starts_on", "ends_on") if name in answers}
    amounts = grant_changes.build_initial_amounts(change) | answers if change.has_amounts else {}
    content = {"change": days, "amounts": amounts, "organisation": answers}
    return [" ".join(lack.text.split()) for lack in grant_changes.check_change(change, content, paid or {})]


@pytest.mark.parametrize(
    ("topic", "answers", "error"),
    [
        ("time", {"ends_on": "2018-12-31"}, "slutdatum efter 2018-12-31"),
        ("time", {"ends_on": "2016-12-31"}, "ligger före startdatumet"),
        ("time", {"ends_on": "2109-12-31"}, "inom åren 2017–2022"),
        ("time", {"ends_on": "2019-06-30"}, "Inga medel är budgeterade för 2019"),
        ("time", {"ore_2018_1": 60_000}, "Sänk med 100 kr"),
        ("time", {"ore_2018_1": 40_000}, "Fördela 100 kr till"),
        ("money", {}, "Höj de belopp"),
        ("money", {"ore_2018_3": 100}, "Beskriv den nya kostnaden"),
        ("money", {"ore_2019_1": 100}, "1 kr är budgeterat för 2019"),
        ("years", {}, "Inget är flyttat mellan åren"),
        ("lines", {}, "Inget belopp är ändrat"),
        ("lines", {"ore_2018_2": 0, "text_3": "RESOR", "ore_2018_3": 20_000}, "Inget belopp"),
        ("lines", {"ore_2018_2": 0, "ore_2017_2": 20_000}, "Varje års summa"),
        ("end", {"ends_on": "2018-12-31"}, "slutdatum före 2018-12-31"),
        ("end", {"ends_on": "2017-12-31"}, "700 kr är budgeterat för 2018"),
        ("owner", {"name": "Älvby kommun", "organisation_number": "222000-1933"}, "redan insatsägare"),
    ],
)
def test_change_must_match_its_topic(topic, answers, error):
    assert error in list_problems(topic, **answers)[0]


def test_rule_change_what_is_paid_is_not_taken_away():
    """Rule CHANGE."""
    paid = {("Resor", 2018): 5_000}
    early = {"ends_on": "2017-12-31", "ore_2018_1": 0}
    assert list_problems("end", paid, ore_2018_2=5_000, **early) == []
    for (error,) in (list_problems("end", paid, ore_2018_2=4_999, **early), list_problems("cancel", paid)):
        assert error.startswith("För Resor 2018 är 50 kr redan utbetalt")


def test_the_whole_form_refuses_what_it_would_not_carry_out():
    content = {
        "initiative": {"kind": "change", "starts_on": "2017-05-01", "ends_on": "2018-06-30"},
        "organisation": {"organisation_number": "894701-8480"},
    }
    problems = grant_changes.check_full_form_change(BEFORE, content, inherited_starts_on=BEFORE.starts_on)
    assert [problem.field for problem in problems] == ["organisation_number", "starts_on", "ends_on"]


def test_less_than_is_reported_as_used_is_pointed_out():
    (remark,) = grant_changes.list_change_warnings(Change(Topic.CANCEL, BEFORE), {}, {("Resor", 2018): 100})
    assert (remark.level, remark.text[:16]) == ("warning", "Resor 2018 sänks")


@pytest.mark.parametrize(("ends_on", "code"), [(date(2019, 7, 1), "end_outside"), (date(2018, 12, 31), "after_end")])
def test_the_boards_own_end_has_to_fit(ends_on, code):
    subject = Subject("B", "A", ends_on=date(2019, 6, 30), change=Change(Topic.MONEY, BEFORE))
    ruling = Ruling(DecisionKind.GRANT, {(2019, 1): 100})
    assert normalise_end_date(ruling, subject) == ruling
    with pytest.raises(DomainError, match=code):
        normalise_end_date(replace(ruling, ends_on=ends_on), subject)


def test_the_amounts_of_a_new_cost_are_shown_by_its_name():
    _, page = grant_changes.build_change_pages(Change(Topic.MONEY, BEFORE), ())
    labels = {field.name: field.label for field in grant_changes.label_new_cost_fields(page, {"text_3": "Tolk"})}
    assert labels["ore_2018_3"] == "Tolk, ny kostnad 1, 2018"
    assert labels["ore_2018_1"] == "Personal, 2018"


def test_half_a_move_cannot_be_granted():
    lines = build_change_lines({("Resor", 2018): -100, ("Personal", 2018): 300})
    with pytest.raises(DomainError, match=r"change\.whole"):
        validate_ruling(Ruling(DecisionKind.GRANT_IN_PART, {(2018, 2): 150}), lines)


@pytest.mark.parametrize(
    ("ends_on", "today", "days"),
    [
        ("2019-09-30", "2018-10-01", "2018-01-15 2018-08-15 2019-01-15 2019-08-15 2019-11-29"),
        ("2019-09-30", "2019-04-01", "2018-01-15 2018-08-15 2019-03-01 2019-08-15 2019-11-29"),
        ("2017-12-31", "2017-10-01", "2018-03-01"),
        ("2017-12-31", "2018-04-01", "2018-01-15 2018-05-01"),
    ],
)
def test_reports_follow_new_end_date_and_none_starts_overdue(ends_on, today, days):
    first, *later_reports = build_changed_reports(
        build_default_reports(BEFORE.starts_on, BEFORE.ends_on),
        BEFORE,
        replace(BEFORE, ends_on=date.fromisoformat(ends_on)),
        today=date.fromisoformat(today),
        rhythm=Rhythm.HALF_YEAR,
    )
    assert first.due_on == date(2017, 8, 15)
    assert [str(report.due_on) for report in later_reports] == days.split()
    assert [report for report in later_reports if report.final] == later_reports[-1:]


def test_payments_follow_an_early_end():
    after = replace(BEFORE.plus({("Resor", 2018): -20_000}), ends_on=date(2018, 6, 30))
    payments = build_changed_payments(PLAN, BEFORE, after, today=date(2018, 3, 1))
    assert payments == (PLAN[0], PlannedPayment(date(2018, 6, 30), 50_000))


@given(
    st.dictionaries(st.tuples(st.sampled_from(["Personal", "Tolk"]), st.integers(2017, 2020)), st.integers(1, 200_000))
)
def test_differences_and_payments_always_add_up_to_what_is_asked(amounts):
    after = replace(BEFORE, lines=tuple(amounts.items()))
    assert BEFORE.plus(grant_changes.compute_difference(BEFORE, after)).amounts == amounts
    payments = build_changed_payments(PLAN, BEFORE, after, today=date(2017, 6, 1))
    assert sum(payment.ore for payment in payments) == after.total
    assert all(payment.ore > 0 for payment in payments)


@pytest.mark.parametrize(
    ("topic", "ends_on", "defaults"),
    [(Topic.TIME, date(2019, 6, 30), ["2019-06-30"]), (Topic.MONEY, BEFORE.ends_on, [])],
)
def test_the_ruling_has_an_end_date_only_if_the_change_moves_it(topic, ends_on, defaults):
    subject = Subject("Älvby kommun", "Vägen ut", ends_on=ends_on, change=Change(topic, BEFORE))

    assert [field.default for field in list_fields(subject, ()) if field.name == "ends_on"] == defaults


def test_a_change_that_carries_no_money_is_stored_without_a_carrying_year():
    change = Change(Topic.TIME, BEFORE, carries_from=None)

    stored = grant_changes.serialize_change(change)

    assert not stored.keys() & {"carried", "carries_from"}
    assert grant_changes.deserialize_change(stored) == change


def test_a_new_cost_without_more_money_is_not_registered_as_an_extension():
    amounts = grant_changes.build_initial_amounts(Change(Topic.MONEY, BEFORE))
    amounts |= {"ore_2018_2": 0, "text_3": "Tolk", "ore_2018_3": 20_000}

    with pytest.raises(DomainError, match=r"registering\.new_cost"):
        choose_topic(BEFORE, {"change": {"ends_on": "2019-06-30"}, "amounts": amounts})


@pytest.mark.parametrize(
    ("period", "typed", "code"),
    [
        ({"starts_on": "2017-02-01", "ends_on": "2018-06-30"}, {}, "registering.new_start"),
        ({"ends_on": "2017-12-31"}, {"ore_2017_1": 10_000, "ore_2018_1": 60_000}, "grant.after_shortened_end"),
    ],
)
def test_an_early_end_is_not_registered_with_a_new_start_or_with_money_after_it(period, typed, code):
    amounts = grant_changes.build_initial_amounts(Change(Topic.MONEY, BEFORE)) | typed

    with pytest.raises(DomainError) as refused:
        choose_topic(BEFORE, {"change": period, "amounts": amounts})

    assert refused.value.code == code


def test_the_boards_own_grant_is_shortened_without_a_word_about_an_application():
    subject = Subject("Älvby kommun", "Bron", starts_on=date(2017, 4, 3), ends_on=date(2018, 12, 31))
    ruling = Ruling(DecisionKind.GRANT_IN_PART, {(2017, 0): 100_00}, ends_on=date(2017, 12, 31))

    clauses = build_clauses(ruling, replace(subject, is_board_initiated=True), ())

    assert clauses[-1].replace("\u00a0", " ") == "insatsen ska pågå till och med den 31 december 2017"


def test_a_change_from_before_unspent_money_was_carried_keeps_its_wording():
    change = Change(Topic.TIME, BEFORE)
    after = replace(BEFORE, ends_on=date(2019, 6, 30))

    def count_unspent(carries_from):
        clauses = iter_change_clauses(replace(change, carries_from=carries_from), after, "Bron")
        return sum("oförbrukade" in clause for clause in clauses)

    assert (count_unspent(None), count_unspent(2018)) == (0, 1)
