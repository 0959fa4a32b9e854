"""Parse SCB's table of helårsekvivalenter, in any layout from Statistikdatabasen. Pure.

Each number is identified by the labels before it in its row and above it in its column. So one
parser handles variables as rows or as columns, headings in one row or several, and names that are
written only where they change.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

from app.funding.figures.domain.measures import GENDERS, Gender
from app.funding.figures.domain.small_groups import format_count
from app.kernel.core.errors import DomainError
from app.kernel.text import skipped_content
from app.kernel.text.cleaning import clean_line, fold_for_search
from app.reporting.goals.domain import equivalents
from app.reporting.goals.domain.equivalents import DEFAULT_AGES, NATION, Figures, Key, filter_member_regions

MAX_REGIONS = 30
_SUM, _INHABITANTS, _ASSISTANCE = "sum", "inhabitants", "assistance"
_BENEFITS = {
    "sickness": r"sjukpenning\S*",
    "compensation": r"sjuk- och aktivitets\w+",
    "unemployment": r"arbetslöshet\w*",
    "measures": r"arbetsmarknads\w+",
    _ASSISTANCE: r"ekonomiskt bistånd",
    "establishment": r"etablerings\w+",
}
# In the order that they are looked for: "män och kvinnor" is neither of the two.
_VALUES: dict[str, dict[str, str]] = {
    "content": {
        "share": r"andel(?: av befolkningen)?",
        _INHABITANTS: r"folkmängd|befolkning|invånare",
        **_BENEFITS,
        _SUM: r"(?:summa |antal |totalt )?helårsekvivalenter",
    },
    "gender": {
        Gender.ALL: r"(?:män och kvinnor|kvinnor och män)(?: totalt)?|totalt|båda könen",
        Gender.WOMEN: "kvinnor",
        Gender.MEN: "män",
    },
}
_LABEL_PATTERNS = [
    (variable, value, re.compile(rf"(?<![\w-])(?:{pattern})(?![\w-])", re.IGNORECASE))
    for variable, patterns in _VALUES.items()
    for value, pattern in patterns.items()
]
_AGE = re.compile(r"\b(\d\d) ?- ?(\d\d) år", re.IGNORECASE)
_MONTH = re.compile(r"(?<!\w)(20\d\d) ?[m-](0[1-9]|1[0-2])(?:-01(?: 00:00(?::00)?)?)?(?![\w-])", re.IGNORECASE)
_VARIABLE = re.compile("region|kommun|kön|ålder(?:sgrupp)?|månad|tid|tabellinnehåll", re.IGNORECASE)
_TOTAL = re.compile("total|summa|s:a", re.IGNORECASE)  # a row that somebody has added
_NOT_A_NAME = re.compile(r"^[\d+ -]+|[ ,]*(?:\(?\d\)|\*+)?[ ,]*$")  # codes, marks of footnotes
_MISSING = re.compile(r"\.+|…|-")
_INTEGER = re.compile(r"(\d{1,3}(?:[ .,']\d{3})+|\d+)(?:[.,](\d{1,2}|\d{4,}))?")
_VALUE = re.compile(r"[-+]?\d[\d .,']*%?|\.+|…|-")
_HEAD_ROWS = 50
_Labels = dict[str, str]
_Rows = Sequence[Sequence[str]]
_Cell = tuple[int, _Labels, str]
_Months = dict[Key, dict[str, int | None]]


@dataclass(frozen=True, slots=True)
class ParsedScbFile:
    """The figures of an SCB file, with remarks and the content that was not read."""

    figures: Figures
    remarks: tuple[str, ...]
    ages: str
    unread: tuple[str, ...] = ()


@lru_cache(maxsize=1024)
def _parse_labels(cell: str) -> _Labels:
    """Return the variable values that a cell names; any remaining text is a region."""
    labels = {}
    if month := _MONTH.search(cell):
        labels["month"], cell = f"{month[1]}-{month[2]}", _MONTH.sub("", cell)
    if age := _AGE.search(cell):
        labels["age"], cell = f"{age[1]}–{age[2]}", _AGE.sub("", cell)
    for variable, value, pattern in _LABEL_PATTERNS:
        if pattern.search(cell):
            labels.setdefault(variable, value)
            cell = pattern.sub("", cell)
    name = equivalents.extract_place_name(_NOT_A_NAME.sub("", " ".join(cell.split())))
    if name[:1].isalpha() and not (_VARIABLE.fullmatch(name) or _TOTAL.fullmatch(name)):
        labels["region"] = name if name not in {name.upper(), name.lower()} else name.title()
    return labels


def _names_variable_value(cell: str) -> bool:
    """Say whether a cell names a month, an age, a gender or what is counted."""
    return bool(_parse_labels(cell).keys() - {"region"})


def _is_text(cell: str) -> bool:
    return bool(cell) and not _VALUE.fullmatch(cell)


def _flatten_stepped_labels(rows: _Rows) -> _Rows:
    """Move labels that sit on indented rows of their own down to their row of numbers."""
    flattened = [list(row) for row in rows]
    steps: dict[int, list[str]] = {}  # by the column of the row's only cell
    for row in flattened:
        filled_columns = [column for column, cell in enumerate(row) if cell]
        steps = {column: step_row for column, step_row in steps.items() if column < min(filled_columns, default=0)}
        if len(filled_columns) == 1 and _is_text(row[filled_columns[0]]):
            steps[filled_columns[0]] = row
            continue
        for column, above in steps.items() if any(map(_VALUE.fullmatch, row)) else ():
            row[column], above[column] = above[column], ""
        steps = {}
    return flattened


def _find_first_data_row(rows: _Rows) -> int | None:
    """Return the index of the first row with labels and numbers below some headings."""
    has_headings = False
    for index, row in enumerate(rows[:_HEAD_ROWS]):
        if has_headings and any(map(_is_text, row)) and any(map(_VALUE.fullmatch, row)):
            return index
        has_headings = has_headings or any(_names_variable_value(cell) or _VARIABLE.fullmatch(cell) for cell in row[1:])
    return None


def _map_column_labels(rows: _Rows, columns: Iterable[int]) -> dict[int, _Labels]:
    """Return the labels above some columns; a heading applies until the next one."""
    heads: dict[int, _Labels] = {column: {} for column in columns}
    for row in rows:
        current_labels: _Labels = {}
        for column in heads:
            current_labels = _parse_labels(row[column]) if row[column] else current_labels
            heads[column] |= current_labels
    return heads


@dataclass(frozen=True, slots=True)
class _Layout:
    """The columns that label a row, and the labels above each column of numbers."""

    names: Sequence[int]
    region: int | None
    heads: Mapping[int, _Labels]


def _detect_layout(above: _Rows, body: _Rows, places: Collection[str]) -> _Layout:
    first_row = body[0]
    text_columns = [column for column, cell in enumerate(first_row) if _is_text(cell)]
    above = [row for row in above if any(row[text_columns[0] + 1 :])]  # a title heads no column
    label_columns = [column for column in text_columns if _names_variable_value(first_row[column])]
    other_text_columns = [
        column
        for column in text_columns
        if column not in label_columns and not any(_names_variable_value(heading_row[column]) for heading_row in above)
    ]

    def has_known_regions(column: int) -> bool:
        regions = {_parse_labels(row[column]).get("region", "") for row in body}
        return NATION in regions or bool(filter_member_regions(regions, places))

    # Beside the regions there may be somebody's own column of remarks, and SCB's codes.
    region = max(other_text_columns, key=has_known_regions, default=None)
    heads = _map_column_labels(
        above, (column for column in range(len(first_row)) if column not in {*label_columns, *other_text_columns})
    )
    number_columns = {column: head for column, head in heads.items() if head.keys() - {"region"}}
    if region is None or not number_columns:
        number_columns = {column: head for column, head in heads.items() if head}
    return _Layout(label_columns, region, number_columns)


def _read_body(rows: _Rows, places: Collection[str]) -> tuple[list[_Cell], list[str]]:
    """Return the data cells with their row numbers and labels, and the unread content."""
    rows = _flatten_stepped_labels(rows)
    start = _find_first_data_row(rows)
    if start is None:
        return [], []
    width = max(map(len, rows[: start + 1]))
    rows = [[*row, *[""] * (width - len(row))] for row in rows]
    table = [row[:width] for row in rows]
    layout = _detect_layout(table[:start], table[start:], places)
    carried_labels: _Labels = {}
    body: list[_Cell] = []
    unread_rows: list[str] = []
    unused_cells: dict[int, list[str]] = {}
    label_columns = {*layout.names, layout.region}
    # SCB puts the code of a region or gender in the column before it.
    code_columns = {column - 1 for column in label_columns if column}
    used_columns = {*label_columns, *code_columns, *layout.heads}
    for row_number, row in enumerate(rows[start:], start + 1):
        row_labels = [_parse_labels(row[column]) for column in layout.names]
        for labels in row_labels:
            carried_labels |= {key: value for key, value in labels.items() if key != "region"}
        if layout.region is not None and row[layout.region]:
            carried_labels["region"] = _parse_labels(row[layout.region]).get("region", "")
        cells = {column: row[column] for column in layout.heads if row[column]}
        is_fully_labelled = len(row_labels) > 1 and all(_names_variable_value(row[column]) for column in layout.names)
        if not (is_fully_labelled or any(map(_VALUE.fullmatch, cells.values()))):
            continue  # a heading or a footnote
        labelled = {column: layout.heads[column] | carried_labels for column in cells}
        body += [(row_number, labelled[column], cell) for column, cell in cells.items()]
        if unplaced_cells := [
            cells[column] for column in cells if not (_has_month_and_region(labelled[column]) or column in code_columns)
        ]:
            unread_rows.append(skipped_content.describe_row(row_number, [*filter(_is_text, row), *unplaced_cells]))
        for column, cell in enumerate(row):
            if cell and column not in used_columns:
                unused_cells.setdefault(column, []).append(cell)
    headings = dict(enumerate(rows[start - 1]))
    columns = [
        skipped_content.describe_column(headings.get(column, ""), cells) for column, cells in unused_cells.items()
    ]
    return body, [*unread_rows, *columns]


def _has_month_and_region(labels: _Labels) -> bool:
    return bool(labels.get("month") and labels.get("region"))


def _parse_count(row: int, cell: str) -> int | None:
    """Parse a cell to a rounded count; None if marked missing, DomainError if invalid."""
    if _MISSING.fullmatch(cell):
        return None
    match = _INTEGER.fullmatch(cell)
    if match is None or len(digits := re.sub(r"\D", "", match[1])) > 9:  # noqa: PLR2004
        raise DomainError("equivalents.unreadable", field="file", row=row, text=cell[:40])
    return int(digits) + ((match[2] or "0") >= "5")


def _describe_key(key: Key) -> str:
    region, gender, year, month = key
    gender_text = GENDERS.get(gender, "alla").lower()
    return f"{region}, {gender_text}, {equivalents.format_months(year, [month])}"


def _missing_data_error(missing: str) -> DomainError:
    return DomainError("equivalents.lacks", field="file", what=missing)


def _list_ages(rows: _Rows, cells: Sequence[_Cell]) -> list[str]:
    """Return the age spans that the numbers are labelled with, or else those in the title."""
    labelled = [labels["age"] for _, labels, _ in cells if "age" in labels]
    title = " ".join(cell for row in rows[: _find_first_data_row(rows) or 0] for cell in row)
    return list(dict.fromkeys(labelled or ("–".join(span) for span in _AGE.findall(title))))


def _group_by_month(cells: Sequence[_Cell], ages: str) -> _Months:
    """Group one age span's counts by region, gender and month; reject conflicts."""
    months: _Months = {}
    seen_variables: set[str] = set()
    for row_number, labels, cell in cells:
        seen_variables |= labels.keys()
        content = labels.get("content", "share")
        if not _has_month_and_region(labels) or labels.get("age", ages) != ages:
            continue
        year, month = map(int, labels["month"].split("-"))
        key = labels["region"], Gender(labels.get("gender", Gender.ALL)), year, month
        counts = months.setdefault(key, {})
        count = None if content == "share" else _parse_count(row_number, cell)
        if counts.setdefault(content, count) != count:
            raise DomainError("equivalents.twice", field="file", what=_describe_key(key), row=row_number)
    if "month" not in seen_variables:
        raise DomainError("equivalents.no_table", field="file")
    if not months:
        raise _missing_data_error("kommunernas namn")
    return months


