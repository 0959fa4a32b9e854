"""A first proposal starts from the group's position, and a saved one is held against it."""

import pytest

from app.funding.applications.domain.states import DecisionKind, Stance
from app.funding.rulings.domain.positions import Position, draft_proposal, follow_position
from app.funding.rulings.domain.ruling import AppliedLine, Ruling

SINGLE = [AppliedLine(0, "Medfinansiering", {2027: 600})]
YEARS = [AppliedLine(0, "Medfinansiering", {2027: 300, 2028: 300})]
LINES = [AppliedLine(1, "Lön", {2027: 500}), AppliedLine(2, "Lokal", {2027: 100})]
IN_PART = Position("LSG", Stance.GRANT_IN_PART, 400, "För dyr.")
OPPOSED = Position("LSG", Stance.REJECT, reasons="Överlappar.")
FULL = Ruling(DecisionKind.GRANT, {(2027, 0): 600})


@pytest.mark.parametrize(
    ("position", "lines", "expected"),
    [
        (None, SINGLE, FULL),
        (Position("LSG", Stance.GRANT, reasons="Bra."), SINGLE, FULL),
        (IN_PART, SINGLE, Ruling(DecisionKind.GRANT_IN_PART, {(2027, 0): 400}, reasons="För dyr.")),
        (IN_PART, YEARS, Ruling(DecisionKind.GRANT_IN_PART, reasons="För dyr.")),
        (IN_PART, LINES, Ruling(DecisionKind.GRANT_IN_PART, reasons="För dyr.")),
        (OPPOSED, SINGLE, Ruling(DecisionKind.REJECT, reasons="Överlappar.")),
        (Position("LSG", Stance.REFER_BACK), SINGLE, Ruling(DecisionKind.REFER_BACK)),
    ],
)
def test_a_first_proposal_starts_from_the_position(position, lines, expected):
    assert draft_proposal(position, lines) == expected


@pytest.mark.parametrize(
    ("position", "ruling", "differs"),
    [
        (IN_PART, FULL, True),
        (IN_PART, Ruling(DecisionKind.GRANT_IN_PART, {(2027, 0): 399}), True),
        (IN_PART, Ruling(DecisionKind.GRANT_IN_PART, {(2027, 0): 100, (2028, 0): 300}), False),
        (OPPOSED, FULL, True),
        (OPPOSED, Ruling(DecisionKind.REJECT, reasons="Andra skäl."), False),
        (Position("LSG", Stance.GRANT), FULL, False),
    ],
)
def test_a_proposal_differs_by_verdict_or_total(position, ruling, differs):
    assert position.differs_from(ruling) is differs


@pytest.mark.parametrize(
    ("years", "amounts"),
    [
        ({2027: 600, 2028: 50}, {(2027, 1): 500, (2027, 2): 100, (2028, 1): 50}),
        ({2028: 200}, {(2028, 1): 200}),
        ({2027: 500, 2028: 200}, {}),
    ],
)
def test_a_years_amount_is_placed_only_if_there_is_one_way(years, amounts):
    lines = [AppliedLine(1, "Lön", {2027: 500, 2028: 200}), LINES[1]]
    position = Position("LSG", Stance.GRANT_IN_PART, sum(years.values()), years=years)
    assert draft_proposal(position, lines).amounts == amounts


@pytest.mark.parametrize(
    ("text", "ore", "amounts"), [("Lön", 400, {(2027, 1): 400}), ("Lön", 550, {}), ("Resor", 400, {})]
)
def test_an_earlier_versions_amount_is_placed_only_if_it_still_fits_its_cost(text, ore, amounts):
    position = Position("LSG", Stance.GRANT_IN_PART, ore, supported_lines=[AppliedLine(1, text, {2027: ore})])
    assert draft_proposal(position, LINES).amounts == amounts


@pytest.mark.parametrize(
    ("reasons", "must_check"), [("För dyr.", False), ("Hyran ingår inte.", True), ("Ramen räcker inte.", False)]
)
def test_edited_reasons_stay_and_are_checked_if_the_group_gives_other_new_ones(reasons, must_check):
    own = Ruling(DecisionKind.GRANT_IN_PART, {(2027, 0): 400}, reasons="Ramen räcker inte.")
    after = Position("LSG", Stance.GRANT_IN_PART, 300, reasons)

    expected = Ruling(DecisionKind.GRANT_IN_PART, {(2027, 0): 300}, reasons="Ramen räcker inte.")
    assert follow_position(own, IN_PART, after, tuple(SINGLE)) == (expected, must_check)
