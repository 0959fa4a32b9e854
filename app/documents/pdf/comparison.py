"""Page-by-page comparison of two PDFs: what the second one has lost or added."""

from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from typing import TYPE_CHECKING

from app.documents.pdf.page_images import open_pdfs

if TYPE_CHECKING:
    from PIL import Image
    from pypdfium2 import PdfDocument, PdfPage

_SCALE = 1.5  # 108 dpi, at which a full stop is about four pixels
_MIN_CONTRAST = 96  # out of 255; smaller differences are anti-aliasing
_MIN_PIXELS = 4


class UnreadablePdf(Exception):  # noqa: N818 -- an expected outcome
    """The content is not a PDF, or is password-protected."""


@dataclass(frozen=True, slots=True)
class PageComparison:
    """One page's differences: words removed (``gone``) and added (``come``), and appearance.

    ``same`` is true if everything on the original page is still visible, and ``more`` if something
    was drawn in addition.
    """

    number: int
    gone: tuple[str, ...]
    come: tuple[str, ...]
    same: bool
    more: bool


@dataclass(frozen=True, slots=True)
class PdfComparison:
    """The differences on each page of the first PDF, and the text of any appended pages."""

    pages: tuple[PageComparison, ...]
    added: tuple[str, ...]


def compare_pdfs(first: bytes, second: bytes) -> PdfComparison:
    """Compare each page of ``first`` with the page that has the same number in ``second``.

    Raises:
        UnreadablePdf: if either cannot be read, or the second has fewer pages.
    """
    # Imported lazily, so that only processes that compare load the library.
    from pypdfium2 import PdfiumError  # noqa: PLC0415

    try:
        with open_pdfs(first, second) as [original, changed]:
            if len(changed) < len(original):
                raise UnreadablePdf(f"{len(changed)} pages instead of {len(original)}")
            added = (" ".join(_extract_words(changed[index])) for index in range(len(original), len(changed)))
            return PdfComparison(tuple(_compare_pages(original, changed)), tuple(added))
    except PdfiumError as error:
        raise UnreadablePdf(str(error)) from error


def _compare_pages(original: PdfDocument, changed: PdfDocument) -> Iterator[PageComparison]:
    for index in range(len(original)):
        before, after = _extract_words(original[index]), _extract_words(changed[index])
        lost_pixels = new_pixels = _MIN_PIXELS
        if _page_size(original[index]) == _page_size(changed[index]):
            old_image, new_image = (_render_grayscale(original[index]), _render_grayscale(changed[index]))
            lost_pixels, new_pixels = (
                _count_darker_pixels(old_image, new_image),
                _count_darker_pixels(new_image, old_image),
            )
        yield PageComparison(
            number=index + 1,
            gone=_subtract_words(before, after),
            come=_subtract_words(after, before),
            same=lost_pixels < _MIN_PIXELS,
            more=new_pixels >= _MIN_PIXELS,
        )


def _page_size(page: PdfPage) -> tuple[int, int]:
    width, height = page.get_size()
    return round(width), round(height)


def _extract_words(page: PdfPage) -> list[str]:
    return str(page.get_textpage().get_text_bounded()).split()


def _subtract_words(words: list[str], others: list[str]) -> tuple[str, ...]:
    """Return the words that are not in ``others``, in order and counting repeats."""
    unmatched = Counter(others)
    missing = []
    for word in words:
        if unmatched[word]:
            unmatched[word] -= 1
        else:
            missing.append(word)
    return tuple(missing)


def _render_grayscale(page: PdfPage) -> Image.Image:
    with closing(page.render(scale=_SCALE, grayscale=True)) as bitmap:
        image: Image.Image = bitmap.to_pil()
        return image.convert("L")


def _count_darker_pixels(image: Image.Image, other: Image.Image) -> int:
    """Count the pixels that are dark in ``image`` and light in ``other``."""
    from PIL import ImageChops  # noqa: PLC0415

    return sum(ImageChops.subtract(other, image).histogram()[_MIN_CONTRAST:])
