"""Measure pages and documents against a floor taken in the same run, and note the ratios.

Times vary between machines, the ratios hardly do; so the budgets are ratios.
"""

import os
import platform
import tempfile
from collections.abc import Sequence
from pathlib import Path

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
    saving,
    start,
    waiting,
)

LOG = ROOT / "docs/development/benchmarks.md"
MEASURED = "## Pages and documents"


def main() -> None:
    """Run all benchmarks and write the report."""
    with tempfile.TemporaryDirectory() as folder:
        rows = [
            *pages.measure(Path(folder)),
            *pages.measure_years(Path(folder)),
            *file_search.measure(Path(folder)),
            importing.measure(Path(folder)),
            *saving.measure(Path(folder) / "saving"),
            *start.measure(Path(folder) / "start"),
            *documents.measure(),
            packets.measure(Path(folder) / "packet"),
            *pdf.measure(),
            waiting.measure(Path(folder) / "waiting"),
        ]
        every_page = crawl.measure_all_pages(Path(folder))
    write_report(rows, every_page)


def write_report(rows: Sequence[BenchRow], every_page: Sequence[str] = ()) -> None:
    """Print the table, and replace the previous one in docs/development/benchmarks.md."""
    head = [
        MEASURED,
        "",
        f"Python {platform.python_version()}, {platform.machine()}, {os.cpu_count()} cores",
        "",
        "| what | floor, ms | Klubba, ms | ratio | budget | within | note |",
        "|---|---:|---:|---:|---:|---|---|",
    ]
    tail = ["", "## The slowest pages", "", *every_page] if every_page else []
    table = "\n".join([*head, *(row.line() for row in rows), *tail]) + "\n"
    print(table)
    before, _, _ = LOG.read_text(encoding="utf-8").partition(MEASURED)
    LOG.write_text(before + table, encoding="utf-8")
