"""The number of ordinary seats on a day (rule F13)."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation.domain.board_size import BoardRegister, BoardSize, Confirmation, Membership, Tenure
from app.association.organisation.domain.charter import Charter

START = date(2023, 4, 1)
END = date(2027, 3, 31)
NEW_TERM = date(2027, 4, 1)
DAY = date(2026, 12, 29)
MEMBERS = tuple(Membership(member, date.min, date.max) for member in (1, 2, 3))
# Member 3 has two seats.
SITTING = tuple(Tenure(member, person, START, END) for person, member in enumerate((1, 2, 3, 3)))
BOARD = BoardRegister(Charter(), MEMBERS, SITTING)
CONFIRMED = replace(BOARD, confirmations=(Confirmation(START, 5),))


def test_rule_f13_seats_stay_when_their_holders_resign():
    resigned = [replace(tenure, last_day=date(2026, 12, 27)) for tenure in SITTING[1:3]]
    register = replace(BOARD, tenures=(SITTING[0], *resigned, SITTING[3]))
    assert register.count_seats(DAY) == BoardSize(4, is_confirmed=False, vacant_member_ids=(2, 3))


def test_a_member_without_any_history_has_one_seat():
    assert replace(BOARD, tenures=SITTING[1:]).count_seats(DAY) == BoardSize(
        4, is_confirmed=False, vacant_member_ids=(1,)
    )


def test_an_overlap_at_a_handover_adds_no_seat():
    handover = (replace(SITTING[0], last_day=date(2025, 1, 15)), Tenure(1, 9, date(2025, 1, 1), END))
    register = replace(BOARD, tenures=(*handover, *SITTING[1:]), confirmations=(Confirmation(START, 4),))
    assert register.count_seats(DAY) == BoardSize(4, is_confirmed=True)
    assert replace(register, confirmations=()).count_seats(DAY).seats == 4


def test_a_seat_that_is_added_is_not_counted_before_it_began():
    added = date(2025, 1, 1)
    register = replace(BOARD, tenures=(*SITTING, Tenure(1, 9, added, END)))
    assert [register.count_seats(day).seats for day in (date(2024, 12, 31), added)] == [4, 5]
    assert register.suggest_first_day(DAY) == added


def test_a_new_term_keeps_the_last_terms_seats_and_a_confirmed_number():
    assert [register.count_seats(NEW_TERM).seats for register in (BOARD, CONFIRMED)] == [4, 5]
    assert BOARD.count_seats(date(2031, 4, 1)).seats == 3


def test_a_member_that_joins_at_the_new_term_adds_to_the_last_terms_seats():
    joined = (*MEMBERS, Membership(4, NEW_TERM, date.max))
    register = replace(BOARD, memberships=joined, confirmations=(Confirmation(START, 4),))
    assert register.count_seats(NEW_TERM) == BoardSize(5, is_confirmed=False, vacant_member_ids=(1, 2, 3, 3, 4))


def test_a_seat_that_is_confirmed_away_does_not_return_when_a_member_joins():
    later = date(2028, 1, 1)
    joined = (*MEMBERS, Membership(4, later, date.max))
    register = replace(BOARD, memberships=joined, confirmations=(Confirmation(NEW_TERM, 3),))
    assert [register.count_seats(day).seats for day in (NEW_TERM, later)] == [3, 4]


@pytest.mark.parametrize(
    "stored",
    [{"confirmations": (Confirmation(DAY, 2),)}, {"charter": Charter(board_seats=2), "settings_saved_on": DAY}],
)
def test_rule_f9_fewer_seats_than_members_never_hold(stored):
    register = replace(BOARD, tenures=SITTING[:2], **stored)
    assert register.count_seats(DAY) == BoardSize(3, is_confirmed=False, vacant_member_ids=(3,))


def test_a_confirmed_number_is_not_applied_before_its_first_day():
    register = replace(BOARD, confirmations=(Confirmation(DAY, 7),))
    assert [register.count_seats(day).seats for day in (date(2026, 12, 28), DAY)] == [4, 7]


@pytest.mark.parametrize(
    ("change", "seats"),
    [
        ({"memberships": (*MEMBERS, Membership(4, DAY, date.max))}, 5),
        ({"memberships": (*MEMBERS[1:], Membership(1, date.min, date(2026, 12, 28))), "tenures": SITTING[1:]}, 3),
        ({"tenures": (*SITTING, Tenure(1, 8, DAY, END), Tenure(2, 9, DAY, END))}, 6),
    ],
)
def test_a_confirmation_lapses_when_it_can_no_longer_be_right(change, seats):
    register = replace(CONFIRMED, **change)
    before, after = (register.count_seats(day) for day in (date(2026, 12, 28), DAY))
    assert (before.seats, before.is_confirmed, after.seats, after.is_confirmed) == (5, True, seats, False)


def test_a_number_in_the_settings_is_confirmed_from_the_term_in_which_it_was_saved():
    register = replace(BOARD, charter=Charter(board_seats=6), settings_saved_on=DAY)
    assert register.count_seats(START) == BoardSize(6, is_confirmed=True)
    assert not register.count_seats(date(2023, 3, 31)).is_confirmed
