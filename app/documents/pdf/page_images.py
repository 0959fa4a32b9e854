"""Opens PDFs with PDFium, and renders their pages as images for reading them inline."""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from io import BytesIO
from threading import Lock
from typing import TYPE_CHECKING

from app.kernel.core.workload import Workload, announce

if TYPE_CHECKING:
    from pypdfium2 import PdfDocument

PDFIUM_LOCK = Lock()  # PDFium is not thread-safe

PageSizes = tuple[tuple[int, int], ...]
"""Width and height of each page's image, in pixels."""

_WIDTH, _MAX_HEIGHT = 1240, 5000  # pixels: A4 at 150 dpi, and a cap for very long pages
_QUALITY = 75
_EFFORT = 2  # of 0 to 6. The default, 4, takes more than twice as long and saves a few per cent of the size


@contextmanager
def open_pdfs(*contents: bytes, with_forms: bool = True) -> Iterator[list[PdfDocument]]:
    """Hold PDFium's lock, open the files, and close them and their pages before the lock is released.

    The lock is not reentrant, so the block must neither open another PDF nor yield. It closes its own bitmaps, which
    do not belong to a document. ``with_forms`` renders the values of filled-in fields.
    """
    from pypdfium2 import PdfDocument  # noqa: PLC0415 -- loaded only where it is needed

    announce(Workload.PARSING)
    with PDFIUM_LOCK, ExitStack() as stack:
        documents = [stack.enter_context(closing(PdfDocument(content))) for content in contents]
        for document in documents:
            if with_forms and document.get_formtype():
                document.init_forms()
        yield documents


@contextmanager
def open_pdf(content: bytes, *, with_forms: bool = True) -> Iterator[PdfDocument]:
    with open_pdfs(content, with_forms=with_forms) as [document]:
        yield document


def get_page_sizes(content: bytes) -> PageSizes:
    """Return the image size of each page; empty if the file cannot be rendered."""
    from pypdfium2 import PdfiumError  # noqa: PLC0415 -- loaded only where it is needed

    try:
        with open_pdf(content) as document:
            return tuple(_image_size(*page.get_size()) for page in document)
    except PdfiumError:
        return ()


def render_page(content: bytes, number: int) -> bytes | None:
    """Render a page (numbered from 1) as WebP; None if there is no such page."""
    with open_pdf(content) as document:
        if not 1 <= number <= len(document):
            return None
        page = document[number - 1]
        width, _ = _image_size(*page.get_size())
        with closing(page.render(scale=width / page.get_width())) as bitmap:
            image = bitmap.to_pil().convert("RGB")
    stream = BytesIO()
    image.save(stream, "WEBP", quality=_QUALITY, method=_EFFORT)
    return stream.getvalue()


def to_displayed_box(box: Sequence[float], rotation: int) -> tuple[float, float, float, float]:
    """Convert a PDFium box to left, top, right and bottom, growing downwards on the page as it is displayed."""
    left, top, right, bottom = box[0], -box[3], box[2], -box[1]
    for _ in range(rotation // 90):
        left, top, right, bottom = -bottom, left, -top, right
    return left, top, right, bottom


def _image_size(width: float, height: float) -> tuple[int, int]:
    scale = min(_WIDTH / width, _MAX_HEIGHT / height)
    return max(1, round(width * scale)), max(1, round(height * scale))
