"""Item numbers are fixed once the summons is sent; starting times."""

from datetime import time

from app.meetings.agenda.domain.items.agenda import compute_item_labels, format_starting_times

NOT_SUBORDINATE = [False] * 9


def test_items_added_after_the_summons_are_lettered_and_sent_numbers_are_kept():
    sent = ["1", "2", "3", "4", "", "", "5"]

    assert compute_item_labels(NOT_SUBORDINATE[:7], sent) == ("1", "2", "3", "4", "4 a", "4 b", "5")


def test_sub_items_of_an_item_added_after_the_summons_keep_their_level():
    subordinate = [False, False, True, True, False, False, True]

    labels = compute_item_labels(subordinate, ["7", "", "", "", "", "8", ""])

    assert labels == ("7", "7 a", "7 a 1", "7 a 2", "7 b", "8", "8 a")
    assert compute_item_labels(subordinate[:4], ["7", "7 a", "", "7 a 1"]) == ("7", "7 a", "7 a 2", "7 a 1")


def test_a_new_item_never_takes_a_letter_that_was_sent():
    assert compute_item_labels(NOT_SUBORDINATE[:4], ["4", "", "4 a", ""]) == ("4", "4 b", "4 a", "4 c")


def test_a_new_item_before_all_others_is_lettered_under_the_first_sent_one():
    assert compute_item_labels(NOT_SUBORDINATE[:3], ["", "1", "2"]) == ("1 a", "1", "2")


def test_items_in_another_order_keep_the_numbers_that_were_sent():
    assert compute_item_labels(NOT_SUBORDINATE[:3], ["1", "3", "2"]) == ("1", "3", "2")


def test_before_the_summons_the_items_are_numbered_in_order():
    assert compute_item_labels([False, False, True], ["", "", ""]) == ("1", "2", "2 a")


def test_starting_times_accumulate_and_appear_only_for_timed_items():
    times = format_starting_times(time(9), [15, None, 60, 30])

    assert times == ("ca kl. 09.00", "", "ca kl. 09.15", "ca kl. 10.15")
