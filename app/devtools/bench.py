"""Measure pages and documents against a floor taken in the same run, and note the ratios.

Times vary between machines, the ratios hardly do; so the budgets are ratios.
"""

import os
import platform
import tempfile
from collections.abc import Sequence
from pathlib import Path

from app.config import ROOT
from app.devtools import bench_documents, bench_figures, bench_packets, bench_pages, bench_pdf
from app.devtools.bench_data import Row
from app.devtools.bench_pages import GROWTH_BUDGET, SEARCHES, YEARS, Page

LOG = ROOT / "docs" / "benchmarks.md"
MEASURED = "## Pages and documents"
PAGE_BUDGET, LIST_BUDGET = 6.0, 8.0  # for whoever opens it first
SEARCH_BUDGET = 60  # ms


def pages(folder: Path) -> list[Row]:
    """Measure the pages; the note of a list tells how it has grown in twenty years."""
    of_meeting, lists = bench_pages.pages(folder)
    return [*map(_page, of_meeting), *(_list(young, old) for young, old in lists.values())]


def years_pages(folder: Path) -> list[Row]:
    """Measure the year's pages; the note tells how each has grown with ten years of figures."""
    return [
        _list(young, old, bench_figures.YEARS) for young, old in bench_pages.years_pages(folder)
    ]


def _page(page: Page) -> Row:
    return Row(page.what, page.floor_ms, page.first_ms, PAGE_BUDGET, page.note)


def _list(young: Page, old: Page, years: int = YEARS) -> Row:
    growth = old.first_ms / young.first_ms
    if old.what in dict(SEARCHES):  # its budget is one of time, since it counts all that it finds
        note = f"{old.note}; {growth:.2f} of its time after one year; budget {SEARCH_BUDGET} ms"
        budget = round(SEARCH_BUDGET / old.floor_ms, 1)
        return Row(f"{old.what}, {years} years", old.floor_ms, old.first_ms, budget, note)
    many = "" if young.statements == old.statements else f", {young.statements} statements then"
    note = f"{old.note}; {growth:.2f} of its time after one year (budget {GROWTH_BUDGET}){many}"
    return Row(f"{old.what}, {years} years", old.floor_ms, old.first_ms, LIST_BUDGET, note)


def main() -> None:
    """Measure everything and note it."""
    with tempfile.TemporaryDirectory() as folder:
        rows = [
            *pages(Path(folder)),
            *years_pages(Path(folder)),
            *bench_documents.measure(),
            bench_packets.measure(Path(folder) / "packet"),
            *bench_pdf.measure(),
        ]
    note(rows)


def note(rows: Sequence[Row]) -> None:
    """Print the table, and put it in the place of the last one in docs/benchmarks.md."""
    head = [
        MEASURED,
        "",
        f"Python {platform.python_version()}, {platform.machine()}, {os.cpu_count()} cores",
        "",
        "| what | floor, ms | Klubba, ms | ratio | budget | within | note |",
        "|---|---:|---:|---:|---:|---|---|",
    ]
    table = "\n".join([*head, *(row.line() for row in rows)]) + "\n"
    print(table)
    before, _, _ = LOG.read_text(encoding="utf-8").partition(MEASURED)
    LOG.write_text(before + table, encoding="utf-8")


if __name__ == "__main__":
    main()
