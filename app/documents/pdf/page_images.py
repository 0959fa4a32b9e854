"""Renders PDF pages as images, for reading them inline."""

from __future__ import annotations

from io import BytesIO
from threading import Lock
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pypdfium2 import PdfDocument

PDFIUM_LOCK = Lock()  # PDFium is not thread-safe

PageSizes = tuple[tuple[int, int], ...]
"""Width and height of each page's image, in pixels."""

_WIDTH, _MAX_HEIGHT = 1240, 5000  # pixels: A4 at 150 dpi, and a cap for very long pages
_QUALITY = 75


def get_page_sizes(content: bytes) -> PageSizes:
    """Return the image size of each page; empty if the file cannot be rendered."""
    from pypdfium2 import PdfiumError  # noqa: PLC0415 -- loaded only where it is needed

    with PDFIUM_LOCK:
        try:
            document = open_pdf(content)
            return tuple(_image_size(*page.get_size()) for page in document)
        except PdfiumError:
            return ()


def render_page(content: bytes, number: int) -> bytes | None:
    """Render a page (numbered from 1) as WebP; None if there is no such page."""
    with PDFIUM_LOCK:
        document = open_pdf(content)
        if not 1 <= number <= len(document):
            return None
        page = document[number - 1]
        width, _ = _image_size(*page.get_size())
        image = page.render(scale=width / page.get_width()).to_pil().convert("RGB")
    stream = BytesIO()
    image.save(stream, "WEBP", quality=_QUALITY)
    return stream.getvalue()


def open_pdf(content: bytes) -> PdfDocument:
    """Open a PDF for rendering. The caller must hold ``PDFIUM_LOCK``."""
    from pypdfium2 import PdfDocument  # noqa: PLC0415

    document = PdfDocument(content)
    if document.get_formtype():
        document.init_forms()  # or filled-in field values are not rendered
    return document


def _image_size(width: float, height: float) -> tuple[int, int]:
    scale = min(_WIDTH / width, _MAX_HEIGHT / height)
    return max(1, round(width * scale)), max(1, round(height * scale))