def _total_equivalents(contents: dict[str, int | None]) -> int | None:
    """Return the stated sum, or else the sum of all six benefits; None if incomplete."""
    benefits = [value for name in _BENEFITS if (value := contents.get(name)) is not None]
    return contents.get(_SUM, sum(benefits) if len(benefits) == len(_BENEFITS) else None)


def _find_unreported(months: _Months) -> list[Key]:
    """Return the figures whose sum lacks ekonomiskt bistånd.

    SCB writes 0 for a month that the kommun has not reported. A 0 for one gender is a true count
    when the other has some.
    """
    reported = {(key[0], *key[2:]) for key, counts in months.items() if counts.get(_ASSISTANCE)}
    return [
        key for key, counts in months.items() if counts.get(_ASSISTANCE) == 0 and (key[0], *key[2:]) not in reported
    ]


def _describe_keys(keys: Sequence[Key]) -> str:
    return _describe_key(keys[0]) + (f" och {len(keys) - 1} till" if keys[1:] else "")


def _describe_gaps(months: _Months, figures: Figures, unreported: Sequence[Key]) -> Iterator[str]:
    """Yield remarks on missing months and on unreported or absent ekonomiskt bistånd."""
    explained = {*figures, *unreported}
    if gaps := [key for key in months if key not in explained]:
        yield f"Filen saknar uppgift för {_describe_keys(gaps)}."
    if unreported:
        yield (
            f"Ekonomiskt bistånd är 0 för {_describe_keys(unreported)}. SCB skriver 0 när kommunen "
            "inte har rapporterat. Summan är då för låg, så månaden räknas inte."
        )
    if not any(_ASSISTANCE in counts for counts in months.values()):
        yield (
            "Filen saknar Ekonomiskt bistånd, så det går inte att se om alla kommuner har "
            "rapporterat alla månader. Andelen kan vara för låg. Välj det också i "
            "Statistikdatabasen och läs in en ny fil."
        )


