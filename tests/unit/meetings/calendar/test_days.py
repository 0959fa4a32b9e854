"""Deadlines, the days of a new year, what a plan lacks, the annual cycle and its wheel."""

from datetime import date, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.association.organisation.domain.charter import Charter
from app.kernel.core.days import is_day_off
from app.meetings.calendar.domain import (
    DeadlineKind,
    DutyKind,
    build_duties,
    build_wheel,
    check_meeting_plan,
    compute_deadlines,
    compute_duty_status,
    propose_meeting_days,
)

START = date(2017, 1, 1)


def test_deadlines_are_counted_from_the_meeting_date():
    days_by_kind = {deadline.kind: deadline.day for deadline in compute_deadlines(date(2017, 2, 24), Charter())}

    assert days_by_kind == {
        DeadlineKind.APPLY: date(2017, 1, 13),
        DeadlineKind.GROUP: date(2017, 2, 3),
        DeadlineKind.SUMMONS: date(2017, 2, 17),
        DeadlineKind.MEETING: date(2017, 2, 24),
        DeadlineKind.ATTESTATION: date(2017, 3, 10),
        DeadlineKind.POSTING: date(2017, 3, 12),
    }


def test_a_deadline_on_a_holiday_moves_back_to_a_working_day():
    days_by_kind = {deadline.kind: deadline.day for deadline in compute_deadlines(date(2018, 4, 6), Charter())}

    assert days_by_kind[DeadlineKind.SUMMONS] == date(2018, 3, 29)  # skärtorsdag, before the long weekend


def test_the_settings_of_the_association_decide_the_days():
    charter = Charter(summons_days=14, application_days=60, group_days=30)

    days_by_kind = {deadline.kind: deadline.day for deadline in compute_deadlines(date(2017, 2, 24), charter)}

    assert days_by_kind[DeadlineKind.SUMMONS] == date(2017, 2, 10)
    assert days_by_kind[DeadlineKind.APPLY] == date(2016, 12, 23)
    assert days_by_kind[DeadlineKind.GROUP] == date(2017, 1, 25)


def test_a_new_year_has_the_same_weeks_and_weekdays():
    earlier = [date(2016, 2, 26), date(2016, 11, 18)]

    assert propose_meeting_days(earlier, 2017) == {
        date(2017, 2, 24): date(2016, 2, 26),
        date(2017, 11, 17): date(2016, 11, 18),
    }


def test_planned_meeting_replaces_a_nearby_proposed_day():
    earlier = [date(2016, 2, 26), date(2016, 11, 18)]

    assert list(propose_meeting_days(earlier, 2017, [date(2017, 2, 10)])) == [date(2017, 11, 17)]


def test_a_day_off_gives_way_to_the_nearest_working_day():
    # The Friday of week 25 is midsommarafton in 2018, the Friday of week 16 långfredagen in 2019.
    assert list(propose_meeting_days([date(2017, 6, 22)], 2018)) == [date(2018, 6, 21)]
    assert list(propose_meeting_days([date(2017, 6, 23)], 2019)) == [date(2019, 6, 20)]


def test_week_53_finds_a_day_in_a_year_that_has_none():
    assert list(propose_meeting_days([date(2020, 12, 30)], 2021)) == [date(2021, 12, 29)]


days = st.dates(min_value=date(2015, 1, 1), max_value=date(2035, 12, 31))


@given(st.lists(days, min_size=1, max_size=12, unique=True), st.integers(2016, 2036))
def test_a_proposal_is_as_many_working_days_of_the_year_each_once(earlier, year):
    proposal = propose_meeting_days(earlier, year)

    assert sorted(proposal.values()) == sorted(earlier)
    assert all(day.year == year and not is_day_off(day) for day in proposal)


@given(days, st.integers(0, 60))
def test_deadlines_before_are_working_days_and_never_later_than_counted(held_on, summons):
    for deadline in compute_deadlines(held_on, Charter(summons_days=summons)):
        if deadline.kind in {DeadlineKind.APPLY, DeadlineKind.GROUP, DeadlineKind.SUMMONS}:
            assert not is_day_off(deadline.day)
            assert deadline.day <= held_on
        if deadline.kind is DeadlineKind.ATTESTATION:
            assert held_on <= deadline.day <= held_on + timedelta(days=14)


def test_a_good_year_lacks_nothing():
    meeting_days = [date(2017, 2, 24), date(2017, 6, 16), date(2017, 10, 20), date(2017, 11, 24)]

    assert check_meeting_plan(meeting_days, 2017, START) == []


