"""The forms of body names in running text."""

import pytest

from app.association.organisation.domain.bodies import format_genitive, format_mid_sentence


@pytest.mark.parametrize(
    ("name", "expected", "genitive"),
    [
        ("Styrelsen", "styrelsen", "styrelsens"),
        ("Arbetsutskottet (AU)", "arbetsutskottet", "arbetsutskottets"),
        ("LSG", "LSG", "LSG:s"),
        ("AU Väst", "AU Väst", "AU Västs"),
        ("Presidiet för Norrsjö", "presidiet för Norrsjö", "presidiet för Norrsjös"),
    ],
)
def test_body_name_in_text_drops_its_abbreviation(name, expected, genitive):
    assert (format_mid_sentence(name), format_genitive(format_mid_sentence(name))) == (expected, genitive)
