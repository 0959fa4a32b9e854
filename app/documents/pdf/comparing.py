"""Two PDFs held against each other page by page: what is lost of the first, and what is added."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from app.documents.pdf.drawing import ONE_AT_A_TIME, opened

if TYPE_CHECKING:
    from PIL import Image
    from pypdfium2 import PdfDocument, PdfPage

_SCALE = 1.5  # 108 dots to the inch: a full stop is some four dots
_SHADE = 96  # of 255; what differs less is how an edge was drawn
_DOTS = 4


class UnreadablePdf(Exception):  # noqa: N818 -- an answer: it is no PDF that can be read
    """The bytes are no PDF, or a locked one."""


@dataclass(frozen=True, slots=True)
class PageCompared:
    """What became of one page: the words that are gone and those that have come, and its look.

    ``same`` when everything that was on the page is still seen there; ``more`` when there is
    something besides.
    """

    number: int
    gone: tuple[str, ...]
    come: tuple[str, ...]
    same: bool
    more: bool


@dataclass(frozen=True, slots=True)
class PdfComparison:
    """Every page of the first PDF, as it is in the second, and the text of the pages after them."""

    pages: tuple[PageCompared, ...]
    added: tuple[str, ...]


def compare(first: bytes, second: bytes) -> PdfComparison:
    """Hold every page of one PDF against the page with the same number in another.

    Raises:
        UnreadablePdf: when one of them cannot be read, or the second has fewer pages.
    """
    # Only whoever compares pays for the library.
    from pypdfium2 import PdfiumError  # noqa: PLC0415

    try:
        with ONE_AT_A_TIME:
            one, other = opened(first), opened(second)
            if len(other) < len(one):
                raise UnreadablePdf(f"{len(other)} pages instead of {len(one)}")
            added = (" ".join(_words(other[at])) for at in range(len(one), len(other)))
            return PdfComparison(tuple(_pages(one, other)), tuple(added))
    except PdfiumError as error:
        raise UnreadablePdf(str(error)) from error


def _pages(one: PdfDocument, other: PdfDocument) -> Iterator[PageCompared]:
    for at in range(len(one)):
        before, after = _words(one[at]), _words(other[at])
        lost = new = _DOTS
        if _size(one[at]) == _size(other[at]):
            earlier, later = _drawn(one[at]), _drawn(other[at])
            lost, new = _darker(earlier, later), _darker(later, earlier)
        yield PageCompared(
            number=at + 1,
            gone=_besides(before, after),
            come=_besides(after, before),
            same=lost < _DOTS,
            more=new >= _DOTS,
        )


def _size(page: PdfPage) -> tuple[int, int]:
    width, height = page.get_size()
    return round(width), round(height)


def _words(page: PdfPage) -> list[str]:
    return str(page.get_textpage().get_text_bounded()).split()


def _besides(words: list[str], others: list[str]) -> tuple[str, ...]:
    """Return the words that the others lack, in their order."""
    left = Counter(others)
    found = []
    for word in words:
        if left[word]:
            left[word] -= 1
        else:
            found.append(word)
    return tuple(found)


def _drawn(page: PdfPage) -> Image.Image:
    drawn: Image.Image = page.render(scale=_SCALE, grayscale=True).to_pil()
    return drawn.convert("L")


def _darker(one: Image.Image, other: Image.Image) -> int:
    """Return how many dots are dark on one page and light on the other."""
    from PIL import ImageChops  # noqa: PLC0415

    return sum(ImageChops.subtract(other, one).histogram()[_SHADE:])
