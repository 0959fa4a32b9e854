"""Which reports an initiative owes, also after its days have been moved."""

from dataclasses import replace
from datetime import date, timedelta
from itertools import pairwise

from hypothesis import given
from hypothesis import strategies as st

from app.funding.agreements.domain.default_schedule import build_default_reports
from app.funding.agreements.domain.terms import PlannedReport
from app.funding.reports.domain.periods import Period, ReportState, compute_periods, get_write_blocker

FIRST, LAST = date(2024, 3, 1), date(2025, 6, 30)


def build_periods_until(last, settled=()):
    return compute_periods(settled, build_default_reports(FIRST, last), starts_on=FIRST, ends_on=last)


def list_spans(report_periods):
    return [(period.title, period.span) for period in report_periods]


def with_state(report_periods, state=ReportState.SENT):
    return [replace(period, state=state) for period in report_periods]


def test_half_years_end_in_june_and_december():
    assert list_spans(build_periods_until(LAST)) == [
        ("Lägesrapport 1", "2024-03-01 – 2024-06-30"),
        ("Lägesrapport 2", "2024-07-01 – 2024-12-31"),
        ("Slutrapport", "2025-01-01 – 2025-06-30"),
    ]
    assert compute_periods([], [], starts_on=FIRST, ends_on=LAST) == []


@given(st.sets(st.dates(FIRST, date(2025, 12, 31)), min_size=1, max_size=8), st.integers(0, 8))
def test_whatever_the_days_each_day_is_reported_once_and_sending_moves_nothing(days, done):
    reports = [PlannedReport(day, day == max(days)) for day in sorted(days)]
    report_periods = compute_periods([], reports, starts_on=FIRST, ends_on=LAST)
    assert (report_periods[0].starts_on, report_periods[-1].ends_on, report_periods[-1].final) == (FIRST, LAST, True)
    assert all(a.starts_on <= a.ends_on == b.starts_on - timedelta(days=1) for a, b in pairwise(report_periods))
    assert list_spans(
        compute_periods(with_state(report_periods[:done]), reports, starts_on=FIRST, ends_on=LAST)
    ) == list_spans(report_periods)


def test_what_is_sent_stays_when_the_end_is_moved():
    first_two_sent, all_sent = (with_state(build_periods_until(LAST)[:2]), with_state(build_periods_until(LAST)))
    assert list_spans(build_periods_until(date(2025, 12, 31), first_two_sent))[2:] == [
        ("Lägesrapport 3", "2025-01-01 – 2025-06-30"),
        ("Slutrapport", "2025-07-01 – 2025-12-31"),
    ]
    assert list_spans(build_periods_until(date(2025, 12, 31), all_sent))[3:] == [
        ("Slutrapport", "2025-07-01 – 2025-12-31")
    ]
    assert list_spans(build_periods_until(date(2024, 11, 1), first_two_sent))[2:] == [
        ("Slutrapport", "tiden efter förra rapporten")
    ]


def test_the_time_of_a_waived_report_goes_to_the_next():
    assert (
        build_periods_until(LAST, with_state(build_periods_until(LAST)[:1], ReportState.WAIVED))[1].span
        == "2024-03-01 – 2024-12-31"
    )


def test_reports_are_written_in_order_and_late_from_the_day_after():
    first, second, _ = all_periods = build_periods_until(LAST)
    assert get_write_blocker(first, all_periods, date(2024, 2, 29)) == "report.not_begun"
    assert get_write_blocker(first, all_periods, FIRST) == ""
    assert get_write_blocker(second, all_periods, LAST) == "report.in_order"
    assert get_write_blocker(with_state(all_periods)[0], all_periods, LAST) == "report.closed"
    assert [first.tag(date(2024, 8, day))[1] for day in (15, 16)] == ["Väntas", "Sen"]


def test_time_from_before_the_upgrade_is_not_asked_for_again():
    assert list_spans(build_periods_until(LAST, with_state(build_periods_until(LAST)[:1], ReportState.BEFORE)))[:2] == [
        ("Tidigare rapporter", "2024-03-01 – 2024-06-30"),
        ("Lägesrapport 2", "2024-07-01 – 2024-12-31"),
    ]


def test_a_final_report_that_the_initiative_outlived_is_not_called_a_progress_report():
    period = Period(2, date(2026, 1, 1), date(2026, 9, 30), date(2026, 11, 30), final=False, is_superseded=True)

    assert period.title == "Tidigare slutrapport"
