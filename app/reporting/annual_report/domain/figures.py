"""The figures that a text was written for, and how they have changed since. Pure.

Only checksums and numbers are stored, since a row's key may hold a typed name. Zero, unknown and a missing row
count as the same, and so do kronor and tkr.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from hashlib import sha256
from zlib import crc32

from app.finance.books.domain.outcome import format_whole_kronor, whole_kronor
from app.funding.figures.domain.exhibits import Table, Unit
from app.funding.figures.domain.prose import ProseField

_MOST_NAMED = 3
_ALL_COLUMNS = slice(None)
_ORE_PER_KRONA = 100
# By table and row: the amounts whose sign any text may speak of, as "överskott" or "god ekonomi".
_HEADLINES = {
    ("income_statement", "result"): "Resultatet",
    ("balance_sheet", "equity"): "Det egna kapitalet",
    ("budget", "resultat"): "Det budgeterade resultatet",
}
UNSEEN = "unseen"  # stored for a text that was saved on a page with other figures


@dataclass(frozen=True, slots=True)
class Figure:
    """A cell, a field or a sign. Money is in öre, rounded to whole kronor, and words have a checksum."""

    key: str
    label: str
    value: int
    text: str
    is_money: bool


def make_key(text: str) -> str:
    return sha256(text.encode()).hexdigest()[:16]


def iter_signs(tables: Iterable[Table]) -> Iterator[Figure]:
    """Yield whether the year's result and its equity are negative."""
    for table in tables:
        for row in table.rows:
            if label := _HEADLINES.get((table.key, row.key)):
                is_negative = whole_kronor(row.cells[0].value or 0) < 0
                text = "negativt" if is_negative else "noll eller positivt"
                yield Figure(f"sign/{table.key}", label, int(is_negative), text, is_money=False)


def iter_field_figures(fields: Iterable[ProseField]) -> Iterator[Figure]:
    for field in fields:
        value = field.value or ""
        yield Figure(
            f"field/{field.name}", f"Fältet {{{{{field.name}}}}}", crc32(value.encode()), value, is_money=False
        )


def iter_figures(
    tables: Iterable[Table],
    row_keys: Collection[str] | None = None,
    columns: slice = _ALL_COLUMNS,
    *,
    words: bool = False,
) -> Iterator[Figure]:
    """Yield the cells of some tables, or only those of some rows and columns. Words count only with ``words``."""
    for table in tables:
        for row in (row for row in table.rows if row_keys is None or row.key in row_keys):
            for heading, cell in [*zip(table.columns[1:], row.cells, strict=False)][columns]:
                key = make_key(f"{table.key}/{row.key}/{heading}")
                label = f"{table.caption}, {row.label} ({heading})"
                if cell.value is not None and cell.unit in {Unit.ORE, Unit.ORE_AS_TKR}:
                    ore = whole_kronor(cell.value) * _ORE_PER_KRONA
                    yield Figure(key, label, ore, format_whole_kronor(ore), is_money=True)
                else:
                    value = crc32(cell.text.encode()) if words else cell.value or 0
                    yield Figure(key, label, value, cell.text, is_money=False)


def map_values(figures: Iterable[Figure]) -> dict[str, int]:
    """Return what is stored when a text is written or confirmed."""
    return {figure.key: figure.value for figure in figures if figure.value}


def describe_changes(confirmed: Mapping[str, int], figures: Iterable[Figure]) -> list[str]:
    """Return Swedish sentences on how today's figures differ from the stored ones; none if they agree."""
    by_key = {figure.key: figure for figure in figures}
    sentences = [
        f"{figure.label} har ändrats från {format_whole_kronor(confirmed[key])} till {figure.text}."
        if figure.is_money and key in confirmed
        else f"{figure.label} är nu {figure.text or 'tomt'}."
        for key, figure in by_key.items()
        if figure.value != confirmed.get(key, 0)
    ]
    if sentences[_MOST_NAMED:]:
        return [*sentences[:_MOST_NAMED], "Fler tal har ändrats."]
    if UNSEEN in confirmed:
        sentences.append("Texten sparades på en sida som visade äldre siffror.")
    elif confirmed.keys() - by_key.keys():
        sentences.append("En rad eller kolumn som fanns när texten skrevs har utgått.")
    return sentences
