"""Reads the stored data of a document of the kind ``rapport`` as parts for a page. Pure."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from math import ceil
from typing import Any, NamedTuple

Block = Mapping[str, Any]
Span = tuple[int, int]
"""Where a bar begins and how long it is, in per cent of the width."""

_HEADINGS = ("rubrik1", "rubrik2", "rubrik3", "rubrik4")
_YEAR = re.compile(r"\d{4}(?:,|$)")
_NOT_PROSE = (*_HEADINGS, "tabellrubrik", "anmarkning", "bild")


class Gauge(NamedTuple):
    """A bar, the outline that it is compared with, and a line across them; each in per cent of the width."""

    filled: int
    outline: int
    mark: int | None


class GridRow(NamedTuple):
    cells: list[str]
    bars: list[Span]
    is_heading: bool = False
    is_sum: bool = False
    gauge: Gauge | None = None


class Grid(NamedTuple):
    """A table, or a chart as its table. ``series`` names the bars of each row."""

    columns: list[tuple[str, bool]]  # heading, and whether it holds numbers
    rows: list[GridRow]
    series: list[str]


@dataclass(frozen=True, slots=True)
class ReportPart:
    """One of: a heading, running text, a table under its caption, a remark, or the description of a picture."""

    heading: str = ""
    level: int = 0
    blocks: list[Block] = field(default_factory=list)
    caption: str = ""
    repeats_heading: bool = False
    grid: Grid | None = None
    remark: str = ""
    picture: str = ""


def iter_report_parts(blocks: Iterable[Block], numbers: Mapping[int, str]) -> Iterator[ReportPart]:
    """Yield the parts of ``kapitel`` or ``bilagor``. ``numbers`` are those of the headings, by bookmark."""
    for is_prose, run in groupby(blocks, key=lambda block: not any(map(block.get, _NOT_PROSE))):
        if is_prose:
            yield ReportPart(blocks=[{"stycke": block["ingress"]} if block.get("ingress") else block for block in run])
        else:
            yield from (_read_part(block, numbers) for block in run)


def map_heading_numbers(data: Block) -> dict[int, str]:
    """Return the headings' numbers, which the text may cite, from the table of contents."""
    contents = (data.get("innehall") or ()) if data.get("framsida") else ()
    return {entry["bokmarke"]: entry["nummer"] for row in contents for entry in row.get("poster", ())}


def _read_part(block: Block, numbers: Mapping[int, str]) -> ReportPart:
    for level, key in enumerate(_HEADINGS, start=1):
        if block.get(key):
            return ReportPart(heading=f"{numbers.get(block.get('bokmarke', 0), '')} {block[key]}".strip(), level=level)
    if block.get("bild"):
        return ReportPart(picture=block.get("stycke") or "utan beskrivning")
    if block.get("anmarkning"):
        return ReportPart(remark=block["anmarkning"])
    exhibit = block.get("uppstallning")
    if not exhibit:
        return ReportPart(caption=block["tabellrubrik"])
    grid = _read_chart(exhibit["diagram"]) if "diagram" in exhibit else _read_table(exhibit)
    return ReportPart(caption=block["tabellrubrik"], repeats_heading=bool(exhibit.get("utan_rubrik")), grid=grid)


def _read_gauge(bar: Sequence[int]) -> Gauge | None:
    return Gauge(bar[1], bar[2], bar[3] or None) if bar[2:] else None


def _read_table(table: Block) -> Grid:
    columns = table["kolumner"]
    shown = [index for index, column in enumerate(columns) if not column.get("staplar")]
    rows = [
        GridRow(
            [row["celler"][index] for index in shown],
            [(row["stapel"][0], row["stapel"][1])] if row.get("stapel") else [],
            is_heading=bool(row.get("rubrikrad")),
            is_sum=bool(row.get("summa")),
            gauge=_read_gauge(row.get("stapel") or ()),
        )
        for row in table["rader"]
    ]
    # The bars follow the column whose numbers they show.
    series = [columns[index - 1]["rubrik"] for index in range(len(columns)) if index not in shown]
    return Grid([(columns[index]["rubrik"], columns[index]["tal"]) for index in shown], rows, series[:1])


def _read_chart(chart: Block) -> Grid:
    series = chart["serier"]
    values = [0, 100 if chart.get("procent") else 0, *(value or 0 for line in series for value in line["varden"])]
    lowest = min(values)
    width = (max(values) - lowest) or 1

    def span(value: float) -> Span:
        return int(100 * (min(value, 0) - lowest) / width), ceil(100 * abs(value) / width)

    rows = [
        GridRow(
            [label, *(line["texter"][index] for line in series)], [span(line["varden"][index] or 0) for line in series]
        )
        for index, label in enumerate(chart["etiketter"])
    ]
    names = [line["rubrik"] for line in series]
    first = "År" if all(map(_YEAR.match, chart["etiketter"])) else ""  # the data has no heading for the labels
    return Grid([(first, False), *((name, True) for name in names)], rows, names)
