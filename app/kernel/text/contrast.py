"""Whether text can be read against its background. The readers of PDF, Word and Excel share these limits."""

import re

COVERED_MARK = "[övertäckt]"
"""Stands in a file's text for words that its pages do not show."""

BLACK, WHITE = 0, 255
MAX_DARK = 64  # the brightness of a dark grey, on which black text looks blacked out
MAX_SAME = 3  # a difference in brightness that nobody sees; a pale watermark differs more

_HEX_COLOUR = re.compile(r"(?:[0-9a-fA-F]{2}){3,4}")
_REPEATED_MARK = re.compile(rf"{re.escape(COVERED_MARK)}(?: *{re.escape(COVERED_MARK)})+")


def parse_brightness(colour: str | None) -> float | None:
    """Return the brightness of "RRGGBB" or "AARRGGBB"; None for anything else, such as "auto"."""
    if not colour or not _HEX_COLOUR.fullmatch(colour):
        return None
    red, green, blue = bytes.fromhex(colour[-6:])
    return (299 * red + 587 * green + 114 * blue) / 1000


def is_illegible(text: float | None, background: float | None) -> bool:
    """Compare two brightnesses. An unknown one counts as legible."""
    if text is None or background is None:
        return False
    return abs(text - background) <= MAX_SAME or max(text, background) <= MAX_DARK


def has_words(text: str) -> bool:
    """Whether there is anything to conceal. Somebody who redacts safely may type "XXXX" and black that out."""
    return any(sign.isalnum() and sign not in "xX" for sign in text)


def join_marks(text: str) -> str:
    """Give adjacent covered words one mark."""
    return _REPEATED_MARK.sub(COVERED_MARK, text)
