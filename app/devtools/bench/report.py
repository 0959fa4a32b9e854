"""Run all benchmarks, and write their tables into the documentation."""

import os
import platform
import tempfile
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cache, partial
from pathlib import Path

import click

from app.config import ROOT
from app.devtools.bench import (
    BenchRow,
    after_meeting,
    annexes,
    crawl,
    documents,
    file_search,
    importing,
    packets,
    pages,
    pdf,
    reference,
    saving,
    start,
    steps,
    waiting,
)
from app.kernel.core import clock

LOG = ROOT / "docs/development/benchmarks.md"
MEASURED = "## Pages and documents"
CRAWL = "crawl"


def main(names: Collection[str] = ()) -> None:
    """Run the named parts, or all, and print each row as it is measured. Only a whole run rewrites the log."""
    rows: list[BenchRow] = []
    slowest_pages: list[BenchRow] = []
    faults: list[str] = []
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        build_aged = cache(partial(_build_aged, folder))
        parts = _map_parts(folder, build_aged)
        if unknown := set(names) - {*parts, CRAWL}:
            raise click.UsageError(f"No part {', '.join(sorted(unknown))}. There are: {', '.join([*parts, CRAWL])}.")
        if not names or CRAWL in names:  # first, since it is the likeliest to fail
            with clock.frozen_at(pages.YEAR_END):
                slowest_pages, faults = crawl.measure_all_pages(*build_aged())
            _echo_rows(slowest_pages)
        for part, measure in parts.items():
            if not names or part in names:
                rows += _echo_rows(measure())
    if names:
        _fail_on_misses([*rows, *slowest_pages], faults)
    else:
        write_report(LOG, rows, slowest_pages, faults)


def _build_aged(folder: Path) -> list[pages.Installation]:
    with clock.frozen_at(pages.YEAR_END):
        return [pages.build_after_years(folder / f"aged-{count}", count) for count in (1, pages.YEARS)]


def _map_parts(
    folder: Path, build_aged: Callable[[], Sequence[pages.Installation]]
) -> dict[str, Callable[[], Iterable[BenchRow]]]:
    return {
        "meeting": lambda: pages.measure_meeting(folder),
        "lists": lambda: pages.measure_lists(build_aged()),
        "year": lambda: pages.measure_years(folder),
        "search": lambda: file_search.measure(folder),
        "import": lambda: [importing.measure(folder)],
        "saving": lambda: [*saving.measure(folder / "saving"), after_meeting.measure(folder / "after-meeting")],
        "steps": lambda: steps.measure(folder / "steps"),
        "start": lambda: start.measure(folder / "start"),
        "annexes": lambda: annexes.measure(folder / "annexes"),
        "word": documents.measure,
        "pdf": lambda: [packets.measure(folder / "packet"), *pdf.measure(), *waiting.measure(folder / "waiting")],
    }


def _echo_rows(rows: Iterable[BenchRow]) -> list[BenchRow]:
    echoed = []
    for row in rows:
        click.echo(row.line())
        echoed.append(row)
    return echoed


def write_report(log: Path, rows: Sequence[BenchRow], slowest_pages: Sequence[BenchRow], faults: Sequence[str]) -> None:
    """Replace the tables of the log; then fail if a budget is missed or the crawl found a fault."""
    machine = f"Python {platform.python_version()}, {platform.machine()}, {os.cpu_count()} cores"
    sections = (
        MEASURED,
        f"{machine}; the reference workload took {reference.measure_slowness(50):.2f} times its usual time.",
        _format_table(rows),
        "## The slowest pages",
        f"Errors, and pages whose statements grow with the years: {'; '.join(faults) or 'none'}.",
        _format_table(slowest_pages),
    )
    text = "\n\n".join(sections) + "\n"
    before, _, _ = log.read_text(encoding="utf-8").partition(MEASURED)
    log.write_text(before + text, encoding="utf-8")
    _fail_on_misses([*rows, *slowest_pages], faults)


def _fail_on_misses(rows: Sequence[BenchRow], faults: Sequence[str]) -> None:
    if misses := [*(row.label for row in rows if not row.is_within), *faults]:
        raise click.ClickException(f"Over budget: {'; '.join(misses)}")


def _format_table(rows: Sequence[BenchRow]) -> str:
    head = "| what | floor, ms | Klubba, ms | budget, ms | within | note |\n|---|---:|---:|---:|---|---|"
    return "\n".join([head, *(row.line() for row in rows)])
