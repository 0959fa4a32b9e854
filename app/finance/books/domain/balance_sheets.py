"""One sheet of a balance list, sorted into headings, accounts and other rows. Pure."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from app.kernel.core.errors import DomainError
from app.kernel.text import cleaning, parsing
from app.kernel.text.spreadsheets.table_reader import get_cell
from app.kernel.text.swedish import join_words

Rows = Sequence[Sequence[str]]

YEAR = re.compile(r"\b20\d\d\b")
# The first matching pattern gives a heading's kind. Of two columns for one thing, the earlier kind
# wins.
_HEADINGS = [
    (kind, re.compile(pattern))
    for kind, pattern in (
        ("other", r"budget|prognos|avvik|%|diff|\bindex|\bsru|konto ?(?:klass|grupp|typ)"),
        ("other", r"^period\w* (?:föreg|f[öo]?g\b)"),  # one month of last year
        ("last", r"föreg|\bf[öo]?g\b|förra|fjol|jämförelse"),
        ("opening", r"^(?:ing(?:ående|aende)? ?balans|ib\b|opening)"),
        ("opening later", r"^ing(?:ående|aende)?\b"),
        ("closing", r"^(?:utg(?:ående|aende)?(?:\b|saldo|balans)|ub\b|closing)|saldo utg"),
        ("closing so far", r"^ack|hittills"),
        ("change", r"förändr|period|rörelse|omslut"),
        ("balance", r"saldo|^balanc?[es]\b"),
        ("amount", r"belopp|utfall|^summa|^total|^resultat$"),
        ("sides", r"^(?:deb[ei]t|[kc]redit)\b"),
        ("account", r"^(?:konto|kto|account)(?: ?(?:nr|nummer|kod|no))?\b(?! ?(?:namn|name|t$))"),
        ("name", r"benämn|namn|name|text|beskrivn|^konto t$"),
        ("object", r"^(?:proj|insats)"),
        ("object later", r"^(?:kostnadsställe|kst|objekt|verksamhet)"),
        ("other part", r"^(?:ansvar|aktivitet|motpart)"),
        ("year", r"^(?:år |per )?20\d\d(?: \d\d \d\d)?$"),
    )
]
_CLOSING_KINDS = ("closing", "closing so far", "balance", "amount", "year")
_ACCOUNT = re.compile(r"(\d[ .,]\d{3}|\d{3,8}[A-Za-z]?)(?:[.,]0+)?(?:[ ,:-]+([^\W\d].*))?", re.DOTALL)
_CREDIT = re.compile(r"\((.+)\)(?: ?kr)?|(.*\d) ?(?:-|k|cr)(?: ?kr)?")
# As a spreadsheet writes what it has computed: -69312.10000000001, 2.28249E+05.
_COMPUTED = re.compile(r"-?\d{1,13}(?:[.,]\d{4,}|(?:[.,]\d+)?e[-+]?\d\d?)", re.ASCII)
# Digits grouped by thousands, followed by four or more decimals.
_THOUSANDS_GROUPS = re.compile(r"(?<![\d.,])\d{1,3}(?:[ .,']\d{3})+(?=[.,]\d{4})")


def _normalize_heading(cell: str) -> str:
    return " ".join(re.sub(r"[^\w%]|_", " ", cell.lower()).split())


@dataclass(frozen=True, slots=True)
class Columns:
    """The column indexes of a table; an amount maps one or two columns to their signs."""

    account: int
    name: int | None
    objects: int | None
    apart: Sequence[int]  # columns that split an account over several rows
    opening: dict[int, int]
    closing: dict[int, int]
    # The previous year's amount.
    last: dict[int, int]
    headings: Sequence[str]


def _detect_columns(headings: Sequence[str]) -> Columns | None:
    """Identify the columns from a row of headings; None if it is not a heading row."""
    normalized_headings = [_normalize_heading(heading) for heading in headings]
    indexes_by_kind: dict[str, list[int]] = {}
    for column_index, heading in enumerate(normalized_headings):
        kind = next((kind for kind, pattern in _HEADINGS if pattern.search(heading)), "")
        indexes_by_kind.setdefault(kind, []).append(column_index)
    if "account" not in indexes_by_kind:
        return None

    def map_signs(column_indexes: list[int]) -> dict[int, int]:
        return {index: -1 if re.search("[kc]redit", normalized_headings[index]) else 1 for index in column_indexes}

    opening = map_signs(indexes_by_kind.get("opening") or indexes_by_kind.get("opening later", []))
    closing = next((indexes_by_kind[kind] for kind in _CLOSING_KINDS if kind in indexes_by_kind), [])
    previous_year_indexes = indexes_by_kind.get("last", [])[-1:]
    years = {int(match[0]): index for index in closing if (match := YEAR.search(normalized_headings[index]))}
    if len(years) == len(closing) > 1:
        closing = [years[max(years)]]
        previous_year_indexes = [years[year] for year in years if year == max(years) - 1]
    if closing[1:] and sorted(map_signs(closing).values()) != [-1, 1]:
        raise DomainError("books.two_columns", columns=join_words(headings[column_index] for column_index in closing))
    change_indexes = indexes_by_kind.get("sides") or (indexes_by_kind.get("change", []) if opening else [])
    if not (closing or change_indexes):
        return None
    objects = [*indexes_by_kind.get("object", []), *indexes_by_kind.get("object later", [])]
    return Columns(
        indexes_by_kind["account"][0],
        next(iter(indexes_by_kind.get("name", [])), None),
        next(iter(objects), None),
        [*objects, *indexes_by_kind.get("other part", [])],
        opening,
        map_signs(closing) or opening | map_signs(change_indexes),
        map_signs(previous_year_indexes),
        headings,
    )


def _merge_heading_rows(upper: Sequence[str], lower: Sequence[str]) -> list[str]:
    """Merge two heading rows into one: "Utgående saldo" spans both Debet and Kredit."""
    headings, group_heading = [], ""
    for column_index in range(max(len(upper), len(lower))):
        upper_cell, lower_cell = get_cell(upper, column_index), get_cell(lower, column_index)
        group_heading = upper_cell or (group_heading if _normalize_heading(lower_cell) == "kredit" else "")
        headings.append(f"{group_heading} {lower_cell}".strip())
    return headings


def parse_amount(cell: str) -> int:
    """Parse an amount to öre; "1 648,10-", "−1 648,10" and "(1 648,10)" are all negative."""
    text = " ".join(cleaning.fold_for_search(cell).lower().split()).removesuffix(" d")
    if text in ("", "-"):
        return 0
    credit = _CREDIT.fullmatch(text)
    text = (credit[1] or credit[2]) if credit else text
    plain = _THOUSANDS_GROUPS.sub(lambda match: re.sub(r"\D", "", match[0]), text.removesuffix(" kr"), 1)
    if _COMPUTED.fullmatch(plain):
        text = f"{Decimal(plain.replace(',', '.')):.4f}".removesuffix("00")
    ore = parsing.parse_ore(f"{text} kr" if text[-1].isdigit() else text)
    return -abs(ore) if credit else ore


@dataclass(frozen=True, slots=True)
class Entry:
    """A row with an account number, which may turn out to be a sum. Amounts are in öre."""

    row: int
    account: str
    name: str
    object: str
    # The row's cells in the columns that split an account, joined by "|".
    apart: str
    opening: int
    closing: int
    # The previous year's amount.
    last: int
    cells: Sequence[str] = field(compare=False)
    columns: Columns = field(compare=False)


def _parse_account_row(row_number: int, row: Sequence[str], columns: Columns) -> Entry | None:
    """Parse a row; None without an account number, DomainError if it is malformed."""
    match = _ACCOUNT.fullmatch(cleaning.fold_for_search(get_cell(row, columns.account)))
    if match is None:
        return None
    account, next_cell = re.sub("[ .,]", "", match[1]), get_cell(row, columns.account + 1)
    unheaded_name = "" if get_cell(columns.headings, columns.account + 1) else next_cell
    name = get_cell(row, columns.name) or match[2] or unheaded_name
    if any(re.fullmatch(r"[\d -]+", cell) for cell in row[len(columns.headings) :]):
        raise DomainError("books.row_too_long", row=row_number)

    def sum_columns(signs_by_column: dict[int, int]) -> int:
        total = 0
        for column_index, sign in signs_by_column.items():
            try:
                ore = parse_amount(text := get_cell(row, column_index))
            except parsing.ParseError as error:
                raise DomainError("books.cell", row=row_number, account=account, text=text[:40], cause=error) from None
            total += ore if sign > 0 else -abs(ore)
        return total

    opening, closing, last = map(sum_columns, (columns.opening, columns.closing, columns.last))
    split_key = "|".join(get_cell(row, place) for place in columns.apart)
    project = get_cell(row, columns.objects)
    return Entry(row_number, account, name, project, split_key, opening, closing, last, row, columns)


@dataclass(frozen=True, slots=True)
class OtherRow:
    """A filled row with neither an account number nor the columns' headings."""

    number: int
    cells: Sequence[str]
    columns: Columns | None  # None above the first headings


