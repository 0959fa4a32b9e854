"""Who is asked to serve for whom, and whether there will be a quorum."""

from dataclasses import replace
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.replies import (
    COMING,
    Forecast,
    ReplyAnswer,
    SubstituteChanges,
    SummonedPerson,
    accepts_replies,
    compute_substitute_changes,
    forecast_quorum,
    next_substitute,
)

YES, REMOTE, NO = ReplyAnswer.ATTENDS, ReplyAnswer.DISTANCE, ReplyAnswer.ABSENT
DAY = date(2017, 2, 24)


def regular(number, member=None, answer=None):
    return SummonedPerson(number, regular=True, member_id=member, order=number, answer=answer)


def substitute(number, member=None, answer=None, serves_for=None):
    return SummonedPerson(
        number, regular=False, substitute=True, member_id=member, order=number, answer=answer, serves_for=serves_for
    )


class TestWhoIsNext:
    def test_rule_sub_the_own_members_substitute_goes_before_those_called_earlier(self):
        away = regular(1, member=7, answer=NO)
        people = [away, substitute(11, member=8), substitute(12, member=7), substitute(13, 7)]

        assert next_substitute(people, away).person_id == 12

    def test_rule_sub_then_the_others_in_the_order_of_call(self):
        away = regular(1, member=7, answer=NO)
        people = [away, substitute(13, member=9), substitute(12, member=8)]

        assert next_substitute(people, away).person_id == 12

    def test_declining_or_already_serving_substitutes_are_skipped(self):
        away = regular(1, member=7, answer=NO)
        people = [away, substitute(11, 7, NO), substitute(12, 7, serves_for=2), substitute(13, 8)]

        assert next_substitute(people, away).person_id == 13
        assert next_substitute(people[:3], away) is None

    def test_regulars_and_the_invited_are_never_asked_to_serve(self):
        away = regular(1, answer=NO)

        assert next_substitute([away, regular(2), SummonedPerson(20, regular=False)], away) is None

    def test_without_members_only_the_order_of_call_counts(self):
        away = regular(1, answer=NO)

        assert next_substitute([away, substitute(12, 4), substitute(11)], away).person_id == 11


class TestShift:
    def test_nobody_is_asked_while_nobody_is_away(self):
        assert compute_substitute_changes([regular(1, 7, YES), regular(2), substitute(11, 7)]) == SubstituteChanges()

    def test_rule_sub_a_substitutes_no_passes_the_question_on(self):
        people = [regular(1, 7, NO), substitute(11, 7, answer=NO, serves_for=1), substitute(12, 8)]

        assert compute_substitute_changes(people) == SubstituteChanges(called_in=((12, 1),), released=((11, 1),))

    def test_a_regular_who_comes_after_all_releases_the_substitute(self):
        people = [regular(1, 7, YES), substitute(11, 7, answer=YES, serves_for=1)]

        assert compute_substitute_changes(people) == SubstituteChanges(released=((11, 1),))

    def test_a_released_substitute_can_be_asked_for_another_at_once(self):
        people = [regular(1, 7, YES), regular(2, 7, NO), substitute(11, 7, serves_for=1)]

        assert compute_substitute_changes(people) == SubstituteChanges(called_in=((11, 2),), released=((11, 1),))

    def test_with_nobody_left_the_regular_is_unserved(self):
        assert compute_substitute_changes(
            [regular(1, 7, NO), regular(2, 7, NO), substitute(11, 7)]
        ) == SubstituteChanges(called_in=((11, 1),), unserved=(2,))

    def test_somebody_whose_regular_is_no_longer_called_is_released(self):
        assert compute_substitute_changes([substitute(11, 7, serves_for=1)]) == SubstituteChanges(released=((11, 1),))


answers = st.sampled_from([None, YES, REMOTE, NO])
members = st.sampled_from([None, 1, 2, 3])


@st.composite
def bodies(draw):
    regulars = [regular(number, draw(members), draw(answers)) for number in range(1, draw(st.integers(1, 8)))]
    substitutes = [
        substitute(
            number,
            draw(members),
            draw(answers),
            draw(st.sampled_from([None, *(member.person_id for member in regulars)])),
        )
        for number in range(101, 101 + draw(st.integers(0, 8)))
    ]
    served_ids: set[int | None] = set()
    unique_substitutes = []
    for candidate in substitutes:  # nobody is served for twice from the start
        is_duplicate = candidate.serves_for in served_ids and candidate.serves_for is not None
        served_ids.add(candidate.serves_for)
        unique_substitutes.append(replace(candidate, serves_for=None) if is_duplicate else candidate)
    return [*regulars, *unique_substitutes]


def apply_shift(people, changes):
    serves_for_by_id = {person.person_id: person.serves_for for person in people}
    serves_for_by_id.update({person_id: None for person_id, _ in changes.released})
    serves_for_by_id.update(dict(changes.called_in))
    return [replace(person, serves_for=serves_for_by_id[person.person_id]) for person in people]


@given(bodies())
def test_rule_sub_after_the_shift_everybody_away_has_a_substitute_or_none_is_left(people):
    changes = compute_substitute_changes(people)
    after = apply_shift(people, changes)

    served = [person.serves_for for person in after if person.serves_for is not None]
    away = {person.person_id for person in after if person.regular and person.answer is NO}
    assert len(served) == len(set(served))
    assert set(served) | set(changes.unserved) == away
    assert not set(served) & set(changes.unserved)
    assert all(person.answer is not NO for person in after if person.serves_for is not None)
    free = [person for person in after if person.substitute and person.serves_for is None]
    assert not changes.unserved or all(person.answer is NO for person in free)


@given(bodies())
def test_the_same_answers_never_ask_or_release_anybody_twice(people):
    again = compute_substitute_changes(apply_shift(people, compute_substitute_changes(people)))

    assert (again.called_in, again.released) == ((), ())


@given(bodies(), st.integers(0, 12))
def test_the_forecast_counts_each_seat_once(people, seats):
    after = apply_shift(people, compute_substitute_changes(people))
    quorum_forecast = forecast_quorum(after, seats)

    regulars = sum(person.regular for person in after)
    assert quorum_forecast.coming + quorum_forecast.silent <= regulars <= quorum_forecast.seats
    assert quorum_forecast.possible or not quorum_forecast.reached


def test_forecast_text_gives_the_count_and_quorum():
    people = [*(regular(n, answer=YES) for n in range(1, 5)), *(regular(n) for n in range(5, 9))]
    served = [*people[:4], regular(5, answer=NO), *people[5:], substitute(11, answer=REMOTE, serves_for=5)]

    assert forecast_quorum(people, 9).text == "inte beslutsför än: 4 av 9 har svarat att de kommer"
    assert forecast_quorum(served, 0).text == "5 av 8 har svarat att de kommer, beslutsför"
    assert Forecast(1, 9, 2).text == "inte beslutsför: 1 av 9 har svarat att de kommer"


def test_a_quorum_is_possible_until_half_of_the_seats_are_refused():
    assert Forecast(coming=0, seats=8, silent=5).possible
    assert not Forecast(coming=1, seats=8, silent=3).possible


@pytest.mark.parametrize("state", list(MeetingState))
def test_answers_are_taken_from_the_summons_until_the_meeting_opens(state):
    assert accepts_replies(state, DAY, DAY) is (state is MeetingState.SUMMONED)
    assert not accepts_replies(state, DAY, date(2017, 2, 25))


def test_coming_is_in_the_room_or_at_a_distance():
    assert {answer for answer in ReplyAnswer if answer in COMING} == {YES, REMOTE}
