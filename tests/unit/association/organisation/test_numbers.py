"""Reading the next number as people write it (rule NUM)."""

import pytest

from app.association.organisation.domain.numbers import Numbered, NumberSeries, check_next_number, parse_serial
from app.kernel.core.errors import DomainError


@pytest.mark.parametrize("typed", ["14", "§ 14", "§14.", "2025-14", "Dnr 2025/0014", "14/2025", "14/25", "25:14"])
def test_the_serial_is_read_out_of_a_number_as_the_papers_have_it(typed):
    assert parse_serial(typed, 2025) == 14


@pytest.mark.parametrize("typed", ["fjorton", "2024-14", "14-16", "-14", "1 4", "2025-01-14"])
def test_ambiguous_number_is_not_parsed(typed):
    assert parse_serial(typed, 2025) is None


@pytest.mark.parametrize(("next_number", "code"), [(0, "out_of_range"), (100_000, "out_of_range"), (8, "used")])
def test_rule_num_the_next_number_is_above_those_in_use(next_number, code):
    series = NumberSeries("case:2025", Numbered.CASES, "Nästa", str)
    check_next_number(series, 9, used=8)

    with pytest.raises(DomainError) as refusal:
        check_next_number(series, next_number, used=8)

    assert (refusal.value.code, refusal.value.field) == (f"association.number_{code}", "case_2025")
