"""Money is whole öre; what people write is read exactly or refused."""

from decimal import Decimal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.kernel.core import money
from app.kernel.core.errors import DomainError


def test_an_amount_is_written_with_hard_spaces_and_a_real_minus():
    assert money.format_kronor(60_000_000) == "600\u00a0000\u00a0kr"
    assert money.format_kronor(-125_050, unit=False) == "\u22121\u00a0250,50"


@given(st.integers(min_value=-(10**14), max_value=10**14))
def test_kronor_and_ore_are_the_same_amount(ore):
    assert money.to_ore(money.to_kronor(ore)) == ore


def test_a_part_of_an_ore_is_refused():
    with pytest.raises(DomainError, match=r"money\.unreadable"):
        money.to_ore(Decimal("0.005"))
