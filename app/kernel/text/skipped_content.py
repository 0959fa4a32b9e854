"""Swedish descriptions of what an import skips, shown under "Läses inte in"."""

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress

from app.kernel.text import parsing
from app.kernel.text.cleaning import clean_line
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.kernel.text.swedish import join_words, pluralize

HEADING = "Läses inte in"
_MAX_QUOTES, _MAX_QUOTE_LENGTH = 10, 80
_DATE_OR_YEAR = re.compile(r"\b(?:\d{6}-\d{4}|\d{6,8} ?- ?\d{6,8}|20\d\d(?:-?\d\d){0,2})\b")
_AMOUNT = re.compile(r"\d[\s.]\d{3}|\d{5}|\d,\d|\d\s?[tm]?kr\b|^-?\d{3,}$")


def quote(text: str) -> str:
    """Quote the beginning of a text, without personnummer."""
    line = clean_line(mask_personal_numbers(text))
    return f"”{line[:_MAX_QUOTE_LENGTH]}{'…' if line[_MAX_QUOTE_LENGTH:] else ''}”"


def quote_all(texts: Iterable[str]) -> str:
    """Quote the first texts that are not empty, and count the rest."""
    filled = [text for text in texts if text.strip()]
    rest = [f"{len(filled) - _MAX_QUOTES} till"] if filled[_MAX_QUOTES:] else []
    return join_words([*map(quote, filled[:_MAX_QUOTES]), *rest])


def mentions_amount(cells: Iterable[str]) -> bool:
    """Return whether a cell contains an amount. Dates and page numbers do not count."""
    return any(_AMOUNT.search(_DATE_OR_YEAR.sub("", cell)) for cell in cells)


def describe_row(number: int, cells: Iterable[str]) -> str:
    return f"Rad {number}: {quote_all(cells)}."


def describe_column(heading: str, cells: Sequence[str]) -> str:
    """Describe an unread column in Swedish, with its sum if not all amounts are quoted."""
    name = f"Kolumnen {quote(heading)}" if heading else "En kolumn utan rubrik"
    total = ""
    if cells[_MAX_QUOTES:]:
        with suppress(parsing.ParseError):
            ore = sum(parsing.parse_ore(cell) for cell in cells if cell)
            total = f", sammanlagt {ore / 100:_.2f}".replace("_", " ").replace(".", ",")
    return f"{name}: {quote_all(cells)}{total.removesuffix(',00')}."


def describe_sheet(name: str, rows: Iterable[Sequence[str]], *, hidden: bool = False) -> str:
    lines = [" | ".join(filter(None, row)) for row in rows if any(row)]
    count = pluralize(len(lines), "en rad", "rader")
    return f"{'Det dolda bladet' if hidden else 'Bladet'} {name}, {count}: {quote_all(lines)}."
