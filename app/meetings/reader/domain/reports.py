"""Convert the stored data of a generated report (document kind ``rapport``) into parts for a web page. Pure.

The data is the list of blocks that fills the Word template, with Swedish keys: ``rubrik1``–``rubrik4`` (headings),
``stycke`` and ``ingress`` (text), ``tabellrubrik`` (a caption) with its ``uppstallning`` (a table or chart),
``anmarkning`` (a remark) and ``bild`` (a picture). A chart becomes a table with bars.
"""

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
    repeats_heading: bool = False  # the caption only repeats the heading above it
    grid: Grid | None = None
    remark: str = ""
    picture: str = ""


def iter_report_parts(blocks: Iterable[Block], numbers: Mapping[int, str]) -> Iterator[ReportPart]:
    """Yield the parts of a report's ``kapitel`` or ``bilagor``. ``numbers`` has the headings' numbers by bookmark."""
    for is_prose, run in groupby(blocks, key=_is_prose):
        if is_prose:  # consecutive blocks of text make one part, and a lead paragraph is shown as a plain one
            yield ReportPart(blocks=[{"stycke": block["ingress"]} if block.get("ingress") else block for block in run])
        else:
            yield from (_read_part(block, numbers) for block in run)


def _is_prose(block: Block) -> bool:
    return not any(block.get(key) for key in _NOT_PROSE)


def map_heading_numbers(data: Block) -> dict[int, str]:
    """Map bookmarks to heading numbers, from the table of contents. Only a report with a front page has one."""
    if not data.get("framsida"):
        return {}
    contents = data.get("innehall") or ()
    return {entry["bokmarke"]: entry["nummer"] for row in contents for entry in row.get("poster", ())}


def _read_part(block: Block, numbers: Mapping[int, str]) -> ReportPart:
    for level, key in enumerate(_HEADINGS, start=1):
        if block.get(key):
            number = numbers.get(block.get("bokmarke", 0), "")
            return ReportPart(heading=f"{number} {block[key]}".strip(), level=level)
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
    """Read a row's ``stapel``: (start, length) for a plain bar, or (start, length, outline, mark) for a gauge."""
    return Gauge(filled=bar[1], outline=bar[2], mark=bar[3] or None) if bar[2:] else None


def _read_table(table: Block) -> Grid:
    """Read a table. A column that holds only bars (``staplar``) is left out, and its bars go with the rows."""
    columns = table["kolumner"]
    text_indexes = [index for index, column in enumerate(columns) if not column.get("staplar")]
    rows = []
    for row in table["rader"]:
        cells = [row["celler"][index] for index in text_indexes]
        bar = row.get("stapel") or ()
        bars = [(bar[0], bar[1])] if bar else []
        is_heading = bool(row.get("rubrikrad"))
        rows.append(GridRow(cells, bars, is_heading, is_sum=bool(row.get("summa")), gauge=_read_gauge(bar)))
    headings = [(columns[index]["rubrik"], columns[index]["tal"]) for index in text_indexes]
    # A column of bars shows the numbers of the column before it, and is named after that one.
    series = [columns[index - 1]["rubrik"] for index in range(len(columns)) if index not in text_indexes]
    return Grid(headings, rows, series[:1])


def _read_chart(chart: Block) -> Grid:
    """Read a chart as a table with a row for each label, and a column and a bar for each series."""
    all_series = chart["serier"]
    values = [0, 100] if chart.get("procent") else [0]  # the scale always includes these
    for series in all_series:
        values += [value or 0 for value in series["varden"]]
    lowest = min(values)
    scale = (max(values) - lowest) or 1

    def to_bar(value: float) -> Span:
        return int(100 * (min(value, 0) - lowest) / scale), ceil(100 * abs(value) / scale)

    rows = []
    for index, label in enumerate(chart["etiketter"]):
        texts = [series["texter"][index] for series in all_series]
        bars = [to_bar(series["varden"][index] or 0) for series in all_series]
        rows.append(GridRow([label, *texts], bars))
    names = [series["rubrik"] for series in all_series]
    label_heading = "År" if all(map(_YEAR.match, chart["etiketter"])) else ""  # the data has no heading for the labels
    return Grid([(label_heading, False), *((name, True) for name in names)], rows, names)
