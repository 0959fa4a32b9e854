"""Detect text hidden by its colours, such as black on black, so that the PDF, Word and Excel parsers leave it out."""

import re

COVERED_MARK = "[övertäckt]"
"""Stands in a file's text for words that its pages do not show."""

BLACK, WHITE = 0, 255  # colours are compared by brightness
MAX_DARK = 64  # the brightness of a dark grey, on which black text looks blacked out
MAX_SAME = 3  # a difference in brightness that nobody sees; a pale watermark differs more

_HEX_COLOUR = re.compile(r"(?:[0-9a-fA-F]{2}){3,4}")
_REPEATED_MARK = re.compile(rf"{re.escape(COVERED_MARK)}(?: *{re.escape(COVERED_MARK)})+")


def parse_brightness(colour: str | None) -> float | None:
    """Return the brightness of "RRGGBB" or "AARRGGBB"; None for anything else, such as "auto"."""
    if not colour or not _HEX_COLOUR.fullmatch(colour):
        return None
    red, green, blue = bytes.fromhex(colour[-6:])
    return (299 * red + 587 * green + 114 * blue) / 1000  # the usual luma weights


def is_illegible(text: float | None, background: float | None) -> bool:
    """Compare two brightnesses. An unknown one counts as legible."""
    if text is None or background is None:
        return False
    return abs(text - background) <= MAX_SAME or max(text, background) <= MAX_DARK


def has_words(text: str) -> bool:
    """Return whether a text has letters or digits. An X does not count: a safe redaction may be "XXXX" blacked out."""
    return any(character.isalnum() and character not in "xX" for character in text)


def join_marks(text: str) -> str:
    """Replace each run of adjacent ``COVERED_MARK`` with a single one."""
    return _REPEATED_MARK.sub(COVERED_MARK, text)