def test_rule_f18_a_year_without_a_meeting_for_the_budget_is_pointed_out():
    (warning,) = check_meeting_plan([date(2017, 2, 24)], 2017, START)
    assert warning.startswith("Inget sammanträde ligger mellan den 1 september och den 30 november")
    assert warning.endswith("då budgeten för 2018 ska beslutas.")


def test_rule_f20_a_year_without_a_meeting_for_the_annual_report_is_pointed_out():
    assert check_meeting_plan([date(2017, 11, 17)], 2017, START) == [
        ("Inget sammanträde ligger före den 31 mars, då årsredovisningen för 2016 ska vara upprättad.")
    ]


def test_a_day_off_and_two_close_days_are_pointed_out():
    meeting_days = [date(2017, 2, 24), date(2017, 3, 6), date(2017, 6, 23), date(2017, 10, 20)]

    assert check_meeting_plan(meeting_days, 2017, START) == [
        "Den 23 juni är en helgdag eller helgdagsafton.",
        "Det är mindre än två veckor mellan den 24 februari och den 6 mars.",
    ]


def test_a_saturday_is_called_a_saturday():
    days = [date(2017, 3, 4), date(2017, 10, 22), date(2017, 11, 15)]

    assert check_meeting_plan(days, 2017, START) == ["Den 4 mars är en lördag.", "Den 22 oktober är en söndag."]


def test_past_meetings_give_no_warnings():
    meeting_days = [date(2017, 6, 23), date(2017, 6, 27)]

    assert check_meeting_plan(meeting_days, 2017, date(2018, 1, 1)) == []


@pytest.mark.parametrize(
    ("today", "state"),
    [
        (date(2017, 9, 30), "coming"),
        (date(2017, 10, 1), "due"),
        (date(2017, 11, 30), "due"),
        (date(2017, 12, 1), "late"),
    ],
)
def test_rule_f18_the_budget_is_pointed_out_from_october_and_late_after_november(today, state):
    budget = next(duty for duty in build_duties(2017, {}) if duty.kind is DutyKind.BUDGET)

    assert budget.heading == "Verksamhetsplan och budget för 2018"
    assert compute_duty_status(budget, today) == state


@pytest.mark.parametrize(
    ("today", "state"),
    [(date(2017, 2, 28), "coming"), (date(2017, 3, 1), "due"), (date(2017, 3, 31), "due"), (date(2017, 4, 1), "late")],
)
def test_rule_f20_the_annual_report_is_pointed_out_in_march_and_late_after(today, state):
    report = next(duty for duty in build_duties(2017, {}) if duty.kind is DutyKind.ANNUAL_REPORT)

    assert report.heading == "Årsredovisning för 2016"
    assert compute_duty_status(report, today) == state


def test_completed_duty_is_never_late():
    done = {DutyKind.BUDGET: (date(2017, 11, 24), "§ 45")}
    budget = next(duty for duty in build_duties(2017, done) if duty.kind is DutyKind.BUDGET)

    assert compute_duty_status(budget, date(2018, 2, 1)) == "done"


def test_the_wheel_begins_at_the_top_and_goes_clockwise():
    drawn = build_wheel(2017, [("meeting", date(2017, 1, 1), "a"), ("duty", date(2017, 4, 2), "b")])

    first, second = drawn.marks
    assert (first.x, first.y) == (200.0, 72.0)
    assert second.x == pytest.approx(342, abs=1)
    assert second.y == pytest.approx(200, abs=3)
    assert drawn.today is None


def test_days_of_other_years_are_not_on_the_wheel():
    days = [("deadline", date(2016, 12, 30), "a"), ("meeting", date(2017, 2, 1), "b")]

    assert [mark.label for mark in build_wheel(2017, days, date(2017, 5, 1)).marks] == ["b"]
    assert build_wheel(2017, days, date(2017, 5, 1)).today is not None
    assert build_wheel(2017, days, date(2018, 5, 1)).today is None


def test_two_meetings_on_one_day_are_not_flagged_as_too_close():
    meeting_days = [date(2017, month, 6) for month in (2, 2, 10, 10)]

    assert check_meeting_plan(meeting_days, 2017, START) == []


def test_what_was_due_before_the_association_began_is_not_late():
    year_duties = build_duties(2017, {}, date(2017, 5, 2))

    assert [compute_duty_status(duty, date(2017, 11, 1)) for duty in year_duties] == ["earlier", "late", "due"]
