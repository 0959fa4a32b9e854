"""Read the words of a scanned or photographed document, for comparison with its original.

A PDF page with real text is read from its text layer. Any other page is rendered, cleaned of shadows, straightened and
read by OCR with Tesseract.
"""

import re
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from functools import partial
from io import BytesIO
from itertools import pairwise
from statistics import fmean
from typing import TYPE_CHECKING

from app.documents.pdf import ocr
from app.documents.pdf.ocr import Line, Word
from app.documents.pdf.page_images import open_pdf

if TYPE_CHECKING:
    from PIL.Image import Image

_MAX_PAGES = 200
_MAX_PIXELS = 60_000_000
_LONGEST_SIDE = 2340  # pixels: A4 at 200 dpi
_THREADS = 2
_LAYER_CONFIDENCE = 90  # of 100, for the text layer that a scanner's own OCR has added
_MIN_UPRIGHT_CONFIDENCE = 55  # with a lower mean, the page may be sideways or upside down
_SKEWS = [step / 4 for step in range(-28, 29)]  # degrees
_SOFT_HYPHEN = re.compile("[\x02\ufffe]")  # PDFium's hyphen at the end of a line


@dataclass(frozen=True, slots=True)
class PaperPage:
    lines: Sequence[Line] | None  # None: it could not be read
    is_exact: bool = False  # real text, not a reading of a picture
    struck: Sequence[str] = ()  # passages of real text that a line is drawn through
    is_interrupted: bool = False  # the time ran out or Tesseract failed, so another try may read it


def read_pages(content: bytes, *, seconds: float) -> list[PaperPage]:
    """Read a PDF, a JPEG or a PNG. Pages that are not reached within the time stay unread."""
    deadline = time.monotonic() + seconds
    is_pdf = b"%PDF" in content[:1024]
    pages = _read_text_layers(content) if is_pdf else [PaperPage(None)]
    if all(page.is_exact for page in pages) or ocr.list_missing_packages():
        return pages

    def read(index: int) -> PaperPage:
        page = pages[index]
        if page.is_exact:
            return page
        if time.monotonic() >= deadline:
            return replace(page, is_interrupted=True)
        image = _render_page(content, index) if is_pdf else _open_picture(content)
        if image is None:
            return page
        try:
            lines = _recognise(image, deadline)
        except ocr.OcrError:
            return replace(page, is_interrupted=True)
        # Past the deadline, the check for a rotated page may have been cut short.
        return PaperPage(lines, is_interrupted=time.monotonic() >= deadline)

    with ThreadPoolExecutor(_THREADS) as pool:
        return list(pool.map(read, range(len(pages))))


def _read_text_layers(content: bytes) -> list[PaperPage]:
    """Read each page without OCR. The text layer of a page that is mostly a picture is kept in case OCR fails."""
    from pypdfium2 import PdfiumError  # noqa: PLC0415 -- loaded only where it is needed

    from app.documents.pdf.characters import read_page  # noqa: PLC0415
    from app.documents.pdf.scans import is_picture, is_scan  # noqa: PLC0415

    pages = []
    try:
        with open_pdf(content) as document:
            for index in range(min(len(document), _MAX_PAGES)):
                with closing(document[index]) as page, closing(page.get_textpage()) as text_page:
                    text = _SOFT_HYPHEN.sub("-", text_page.get_text_range()).strip()
                    is_image_only = is_scan(page, text)
                    is_exact = not is_image_only and not is_picture(page)
                    struck = read_page(page, text_page).list_struck_passages() if is_exact else []
                confidence = 100 if is_exact else _LAYER_CONFIDENCE
                lines = [[Word(word, confidence) for word in line.split()] for line in text.splitlines()]
                pages.append(PaperPage(None if is_image_only else lines, is_exact, struck))
            if len(document) > _MAX_PAGES:
                pages.append(PaperPage(None, is_exact=True))  # stands for the rest; marked exact, so OCR skips it
            return pages
    except PdfiumError:
        return [PaperPage(None, is_exact=True)]  # a broken file, which OCR cannot read either


def _render_page(content: bytes, index: int) -> Image | None:
    from pypdfium2 import PdfiumError  # noqa: PLC0415

    with suppress(PdfiumError), open_pdf(content) as document, closing(document[index]) as page:
        with closing(page.render(scale=_LONGEST_SIDE / max(page.get_size()), grayscale=True)) as bitmap:
            image: Image = bitmap.to_pil().convert("L").copy()
        return image
    return None


def _open_picture(content: bytes) -> Image | None:
    from PIL import Image, ImageOps  # noqa: PLC0415

    try:
        picture = Image.open(BytesIO(content), formats=("JPEG", "PNG"))
        if picture.width * picture.height > _MAX_PIXELS:
            return None
        upright = ImageOps.exif_transpose(picture).convert("L")
        return ImageOps.contain(upright, (_LONGEST_SIDE, _LONGEST_SIDE), Image.Resampling.BICUBIC)
    except Exception:  # noqa: BLE001 -- a corrupt file can make a decoder raise anything
        return None


def _recognise(image: Image, deadline: float) -> list[Line]:
    """Read a page, and read it again the right way up if that gives nonsense."""
    image = _remove_background(image)
    lines = ocr.read_lines(_encode(_straighten(image)), timeout=deadline - time.monotonic())
    confidences = [word.confidence for line in lines for word in line]
    if not confidences or fmean(confidences) >= _MIN_UPRIGHT_CONFIDENCE:
        return lines
    if rotation := ocr.find_rotation(_encode(image), timeout=deadline - time.monotonic()):
        upright = _straighten(image.rotate(-rotation, expand=True))
        return ocr.read_lines(_encode(upright), timeout=deadline - time.monotonic())
    return lines


def _remove_background(image: Image) -> Image:
    """Remove shadows, grey paper and grain, by subtracting a blurred copy that has only the paper's brightness."""
    from PIL import ImageChops, ImageFilter, ImageOps  # noqa: PLC0415

    image = image.filter(ImageFilter.GaussianBlur(0.8))
    paper = image.reduce(min(12, *image.size)).filter(ImageFilter.MaxFilter(5)).resize(image.size)
    ink = ImageChops.subtract(paper, image, offset=-12)
    return ImageOps.invert(ImageOps.autocontrast(ink))


def _straighten(image: Image) -> Image:
    """Try each small rotation on a reduced copy, and apply the one that makes the lines of text most level."""
    from PIL import Image  # noqa: PLC0415

    skew = max(_SKEWS, key=partial(_measure_row_contrast, image.reduce(min(4, *image.size))))
    return image.rotate(skew, Image.Resampling.BICUBIC, fillcolor=255) if skew else image


def _measure_row_contrast(image: Image, angle: float) -> float:
    """Return how sharply the rows of pixels alternate, which they do most when the lines are level."""
    from PIL import Image  # noqa: PLC0415

    rows = image.rotate(angle, fillcolor=255).resize((1, image.height), Image.Resampling.BOX).tobytes()
    return sum((upper - lower) ** 2 for upper, lower in pairwise(rows)) - abs(angle)


def _encode(image: Image) -> bytes:
    stream = BytesIO()
    image.save(stream, "PNG", compress_level=1, dpi=(200, 200))
    return stream.getvalue()
