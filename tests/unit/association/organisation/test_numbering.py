"""Patterns of § numbers body by body and year by year (rule NUM)."""

import pytest

from app.association.organisation.domain.charter import Charter, diff_from_defaults
from app.association.organisation.domain.number_patterns import (
    BodyPattern,
    check_pattern,
    fill_pattern,
    find_body_pattern,
    format_pattern_for_display,
    list_reformatted_series,
    parse_typed_pattern,
)
from app.kernel.core.errors import DomainError

BOARD, GROUP = 1, 2
PATTERNS = (BodyPattern(BOARD, 2025, "§ {number}/{year}"), BodyPattern(BOARD, 2027, "Nvsf {number}"))
CHARTER = Charter(paragraph_pattern="§ {number}", paragraph_patterns=PATTERNS)


@pytest.mark.parametrize(
    ("body_id", "year", "pattern"),
    [
        (BOARD, 2024, "§ {number}"),
        (BOARD, 2025, "§ {number}/{year}"),
        (BOARD, 2026, "§ {number}/{year}"),
        (BOARD, 2030, "Nvsf {number}"),
        (GROUP, 2026, "§ {number}"),
    ],
)
def test_rule_num_a_bodys_own_pattern_holds_from_its_year(body_id, year, pattern):
    assert CHARTER.get_paragraph_pattern(body_id, year) == pattern


def test_rule_num_body_without_a_pattern_uses_the_default():
    assert find_body_pattern(PATTERNS, GROUP, 2026) is None
    assert find_body_pattern((), BOARD, 2026) is None


@pytest.mark.parametrize(
    ("pattern", "text"),
    [
        ("§ {number}", "§ 63"),
        ("§ {number}/{year}", "§ 63/2026"),
        ("Nvsf {number}", "Nvsf 63"),
        ("§ {number:4d}", "§ 0063"),
        ("§ {number}/{year:02d}", "§ 63/26"),
        ("§ {number:03d}/{year:04d}", "§ 063/2026"),
    ],
)
def test_rule_num_a_number_reads_as_the_pattern_says(pattern, text):
    assert fill_pattern(pattern, "63", 2026) == text


def test_rule_num_only_series_that_would_read_in_another_way_are_renumbered():
    used_series = [(BOARD, 2024), (BOARD, 2026), (GROUP, 2026)]

    assert list_reformatted_series(PATTERNS, PATTERNS, used_series) == []
    assert list_reformatted_series(PATTERNS, PATTERNS[1:], used_series) == [(BOARD, 2026)]
    same = BodyPattern(BOARD, 2026, "§ {number}/{year}")
    assert list_reformatted_series(PATTERNS, [*PATTERNS, same], used_series) == []
    assert list_reformatted_series((), [BodyPattern(GROUP, 2020, "LSG {number}")], used_series) == [(GROUP, 2026)]


@pytest.mark.parametrize(
    "written", ["§ {nummer}/{år:2}", "{år}:{nummer:3}", "§ {nummer:x}", "§ {nummer}/{år:3}", "{år}"]
)
def test_rule_num_what_is_accepted_as_a_pattern_leaves_no_braces_in_a_number(written):
    stored = parse_typed_pattern(written)
    try:
        check_pattern("pattern", stored)
    except DomainError:
        return
    assert not set("{}") & set(fill_pattern(stored, "1", 2026))


def test_rule_num_broken_pattern_can_be_replaced_without_renumbering():
    broken, mended = (BodyPattern(BOARD, 2026, "§ {number:x}"), BodyPattern(BOARD, 2026, "§ {number}"))
    assert list_reformatted_series([broken], [mended], [(BOARD, 2026)]) == []


def test_patterns_of_bodies_are_no_settings():
    assert diff_from_defaults(CHARTER) == {}


def test_a_pattern_is_written_in_swedish():
    stored = parse_typed_pattern("§ {nummer}/{år}")

    assert stored == "§ {number}/{year}"
    assert format_pattern_for_display(stored) == "§ {nummer}/{år}"


@pytest.mark.parametrize(
    "pattern",
    [
        "§",
        "§ {nummer",
        "§ {serial}",
        "{number:%%}",
        "§ {number:x}",
        "§ {number!r}",
        "§ {number}/{year:03d}",
        "§ {number}}",
        "§ {{{number}}}",
    ],
)
def test_rule_num_invalid_pattern_is_refused(pattern):
    with pytest.raises(DomainError) as refusal:
        check_pattern("pattern", pattern)

    assert refusal.value.field == "pattern"
