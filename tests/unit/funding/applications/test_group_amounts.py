"""A group's position follows from its amounts."""

import pytest

from app.funding.applications.domain.group_amounts import Share, derive_position, express_position, validate_share
from app.funding.applications.domain.states import Stance
from app.kernel.core.errors import DomainError

APPLIED = {2027: 250_00, 2028: 350_00}


@pytest.mark.parametrize(
    ("share", "position"),
    [
        (Share(), (None, None)),
        (Share(APPLIED), (Stance.GRANT, None)),
        (Share({2027: 250_00}), (Stance.GRANT_IN_PART, 250_00)),
        (Share({2027: 250_00, 2028: 349_99}), (Stance.GRANT_IN_PART, 599_99)),
        (Share({2027: 0}), (Stance.REJECT, None)),
        (Share(APPLIED, Stance.REFER_BACK), (Stance.REFER_BACK, None)),
    ],
)
def test_rule_prep_the_stance_follows_from_the_amounts(share, position):
    validate_share(share, APPLIED)
    assert derive_position(share, APPLIED) == position


@pytest.mark.parametrize(("year", "ore"), [(2027, -1), (2028, 350_01), (2029, 1)])
def test_rule_part_no_year_gets_more_than_is_applied_for(year, ore):
    with pytest.raises(DomainError) as refusal:
        validate_share(Share({year: ore}), APPLIED)
    assert refusal.value.field == f"ore_{year}"


@pytest.mark.parametrize(
    ("stance", "ore", "applied", "divisible", "share"),
    [
        (None, None, APPLIED, True, Share()),
        (Stance.GRANT, None, APPLIED, True, Share(APPLIED)),
        (Stance.REJECT, None, APPLIED, True, Share({2027: 0, 2028: 0})),
        (Stance.GRANT_IN_PART, 5, {2027: 9}, True, Share({2027: 5})),
        (Stance.GRANT_IN_PART, 5, APPLIED, True, Share()),
        (Stance.GRANT, None, {}, False, Share(chosen=Stance.GRANT)),
    ],
)
def test_an_older_position_is_shown_as_amounts_unless_they_would_be_guessed(stance, ore, applied, divisible, share):
    assert express_position(stance, ore, applied, divisible=divisible) == share
