"""What the lock says of facts that contradict each other, and what a new order of the §§ keeps."""

from dataclasses import replace
from datetime import date, time

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.meetings.minutes.domain.attendance.arrivals import with_order
from app.meetings.minutes.domain.attendance.presence import compute_presence, has_recusal
from app.meetings.minutes.domain.facts import Break, DayBreak, Deliberation, DissentFacts, ImmediateFacts
from app.meetings.minutes.domain.lifecycle.adjournment_days import warn_of_times
from app.meetings.minutes.domain.locking.freeze_checks import filter_blocking, freezing_problems
from app.meetings.minutes.domain.terms import ChangeKind, Outcome
from tests.unit.meetings.minutes.people import GORAN, KARIN, board, change, minutes, paragraph, person

ARRIVED, LEFT, RECUSED = ChangeKind.ARRIVED, ChangeKind.LEFT, ChangeKind.RECUSED


def list_stopped(facts, code):
    return [problem.position for problem in filter_blocking(freezing_problems(facts)) if problem.code == code]


@pytest.mark.parametrize(
    ("goran", "places"),
    [
        (person(GORAN, change(RECUSED, 5, 5)), []),
        (person(GORAN, change(RECUSED, 5, 5), change(LEFT, 5)), []),
        (person(GORAN, change(LEFT, 3), change(ARRIVED, 5), change(LEFT, 7)), []),
        (person(GORAN, change(RECUSED, 5, 5), present=False), [5]),
        (person(GORAN, change(RECUSED, 5, 5), change(LEFT, 4)), [5]),
        (person(GORAN, change(RECUSED, 5, 5), change(ARRIVED, 6)), [5]),
        (person(GORAN, change(ChangeKind.ASIDE, 5, 5, question="hyran"), present=False), [5]),
        (person(GORAN, change(LEFT, 5), change(LEFT, 7)), [7]),
        (person(GORAN, change(ARRIVED, 5), change(ARRIVED, 5)), [5]),
    ],
)
def test_attendance_that_contradicts_itself_stops_the_lock(goran, places):
    assert list_stopped(minutes(board(goran)), "freeze.contradicts") == places


@pytest.mark.parametrize("acts", [Deliberation(dissents=(DissentFacts(1, GORAN),)), Deliberation(not_taking_part=(4,))])
@pytest.mark.parametrize(
    ("values", "places"),
    [
        ({"outcome": Outcome.WITHDRAWN}, [1]),
        ({"outcome": Outcome.UNTREATED}, [1]),
        ({"outcome": Outcome.TABLED}, []),
        ({"outcome": Outcome.WITHDRAWN, "immediate_version": ImmediateFacts(1)}, []),
    ],
)
def test_a_dissent_needs_a_decision(acts, values, places):
    facts = minutes(board(), paragraphs=[paragraph(1, deliberation=acts, **values)])
    assert list_stopped(facts, "freeze.dissent_undecided") == places


def at(kind, place, hour, minute=0):
    return change(kind, place, clock=time(hour, minute))


@pytest.mark.parametrize(
    ("gorans", "karins", "values", "places"),
    [
        ([at(ARRIVED, 3, 9, 30), at(LEFT, 7, 11, 30)], [], {}, []),
        ([at(LEFT, 5, 10, 20)], [at(ARRIVED, 6, 10, 15)], {}, []),
        ([at(LEFT, 7, 15)], [], {"closed_at": None}, []),
        ([at(LEFT, 7, 0, 30)], [], {"opened_at": time(19), "closed_at": time(1), "closed_on": date(2016, 11, 19)}, []),
        ([at(LEFT, 7, 13, 30)], [], {}, [7]),
        ([at(ARRIVED, 3, 8)], [], {}, [3]),
        ([at(ARRIVED, 3, 11), at(LEFT, 3, 10)], [], {}, [3]),
        ([at(ARRIVED, 3, 11)], [at(LEFT, 7, 10)], {}, [7]),
        ([], [], {"breaks": (Break(1, 3, time(11), time(11, 10)), Break(2, 7, time(9, 30), time(9, 40)))}, [7]),
        ([], [], {"attestation_on": date(2016, 11, 18), "attestation_time": time(8)}, [None]),
        ([], [], {"attestation_on": date(2016, 11, 18)}, []),
    ],
)
def test_impossible_times_are_asked_about(gorans, karins, values, places):
    facts = minutes(board(person(GORAN, *gorans), person(KARIN, *karins)))
    facts = replace(facts, **{"closed_at": time(11, 30), **values})
    assert [problem.position for problem in warn_of_times(facts)] == places


def test_each_day_of_an_adjourned_meeting_has_its_own_hours():
    resumed = date(2016, 11, 25)
    facts = minutes(
        board(person(GORAN, at(LEFT, 3, 11), at(ARRIVED, 6, 8, 30), at(LEFT, 8, 11))),
        day_breaks=(DayBreak(1, 5, date(2016, 11, 18), time(12), resumed, time(8)),),
    )
    facts = replace(facts, closed_at=time(10), closed_on=resumed)
    assert [problem.position for problem in warn_of_times(facts)] == [8]


PLACES = st.integers(1, 6)


@given(
    kind=st.sampled_from([RECUSED, ChangeKind.ABSENT, ChangeKind.PRESENT]),
    first=PLACES,
    last=st.none() | PLACES,
    moved=st.integers(0, 6),
    index=st.integers(0, 6),
)
def test_a_span_keeps_its_paragraphs_in_any_order(kind, first, last, moved, index):
    before = person(GORAN, change(kind, first, last and max(first, last)), present=kind is not ChangeKind.PRESENT)
    order = [place for place in range(1, 7) if place != moved]
    order.insert(index, moved)

    after = with_order(before, order)

    for new, old in enumerate(order, start=1):
        if old:
            assert compute_presence(after, new) == compute_presence(before, old)
            assert has_recusal(after, new) == has_recusal(before, old)
        elif last:
            assert not has_recusal(after, new)
