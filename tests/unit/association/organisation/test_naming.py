"""The forms of body names in running text."""

from __future__ import annotations

import pytest

from app.association.organisation.domain import format_genitive, format_mid_sentence


@pytest.mark.parametrize(
    ("name", "said", "owner"),
    [
        ("Styrelsen", "styrelsen", "styrelsens"),
        ("Arbetsutskottet (AU)", "arbetsutskottet", "arbetsutskottets"),
        ("LSG", "LSG", "LSG:s"),
        ("AU Väst", "AU Väst", "AU Västs"),
        ("Presidiet för Norrsjö", "presidiet för Norrsjö", "presidiet för Norrsjös"),
    ],
)
def test_a_body_is_said_without_its_short_name(name, said, owner):
    assert (format_mid_sentence(name), format_genitive(format_mid_sentence(name))) == (said, owner)
