"""What a tick in the attendance list beside a § changes."""

from app.meetings.minutes.domain.attendance.arrivals import can_replace_throughout, with_presence_from
from app.meetings.minutes.domain.terms import ChangeKind
from tests.unit.meetings.minutes.people import AKE, GORAN, KARIN, ULLA, board, change, minutes, person


def test_a_tick_for_somebody_who_is_already_present_changes_nothing():
    karin = person(KARIN)
    assert with_presence_from(karin, 3, present=True) is karin


def test_a_tick_cannot_contradict_a_recorded_span_of_absence():
    karin = person(KARIN, change(ChangeKind.ABSENT, 1, 4))
    assert with_presence_from(karin, 1, present=True) is None


def test_a_seat_that_has_a_substitute_for_the_whole_meeting_gets_no_second_one():
    goran, ake = person(GORAN, present=False), person(AKE)
    free = minutes(board(goran, ake))
    taken = minutes(board(goran, ake, person(ULLA, replaces_id=GORAN)))

    assert can_replace_throughout(free.table, 1, ake, goran)
    assert not can_replace_throughout(taken.table, 1, ake, goran)
