"""Estimate how wide text is in a table, and which parts of it must stay on one line.

Widths are in digits. They follow Arial Bold, so plain text gets a little to spare.
"""

import re
from itertools import repeat

WORD_CELL_MARGINS = 220  # twips, both sides together, in a table that the template draws
MAX_UNBROKEN = 30  # anything wider is an address or a checksum, and has to be broken

_WIDTHS = {
    **dict.fromkeys("0123456789aåäceéksvxyz–§", 1.0),
    **dict.fromkeys(" \u00a0\u202f,.ijlI/'", 0.5),
    **dict.fromkeys("ft-():;!", 0.6),
    **dict.fromkeys("r*", 0.7),
    **dict.fromkeys("bdghnoöpquü+−±", 1.1),
    **dict.fromkeys("AÅÄBCDEFHJKLNPRSTUVXYZ", 1.3),
    **dict.fromkeys("GOÖQw", 1.4),
    **dict.fromkeys("mM%", 1.6),
}
_OTHER_WIDTH = 1.8
_TWIPS_PER_DIGIT = 5.68  # for each half point of the font size
_NO_WIDER_THAN_ARIAL = frozenset(
    {"Arial", "Helvetica", "Liberation Sans", "Calibri", "Cambria", "Garamond", "Times New Roman"}
)
_OTHER_FONT_FACTOR = 1.26  # DejaVu Sans Bold, which LibreOffice takes for a font that it lacks

_SPACE = "[ \u00a0\u202f]"
_UNIT = rf"{_SPACE}(?:(?:[tm]?kr|mnkr|kronor|SEK)\b|%)"
AMOUNT = re.compile(rf"\d(?<!\d\d)(?:\d{{0,2}}(?:{_SPACE}\d{{3}})+(?!\d)(?:,\d+)?(?:{_UNIT})?|\d*(?:,\d+)?{_UNIT})")
_BREAK = re.compile(r"[ \t\n\v\u2028]+")


def get_digit_width(font: str, size: int) -> float:
    """Return the width of a digit in twips; ``size`` is in half points."""
    return _TWIPS_PER_DIGIT * size * (1 if font in _NO_WIDER_THAN_ARIAL else _OTHER_FONT_FACTOR)


def measure(text: str) -> float:
    """Return the width of the text's longest line."""
    return max((sum(map(_WIDTHS.get, line, repeat(_OTHER_WIDTH))) for line in text.splitlines()), default=0)


def measure_unbroken(text: str) -> float:
    """Return the width of the longest word or amount, leaving out those that no column could hold."""
    widths = map(measure, set(_BREAK.split(bind_amounts(text))))
    return max((width for width in widths if width <= MAX_UNBROKEN), default=0)


def bind_amounts(text: str) -> str:
    """Make the spaces within amounts non-breaking. The text keeps its length."""
    return AMOUNT.sub(lambda amount: amount[0].replace(" ", "\u00a0"), text)
