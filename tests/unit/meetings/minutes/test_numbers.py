"""Spans of § numbers, written and read back."""

import pytest

from app.meetings.minutes.domain import terms


@pytest.mark.parametrize("pattern", ["§ {number}", "§ {number}/{year}", "Nvsf {number}"])
@pytest.mark.parametrize("numbers", [{57}, {57, 58, 60}, {1, 3}, {8, 9, 10}])
def test_rule_num_a_span_is_read_back_as_its_numbers(pattern, numbers):
    text = terms.format_runs_label(pattern, terms.group_into_runs(numbers), 2016)

    assert terms.parse_runs_label(pattern, text, 2016) == numbers
    assert numbers <= terms.parse_runs_label("Styrelsen {number}", text, 2016)
