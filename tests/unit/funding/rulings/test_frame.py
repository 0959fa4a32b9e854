"""The room in the frame, year by year (rule FRAME)."""

import pytest

from app.funding.rulings.domain.frame import FrameFacts, FrameImpact, compute_frame_years


def test_rule_frame_room_is_frame_less_decided_and_reserved():
    """Rule FRAME: each amount is counted once, also when it is reserved and on an agenda."""
    facts = FrameFacts(
        frames={2017: 1000, 2018: 100},
        decided={2017: 300},
        reserved={2017: 200},
        reserved_on_agenda={2017: 50},
        on_agenda={2017: 50, 2018: 80},
        here={2017: 400, 2018: 30},
        here_reserved={2017: 200},
    )
    first_year, second_year, third_year, fourth_year = compute_frame_years(facts, first=2017)
    assert (first_year.room, first_year.if_agenda, first_year.if_here) == (450, 450, 250)
    assert first_year.elsewhere == 0  # what is reserved is for the application itself
    assert (
        first_year.if_here
        == first_year.frame - first_year.decided - first_year.elsewhere - first_year.on_agenda - first_year.here
    )
    assert (second_year.room, second_year.if_agenda, second_year.if_here) == (100, 20, -10)
    assert (first_year.warning, second_year.warning, third_year.warning, fourth_year.warning) == (
        "",
        "Räcker inte",
        "",
        "",
    )


def test_rule_frame_shows_this_year_the_next_three_and_what_is_asked_for():
    """Rule FRAME."""
    years = compute_frame_years(FrameFacts(), first=2017, years={2023})
    assert [frame_year.year for frame_year in years] == [2017, 2018, 2019, 2020, 2023]
    assert [frame_year.room for frame_year in years] == [None] * 5


@pytest.mark.parametrize(
    ("facts", "word"),
    [
        (FrameFacts(frames={2017: 1}, decided={2017: 2}), "Överskriden"),
        (FrameFacts(frames={2017: 1}, on_agenda={2017: 2}), "Räcker inte"),
        (FrameFacts(frames={2017: 1}, here={2017: 2}), "Räcker inte"),
        (FrameFacts(frames={2017: 2}, here={2017: 2}), ""),
        (FrameFacts(here={2017: 1}), "Ram saknas"),
        (FrameFacts(on_agenda={2017: 1}), "Ram saknas"),
        (FrameFacts(decided={2017: 1}), "Ram saknas"),
        (FrameFacts(), ""),
    ],
)
def test_rule_frame_warns_in_a_word(facts, word):
    """Rule FRAME."""
    assert compute_frame_years(facts, first=2017)[0].warning == word


@pytest.mark.parametrize(("before", "word"), [(None, "Ram saknas"), (-1, "Överskriden"), (0, "Räcker inte"), (5, "")])
def test_a_brief_warns_of_what_is_left_before_the_application(before, word):
    assert FrameImpact(2017, frame=100, before=before, applied=10, proposed=5).warning == word


@pytest.mark.parametrize(
    ("frames", "with_here", "expected"),
    [
        ({}, True, "ingen ram är registrerad."),
        ({2017: 250_00}, True, "50\xa0kr mer är beslutat och reserverat än ramen."),
        ({2017: 300_00}, True, "120\xa0kr saknas om allt på dagordningen och det här beviljas."),
        ({2017: 300_00}, False, "80\xa0kr saknas om allt på dagordningen beviljas."),
    ],
)
def test_a_shortfall_is_explained_with_its_amount(frames, with_here, expected):
    facts = FrameFacts(frames=frames, decided={2017: 300_00}, on_agenda={2017: 80_00}, here={2017: 40_00})

    assert compute_frame_years(facts, first=2017)[0].describe_shortfall(with_here=with_here) == expected


def test_what_the_decisions_granted_beyond_the_years_sum_has_been_returned():
    year = compute_frame_years(FrameFacts(decided={2017: 300}), first=2017)[0]

    assert year.compute_returned([250, 100, -20]) == -30
