"""One sheet of a balance list, sorted into headings, accounts and other rows. Pure."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from app.kernel.core.errors import DomainError
from app.kernel.text import cleaning, parsing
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
_CLOSING = ("closing", "closing so far", "balance", "amount", "year")
_ACCOUNT = re.compile(
    r"(\d[ .,]\d{3}|\d{3,8}[A-Za-z]?)(?:[.,]0+)?(?:[ ,:-]+([^\W\d].*))?", re.DOTALL
)
_CREDIT = re.compile(r"\((.+)\)(?: ?kr)?|(.*\d) ?(?:-|k|cr)(?: ?kr)?")
# As a spreadsheet writes what it has computed: -69312.10000000001, 2.28249E+05.
_COMPUTED = re.compile(r"-?\d{1,13}(?:[.,]\d{4,}|(?:[.,]\d+)?e[-+]?\d\d?)", re.ASCII)
_GROUPS = re.compile(
    r"(?<![\d.,])\d{1,3}(?:[ .,']\d{3})+(?=[.,]\d{4})"
)  # of thousands, before such decimals


def _words(cell: str) -> str:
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
    last: dict[int, int]
    headings: Sequence[str]


def _columns(headings: Sequence[str]) -> Columns | None:
    """Identify the columns from a row of headings; None if it is not a heading row."""
    words = [_words(heading) for heading in headings]
    kinds: dict[str, list[int]] = {}
    for place, heading in enumerate(words):
        kind = next((kind for kind, pattern in _HEADINGS if pattern.search(heading)), "")
        kinds.setdefault(kind, []).append(place)
    if "account" not in kinds:
        return None

    def signed(places: list[int]) -> dict[int, int]:
        return {place: -1 if re.search("[kc]redit", words[place]) else 1 for place in places}

    opening = signed(kinds.get("opening") or kinds.get("opening later", []))
    closing = next((kinds[kind] for kind in _CLOSING if kind in kinds), [])
    last = kinds.get("last", [])[-1:]
    years = {int(match[0]): place for place in closing if (match := YEAR.search(words[place]))}
    if len(years) == len(closing) > 1:
        closing, last = (
            [years[max(years)]],
            [years[year] for year in years if year == max(years) - 1],
        )
    if closing[1:] and sorted(signed(closing).values()) != [-1, 1]:
        raise DomainError(
            "books.two_columns", columns=join_words(headings[place] for place in closing)
        )
    moved = kinds.get("sides") or (kinds.get("change", []) if opening else [])
    if not (closing or moved):
        return None
    objects = [*kinds.get("object", []), *kinds.get("object later", [])]
    return Columns(
        kinds["account"][0],
        next(iter(kinds.get("name", [])), None),
        next(iter(objects), None),
        [*objects, *kinds.get("other part", [])],
        opening,
        signed(closing) or opening | signed(moved),
        signed(last),
        headings,
    )


def _joined(upper: Sequence[str], lower: Sequence[str]) -> list[str]:
    """Merge two heading rows into one: "Utgående saldo" spans both Debet and Kredit."""
    found, over = [], ""
    for place in range(max(len(upper), len(lower))):
        own, under = get_cell(upper, place), get_cell(lower, place)
        over = own or (over if _words(under) == "kredit" else "")
        found.append(f"{over} {under}".strip())
    return found


def get_cell(row: Sequence[str], place: int | None) -> str:
    return row[place] if place is not None and place < len(row) else ""


def parse_amount(cell: str) -> int:
    """Parse an amount to öre; "1 648,10-", "−1 648,10" and "(1 648,10)" are all negative."""
    text = " ".join(cleaning.fold_for_search(cell).lower().split()).removesuffix(" d")
    if text in ("", "-"):
        return 0
    credit = _CREDIT.fullmatch(text)
    text = (credit[1] or credit[2]) if credit else text
    plain = _GROUPS.sub(lambda found: re.sub(r"\D", "", found[0]), text.removesuffix(" kr"), 1)
    if _COMPUTED.fullmatch(plain):
        text = f"{Decimal(plain.replace(',', '.')):.4f}".removesuffix("00")
    ore = parsing.parse_ore(f"{text} kr" if text[-1].isdigit() else text)
    return -abs(ore) if credit else ore


@dataclass(frozen=True, slots=True)
class Entry:
    row: int
    account: str
    name: str
    object: str
    apart: str
    opening: int
    closing: int
    last: int
    cells: Sequence[str] = field(compare=False)
    columns: Columns = field(compare=False)


def _entry(number: int, row: Sequence[str], columns: Columns) -> Entry | None:
    match = _ACCOUNT.fullmatch(cleaning.fold_for_search(get_cell(row, columns.account)))
    if match is None:
        return None
    account, beside = re.sub("[ .,]", "", match[1]), get_cell(row, columns.account + 1)
    unnamed = "" if get_cell(columns.headings, columns.account + 1) else beside
    name = get_cell(row, columns.name) or match[2] or unnamed
    if any(re.fullmatch(r"[\d -]+", cell) for cell in row[len(columns.headings) :]):
        raise DomainError("books.row_too_long", row=number)

    def amount(places: dict[int, int]) -> int:
        total = 0
        for place, sign in places.items():
            try:
                ore = parse_amount(text := get_cell(row, place))
            except parsing.ParseError as error:
                raise DomainError(
                    "books.cell", row=number, account=account, text=text[:40], cause=error
                ) from None
            total += ore if sign > 0 else -abs(ore)
        return total

    opening, closing, last = map(amount, (columns.opening, columns.closing, columns.last))
    apart = "|".join(get_cell(row, place) for place in columns.apart)
    project = get_cell(row, columns.objects)
    return Entry(number, account, name, project, apart, opening, closing, last, row, columns)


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
    if sheet := _sort_rows(rows, rows):
        return sheet
    # A printed report has no heading over its account numbers.
    headed = [["Konto", *row[1:]] if any(row) and not row[0] else row for row in rows]
    return sheet if (sheet := _sort_rows(headed, rows)) and sheet.entries else None


def _sort_rows(rows: Rows, written: Rows) -> Sheet | None:
    sheet, columns, before = Sheet(), None, list[str]()
    for number, row in enumerate(rows, start=1):
        if columns and (entry := _entry(number, row, columns)):
            sheet.entries.append(entry)
            before = []
        elif any(row):
            # Headings repeat on every page, and may differ above the result accounts.
            sides = any(_words(cell) == "debet" for cell in row)
            both = _joined(before, row)
            tried = (both, row) if sides else (row, both) if columns is None else (row,)
            headings = next(filter(None, map(_columns, tried)), None)
            if not headings:
                sheet.others.append(OtherRow(number, written[number - 1], columns))
            columns = headings or columns
            sheet.above += [] if sheet.entries else [" | ".join(filter(None, row))]
            before = list(row)
    return sheet if columns else None