@dataclass(slots=True)
class Sheet:
    """Every filled row is an entry, another row or a row of headings."""

    above: list[str] = field(default_factory=list)  # the rows of text above the accounts
    entries: list[Entry] = field(default_factory=list)  # with an account number, sums too
    others: list[OtherRow] = field(default_factory=list)


def read_sheet(rows: Rows) -> Sheet | None:
    """Classify a sheet's rows as accounts or other rows; None if it has no headings."""
    if sheet := _classify_rows(rows, rows):
        return sheet
    # A printed report has no heading over its account numbers.
    rows_with_heading = [["Konto", *row[1:]] if any(row) and not row[0] else row for row in rows]
    return sheet if (sheet := _classify_rows(rows_with_heading, rows)) and sheet.entries else None


def _classify_rows(rows: Rows, original_rows: Rows) -> Sheet | None:
    """Sort rows into headings, accounts and other rows; None if no headings are found."""
    sheet, columns, previous_row = Sheet(), None, list[str]()
    for number, row in enumerate(rows, start=1):
        if columns and (entry := _parse_account_row(number, row, columns)):
            sheet.entries.append(entry)
            previous_row = []
        elif any(row):
            # Headings repeat on every page, and may differ above the result accounts.
            has_debit_heading = any(_normalize_heading(cell) == "debet" for cell in row)
            merged_row = _merge_heading_rows(previous_row, row)
            candidate_rows = (
                (merged_row, row) if has_debit_heading else (row, merged_row) if columns is None else (row,)
            )
            headings = next(filter(None, map(_detect_columns, candidate_rows)), None)
            if not headings:
                sheet.others.append(OtherRow(number, original_rows[number - 1], columns))
            columns = headings or columns
            sheet.above += [] if sheet.entries else [" | ".join(filter(None, row))]
            previous_row = list(row)
    return sheet if columns else None
