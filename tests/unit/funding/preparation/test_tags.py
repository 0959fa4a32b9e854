"""The state tags of opinions."""

import pytest

from app.funding.applications.domain.states import OpinionState, Stance
from app.funding.preparation import domain


@pytest.mark.parametrize(
    ("state", "stance", "is_round_open", "tag"),
    [
        (OpinionState.OPEN, Stance.GRANT, True, ("coming", "Väntar")),
        (OpinionState.OPEN, None, False, ("skipped", "Inte lämnat")),
        (OpinionState.RECUSED, None, True, ("skipped", "Jäv")),
        (OpinionState.SENT, Stance.GRANT, True, ("done", "Tillstyrker")),
        (OpinionState.SENT, Stance.REJECT, False, ("rejected", "Avstyrker")),
        (OpinionState.SENT, Stance.GRANT_IN_PART, True, ("warning", "Tillstyrker delvis")),
    ],
)
def test_an_opinion_shows_its_stance_only_when_it_is_sent(state, stance, is_round_open, tag):
    assert domain.choose_opinion_tag(state, stance, is_round_open=is_round_open) == tag
