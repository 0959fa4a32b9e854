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

_MOST_NAMED = 3
_ALL_COLUMNS = slice(None)
_ORE_PER_KRONA = 100


@dataclass(frozen=True, slots=True)
class Figure:
    """One cell of a table. Money is in öre, rounded to whole kronor, and words have a checksum."""

    key: str
    label: str
    value: int
    text: str
    is_money: bool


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
                key = sha256(f"{table.key}/{row.key}/{heading}".encode()).hexdigest()[:16]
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
    if confirmed.keys() - by_key.keys():
        sentences.append("En rad eller kolumn som fanns när texten skrevs har utgått.")
    return sentences
