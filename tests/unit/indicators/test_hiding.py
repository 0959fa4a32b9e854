"""No small group can be read, or worked out from what is shown (rule SMALL)."""

from itertools import product

from hypothesis import given
from hypothesis import strategies as st

from app.figures.domain import GENDERS, Gender
from app.indicators.domain.hiding import Place, hidden

A, B, C = map(Place, "ABC")
WOMEN, MEN, NOT_STATED = GENDERS


def test_rule_small_the_neighbour_that_would_reveal_a_group_is_hidden_with_it():
    grid = {(A, WOMEN): 43, (A, MEN): 20, (A, NOT_STATED): 4}
    assert hidden(grid, 10) == {MEN, NOT_STATED}
    assert hidden(grid, 4) == set()


def test_rule_small_an_initiative_less_the_women_is_never_one_man():
    assert hidden({(A, WOMEN): 12, (A, MEN): 1, (B, MEN): 14}, 10) == {A, B}
    assert hidden({(A, WOMEN): 12, (B, MEN): 14}, 10) == set()


@given(st.lists(st.sampled_from([0, 0, 0, 1, 2, 4, 9, 12, 30]), min_size=9, max_size=9))
def test_rule_small_no_sum_or_difference_of_what_is_shown_is_a_small_group(answers):
    grid = dict(zip(product((A, B, C), GENDERS), answers, strict=True))
    gone = hidden(grid, 10)
    shown = [one for one in (Gender.ALL, *GENDERS, A, B, C) if one not in gone]

    for signs in product((-1, 0, 1), repeat=len(shown)):
        weight = dict(zip(shown, signs, strict=True))
        touched = sum(
            n for cell, n in grid.items() if sum(weight.get(one, 0) for one in (*cell, Gender.ALL))
        )
        assert touched == 0 or touched >= 10
    assert hidden(grid, 3) <= gone
