"""The benchmark writes its tables, and fails when anything is over its budget."""

import click
import pytest

from app.devtools.bench import BenchRow, reference, report

FAST = BenchRow("list", 1.0, 7.0, 7)


@pytest.fixture
def log(tmp_path):
    file = tmp_path / "benchmarks.md"
    file.write_text(f"Method\n\n{report.MEASURED}\n\nEarlier figures\n", encoding="utf-8")
    return file


def test_figures_replace_the_earlier_ones(log):
    report.write_report(log, [FAST], [], [])

    text = log.read_text(encoding="utf-8")
    assert text.startswith("Method\n")
    assert "| list | 1.0 | 7.0 | 7 | yes |" in text
    assert "Earlier figures" not in text


@pytest.mark.parametrize(
    ("rows", "slowest_pages", "faults"),
    [
        ([FAST, BenchRow("culprit", 1.0, 7.1, 7)], [], []),
        ([BenchRow("culprit", 1.0, 2.0, 7, keeps_limits=False)], [], []),
        ([BenchRow.relative("culprit", 2.0, 6.1, 3, "")], [], []),
        ([FAST], [BenchRow("culprit", 1.0, 24.0, 23)], []),
        ([FAST], [], ["culprit"]),
    ],
)
def test_a_miss_fails_the_command_after_the_figures_are_written(log, rows, slowest_pages, faults):
    with pytest.raises(click.ClickException, match=r"^Over budget: culprit$"):
        report.write_report(log, rows, slowest_pages, faults)

    assert "culprit" in log.read_text(encoding="utf-8")


@pytest.mark.parametrize(("slowness", "expected"), [(2.0, 30.0), (1.0, 60.0), (0.5, 60.0)])
def test_only_a_slow_machines_time_is_scaled(slowness, expected):
    assert reference.scale(60.0, slowness) == expected


def test_an_unknown_part_is_refused_with_the_names_of_the_others():
    with pytest.raises(click.UsageError, match=r"^No part sidor\. There are: meeting, .*, crawl\.$"):
        report.main(["word", "sidor"])