def parse_scb_table(rows: _Rows, places: Collection[str], preferred_ages: str = DEFAULT_AGES) -> ParsedScbFile:
    """Parse the rows of an SCB file; ``places`` are the association's kommuner.

    Of several age spans, ``preferred_ages`` is read if it is among them.

    Raises:
        DomainError: on ``file``, naming what is missing or cannot be right.
    """
    rows = [[clean_line(fold_for_search(cell)) for cell in row] for row in rows]
    cells, unread_content = _read_body(rows, places)
    spans = _list_ages(rows, cells)
    ages = spans[0] if spans and preferred_ages not in spans else preferred_ages
    months = _group_by_month(cells, ages)
    regions = list(dict.fromkeys(key[0] for key in months))
    member_regions, remarks = filter_member_regions(regions, places), []
    if len(regions) > MAX_REGIONS:
        if not member_regions:
            raise DomainError("equivalents.too_many", field="file", most=MAX_REGIONS)
        months = {key: counts for key, counts in months.items() if key[0] in {*member_regions, NATION}}
        remarks.append(f"Av filens {len(regions)} regioner tas bara era kommuner och riket med.")
    pairs = {key: (_total_equivalents(counts), counts.get(_INHABITANTS)) for key, counts in months.items()}
    figures = {key: (count, whole) for key, (count, whole) in pairs.items() if count and whole}
    if not figures:
        has_counts = any(count for count, _ in pairs.values())
        raise _missing_data_error("”Folkmängd”" if has_counts else "”Summa helårsekvivalenter”")
    for key, (count, whole) in figures.items():
        if count > whole:
            message_params = {"what": _describe_key(key), "count": format_count(count), "whole": format_count(whole)}
            raise DomainError("equivalents.over_whole", field="file", **message_params)
    unreported = _find_unreported(months)
    for key in unreported:
        figures.pop(key, None)
    if not figures:
        raise DomainError("equivalents.unreported", field="file")
    remarks += _describe_gaps(months, figures, unreported)
    if len(spans) != 1:
        cause = "har flera åldersgrupper" if spans else "anger ingen åldersgrupp"
        remarks.append(f"Filen {cause}. Den läses som {ages} år.")
    remarks += [
        f"{place} kommun finns inte i filen." for place in places if not filter_member_regions(regions, [place])
    ]
    return ParsedScbFile(figures, tuple(remarks), ages, tuple(unread_content))
