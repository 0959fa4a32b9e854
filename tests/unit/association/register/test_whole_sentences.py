"""Which typed proposals read wrongly after "att"."""

import pytest

from app.association.register.domain.wording import is_whole_sentence


@pytest.mark.parametrize("clause", ["Styrelsen antar planen.", "Styrelsen antar planen", "Ansökan avslås."])
def test_a_sentence_with_its_own_subject_is_whole(clause):
    assert is_whole_sentence(clause)


@pytest.mark.parametrize(
    "clause", ["anta planen", "Anta planen.", "Till ordförande utse Eva.", "Umeå får bidraget", ""]
)
def test_a_clause_that_fits_is_not(clause):
    assert not is_whole_sentence(clause)
