"""Run all benchmarks, and write their tables into the documentation."""

import os
import platform
import tempfile
from collections.abc import Sequence
from pathlib import Path

import click

from app.config import ROOT
from app.devtools.bench import (
    BenchRow,
    crawl,
    documents,
    file_search,
    importing,
    packets,
    pages,
    pdf,
    pressing,
    reference,
    saving,
    start,
    waiting,
)

LOG = ROOT / "docs/development/benchmarks.md"
MEASURED = "## Pages and documents"


def main() -> None:
    """Run all benchmarks and write the report."""
    with tempfile.TemporaryDirectory() as folder:
        aged = [pages.build_after_years(Path(folder) / f"aged-{count}", count) for count in (1, pages.YEARS)]
        rows = [
            *pages.measure(Path(folder), aged),
            *pages.measure_years(Path(folder)),
            *file_search.measure(Path(folder)),
            importing.measure(Path(folder)),
            *saving.measure(Path(folder) / "saving"),
            pressing.measure(Path(folder) / "pressing"),
            *start.measure(Path(folder) / "start"),
            *documents.measure(),
            packets.measure(Path(folder) / "packet"),
            *pdf.measure(),
            waiting.measure(Path(folder) / "waiting"),
        ]
        slowest_pages, faults = crawl.measure_all_pages(*aged)
    write_report(LOG, rows, slowest_pages, faults)


def write_report(log: Path, rows: Sequence[BenchRow], slowest_pages: Sequence[BenchRow], faults: Sequence[str]) -> None:
    """Print the tables and replace those of the log; then fail if a budget is missed or the crawl found a fault."""
    machine = f"Python {platform.python_version()}, {platform.machine()}, {os.cpu_count()} cores"
    sections = (
        MEASURED,
        f"{machine}; the reference workload took {reference.measure_slowness(50):.2f} times its usual time.",
        _format_table(rows),
        "## The slowest pages",
        f"Errors, and pages whose statements grow with the data: {'; '.join(faults) or 'none'}.",
        _format_table(slowest_pages),
    )
    text = "\n\n".join(sections) + "\n"
    click.echo(text)
    before, _, _ = log.read_text(encoding="utf-8").partition(MEASURED)
    log.write_text(before + text, encoding="utf-8")
    if misses := [*(row.label for row in (*rows, *slowest_pages) if not row.is_within), *faults]:
        raise click.ClickException(f"Over budget: {'; '.join(misses)}")


def _format_table(rows: Sequence[BenchRow]) -> str:
    head = "| what | floor, ms | Klubba, ms | budget, ms | within | note |\n|---|---:|---:|---:|---|---|"
    return "\n".join([head, *(row.line() for row in rows)])
