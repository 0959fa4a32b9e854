"""Parse SCB's table of helårsekvivalenter, in any layout from Statistikdatabasen. Pure.

Each number is identified by the labels before it in its row and above it in its column. So one
parser handles variables as rows or as columns, headings in one row or several, and names that are
written only where they change.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

from app.funding.figures.domain import GENDERS, Gender
from app.funding.figures.domain.display import format_count
from app.kernel.core.errors import DomainError
from app.kernel.text import unread
from app.kernel.text.cleaning import clean_line, fold_for_search
from app.reporting.goals.domain import equivalents
from app.reporting.goals.domain.equivalents import NATION, USUAL_AGES, Figures, Key, among

MOST_REGIONS = 30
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
_WORDS = [
    (variable, value, re.compile(rf"(?<![\w-])(?:{pattern})(?![\w-])", re.IGNORECASE))
    for variable, patterns in _VALUES.items()
    for value, pattern in patterns.items()
]
_AGE = re.compile(r"\b(\d\d) ?- ?(\d\d) år", re.IGNORECASE)
_MONTH = re.compile(
    r"(?<!\w)(20\d\d) ?[m-](0[1-9]|1[0-2])(?:-01(?: 00:00(?::00)?)?)?(?![\w-])", re.IGNORECASE
)
_VARIABLE = re.compile("region|kommun|kön|ålder(?:sgrupp)?|månad|tid|tabellinnehåll", re.IGNORECASE)
_TOTAL = re.compile("total|summa|s:a", re.IGNORECASE)  # a row that somebody has added
_NOT_A_NAME = re.compile(r"^[\d+ -]+|[ ,]*(?:\(?\d\)|\*+)?[ ,]*$")  # codes, marks of footnotes
_MISSING = re.compile(r"\.+|…|-")
_WHOLE = re.compile(r"(\d{1,3}(?:[ .,']\d{3})+|\d+)(?:[.,](\d{1,2}|\d{4,}))?")
_VALUE = re.compile(r"[-+]?\d[\d .,']*%?|\.+|…|-")
_HEAD_ROWS = 50
_Labels = dict[str, str]
_Rows = Sequence[Sequence[str]]
_Cell = tuple[int, _Labels, str]
_Months = dict[Key, dict[str, int | None]]


@dataclass(frozen=True, slots=True)
class Understood:
    """The figures of an SCB file, with remarks and the content that was not read."""

    figures: Figures
    remarks: tuple[str, ...]
    ages: str
    unread: tuple[str, ...] = ()


@lru_cache(maxsize=1024)
def _labels(cell: str) -> _Labels:
    """Return the variable values that a cell names; any remaining text is a region."""
    found = {}
    if month := _MONTH.search(cell):
        found["month"], cell = f"{month[1]}-{month[2]}", _MONTH.sub("", cell)
    if age := _AGE.search(cell):
        found["age"], cell = f"{age[1]}–{age[2]}", _AGE.sub("", cell)
    for variable, value, pattern in _WORDS:
        if pattern.search(cell):
            found.setdefault(variable, value)
            cell = pattern.sub("", cell)
    name = equivalents.place_of(_NOT_A_NAME.sub("", " ".join(cell.split())))
    if name[:1].isalpha() and not (_VARIABLE.fullmatch(name) or _TOTAL.fullmatch(name)):
        found["region"] = name if name not in {name.upper(), name.lower()} else name.title()
    return found


def _is_known(cell: str) -> bool:
    """Say whether a cell names a month, an age, a gender or what is counted."""
    return bool(_labels(cell).keys() - {"region"})


def _is_text(cell: str) -> bool:
    return bool(cell) and not _VALUE.fullmatch(cell)


def _unstepped(rows: _Rows) -> _Rows:
    """Move labels that sit on indented rows of their own down to their row of numbers."""
    found = [list(row) for row in rows]
    steps: dict[int, list[str]] = {}  # by the column of the row's only cell
    for row in found:
        filled = [at for at, cell in enumerate(row) if cell]
        steps = {at: one for at, one in steps.items() if at < min(filled, default=0)}
        if len(filled) == 1 and _is_text(row[filled[0]]):
            steps[filled[0]] = row
            continue
        for at, above in steps.items() if any(map(_VALUE.fullmatch, row)) else ():
            row[at], above[at] = above[at], ""
        steps = {}
    return found


def _first_row(rows: _Rows) -> int | None:
    """Return the index of the first row with labels and numbers below some headings."""
    headed = False
    for n, row in enumerate(rows[:_HEAD_ROWS]):
        if headed and any(map(_is_text, row)) and any(map(_VALUE.fullmatch, row)):
            return n
        headed = headed or any(_is_known(one) or _VARIABLE.fullmatch(one) for one in row[1:])
    return None


def _heads(rows: _Rows, columns: Iterable[int]) -> dict[int, _Labels]:
    """Return the labels above some columns; a heading applies until the next one."""
    heads: dict[int, _Labels] = {at: {} for at in columns}
    for row in rows:
        last: _Labels = {}
        for at in heads:
            last = _labels(row[at]) if row[at] else last
            heads[at] |= last
    return heads


@dataclass(frozen=True, slots=True)
class _Layout:
    """The columns that label a row, and the labels above each column of numbers."""

    names: Sequence[int]
    region: int | None
    heads: Mapping[int, _Labels]


def _layout(above: _Rows, body: _Rows, places: Collection[str]) -> _Layout:
    first = body[0]
    texts = [at for at, cell in enumerate(first) if _is_text(cell)]
    above = [row for row in above if any(row[texts[0] + 1 :])]  # a title heads no column
    names = [at for at in texts if _is_known(first[at])]
    rest = [at for at in texts if at not in names and not any(_is_known(r[at]) for r in above)]

    def is_ours(at: int) -> bool:
        found = {_labels(row[at]).get("region", "") for row in body}
        return NATION in found or bool(among(found, places))

    # Beside the regions there may be somebody's own column of remarks, and SCB's codes.
    region = max(rest, key=is_ours, default=None)
    heads = _heads(above, (at for at in range(len(first)) if at not in {*names, *rest}))
    numbers = {at: head for at, head in heads.items() if head.keys() - {"region"}}
    if region is None or not numbers:
        numbers = {at: head for at, head in heads.items() if head}
    return _Layout(names, region, numbers)


def _read_body(rows: _Rows, places: Collection[str]) -> tuple[list[_Cell], list[str]]:
    """Return the data cells with their row numbers and labels, and the unread content."""
    rows = _unstepped(rows)
    start = _first_row(rows)
    if start is None:
        return [], []
    width = max(map(len, rows[: start + 1]))
    rows = [[*row, *[""] * (width - len(row))] for row in rows]
    table = [row[:width] for row in rows]
    layout = _layout(table[:start], table[start:], places)
    before: _Labels = {}
    body: list[_Cell] = []
    unread_rows: list[str] = []
    spare: dict[int, list[str]] = {}
    naming = {*layout.names, layout.region}
    codes = {at - 1 for at in naming if at}  # SCB's code of a region or a gender stands before it
    used = {*naming, *codes, *layout.heads}
    for n, row in enumerate(rows[start:], start + 1):
        own = [_labels(row[at]) for at in layout.names]
        for labels in own:
            before |= {key: value for key, value in labels.items() if key != "region"}
        if layout.region is not None and row[layout.region]:
            before["region"] = _labels(row[layout.region]).get("region", "")
        cells = {at: row[at] for at in layout.heads if row[at]}
        named = len(own) > 1 and all(_is_known(row[at]) for at in layout.names)
        if not (named or any(map(_VALUE.fullmatch, cells.values()))):
            continue  # a heading or a footnote
        labelled = {at: layout.heads[at] | before for at in cells}
        body += [(n, labelled[at], cell) for at, cell in cells.items()]
        if lost := [cells[at] for at in cells if not (_is_placed(labelled[at]) or at in codes)]:
            unread_rows.append(unread.describe_row(n, [*filter(_is_text, row), *lost]))
        for at, cell in enumerate(row):
            if cell and at not in used:
                spare.setdefault(at, []).append(cell)
    headings = dict(enumerate(rows[start - 1]))
    columns = [unread.describe_column(headings.get(at, ""), cells) for at, cells in spare.items()]
    return body, [*unread_rows, *columns]


def _is_placed(labels: _Labels) -> bool:
    return bool(labels.get("month") and labels.get("region"))


def _count(row: int, cell: str) -> int | None:
    if _MISSING.fullmatch(cell):
        return None
    found = _WHOLE.fullmatch(cell)
    if found is None or len(digits := re.sub(r"\D", "", found[1])) > 9:  # noqa: PLR2004
        raise DomainError("equivalents.unreadable", field="file", row=row, text=cell[:40])
    return int(digits) + ((found[2] or "0") >= "5")


def _named(key: Key) -> str:
    region, gender, year, month = key
    whom = GENDERS.get(gender, "alla").lower()
    return f"{region}, {whom}, {equivalents.months_words(year, [month])}"


def _lacks(what: str) -> DomainError:
    return DomainError("equivalents.lacks", field="file", what=what)


def _list_ages(rows: _Rows, cells: Sequence[_Cell]) -> list[str]:
    """Return the age spans that the numbers are labelled with, or else those in the title."""
    labelled = [labels["age"] for _, labels, _ in cells if "age" in labels]
    title = " ".join(cell for row in rows[: _first_row(rows) or 0] for cell in row)
    return list(dict.fromkeys(labelled or ("–".join(span) for span in _AGE.findall(title))))


def _by_month(cells: Sequence[_Cell], ages: str) -> _Months:
    found: _Months = {}
    seen: set[str] = set()
    for n, labels, cell in cells:
        seen |= labels.keys()
        content = labels.get("content", "share")
        if not _is_placed(labels) or labels.get("age", ages) != ages:
            continue
        year, month = map(int, labels["month"].split("-"))
        key = labels["region"], Gender(labels.get("gender", Gender.ALL)), year, month
        own = found.setdefault(key, {})
        value = None if content == "share" else _count(n, cell)
        if own.setdefault(content, value) != value:
            raise DomainError("equivalents.twice", field="file", what=_named(key), row=n)
    if "month" not in seen:
        raise DomainError("equivalents.no_table", field="file")
    if not found:
        raise _lacks("kommunernas namn")
    return found


def _sum(contents: dict[str, int | None]) -> int | None:
    benefits = [value for name in _BENEFITS if (value := contents.get(name)) is not None]
    return contents.get(_SUM, sum(benefits) if len(benefits) == len(_BENEFITS) else None)


def _find_unreported(months: _Months) -> list[Key]:
    """Return the figures whose sum lacks ekonomiskt bistånd.

    SCB writes 0 for a month that the kommun has not reported. A 0 for one gender is a true count
    when the other has some.
    """
    reported = {(key[0], *key[2:]) for key, counts in months.items() if counts.get(_ASSISTANCE)}
    return [
        key
        for key, counts in months.items()
        if counts.get(_ASSISTANCE) == 0 and (key[0], *key[2:]) not in reported
    ]


def _name_first(keys: Sequence[Key]) -> str:
    return _named(keys[0]) + (f" och {len(keys) - 1} till" if keys[1:] else "")


def _describe_gaps(months: _Months, figures: Figures, unreported: Sequence[Key]) -> Iterator[str]:
    explained = {*figures, *unreported}
    if gaps := [key for key in months if key not in explained]:
        yield f"Filen saknar uppgift för {_name_first(gaps)}."
    if unreported:
        yield (
            f"Ekonomiskt bistånd är 0 för {_name_first(unreported)}. SCB skriver 0 när kommunen "
            "inte har rapporterat. Summan är då för låg, så månaden räknas inte."
        )
    if not any(_ASSISTANCE in counts for counts in months.values()):
        yield (
            "Filen saknar Ekonomiskt bistånd, så det går inte att se om alla kommuner har "
            "rapporterat alla månader. Andelen kan vara för låg. Välj det också i "
            "Statistikdatabasen och läs in en ny fil."
        )


def read(rows: _Rows, places: Collection[str], preferred_ages: str = USUAL_AGES) -> Understood:
    """Parse the rows of an SCB file; ``places`` are the association's kommuner.

    Of several age spans, ``preferred_ages`` is read if it is among them.

    Raises:
        DomainError: on ``file``, naming what is missing or cannot be right.
    """
    rows = [[clean_line(fold_for_search(cell)) for cell in row] for row in rows]
    cells, left_out = _read_body(rows, places)
    spans = _list_ages(rows, cells)
    ages = spans[0] if spans and preferred_ages not in spans else preferred_ages
    months = _by_month(cells, ages)
    regions = list(dict.fromkeys(key[0] for key in months))
    ours, remarks = among(regions, places), []
    if len(regions) > MOST_REGIONS:
        if not ours:
            raise DomainError("equivalents.too_many", field="file", most=MOST_REGIONS)
        months = {key: own for key, own in months.items() if key[0] in {*ours, NATION}}
        remarks.append(f"Av filens {len(regions)} regioner tas bara era kommuner och riket med.")
    pairs = {key: (_sum(own), own.get(_INHABITANTS)) for key, own in months.items()}
    figures = {key: (n, whole) for key, (n, whole) in pairs.items() if n and whole}
    if not figures:
        counted = any(n for n, _ in pairs.values())
        raise _lacks("”Folkmängd”" if counted else "”Summa helårsekvivalenter”")
    for key, (count, whole) in figures.items():
        if count > whole:
            said = {"what": _named(key), "count": format_count(count), "whole": format_count(whole)}
            raise DomainError("equivalents.over_whole", field="file", **said)
    unreported = _find_unreported(months)
    for key in unreported:
        figures.pop(key, None)
    if not figures:
        raise DomainError("equivalents.unreported", field="file")
    remarks += _describe_gaps(months, figures, unreported)
    if len(spans) != 1:
        cause = "har flera åldersgrupper" if spans else "anger ingen åldersgrupp"
        remarks.append(f"Filen {cause}. Den läses som {ages} år.")
    remarks += [f"{one} kommun finns inte i filen." for one in places if not among(regions, [one])]
    return Understood(figures, tuple(remarks), ages, tuple(left_out))
