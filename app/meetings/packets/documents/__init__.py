"""The PDF pages that the packet draws itself: stamps, images, plain text and notices."""

import warnings
from io import BytesIO

from PIL import Image, ImageOps
from pypdf import PageObject
from reportlab.lib.pagesizes import A4, landscape
from reportlab.lib.utils import ImageReader, simpleSplit
from reportlab.pdfbase.pdfmetrics import stringWidth
from reportlab.pdfgen.canvas import Canvas

from app.kernel.text.charsets import decode_text

MARGIN = 57.0  # points, 20 mm
BODY, BOLD, MONO = "Helvetica", "Helvetica-Bold", "Courier"
_MAX_PIXELS = 60_000_000  # a larger image would use all of the server's memory
_TEXT_SIZE, _TEXT_STEP, _TAB = 9, 12, 4


def new_canvas(size: tuple[float, float] = A4) -> Canvas:
    """Return a canvas with reproducible output: the same input gives the same bytes."""
    return Canvas(None, pagesize=size, invariant=1, pageCompression=1)


def finish_pdf(canvas: Canvas) -> bytes:
    """End the last page, and return the canvas as PDF bytes."""
    canvas.showPage()
    return bytes(canvas.getpdfdata())


def replace_unsupported_chars(text: str) -> str:
    """Replace the characters that the font lacks with question marks."""
    return text.encode("cp1252", "replace").decode("cp1252")


def draw_wrapped_text(canvas: Canvas, text: str, font: str, size: float, y: float, *, step: float = 1.35) -> float:
    """Draw a text, wrapped to the page width, and return the y of the next line."""
    canvas.setFont(font, size)
    for line in simpleSplit(replace_unsupported_chars(text), font, size, A4[0] - 2 * MARGIN):
        canvas.drawString(MARGIN, y, line)
        y -= size * step
    return y


def render_image_page(content: bytes) -> bytes:
    """Render an image as a one-page PDF, portrait or landscape, at most its 96 dpi size.

    Raises:
        ValueError: the picture is damaged, or too large to open.
    """
    picture = _load_image(content)
    is_landscape = picture.width > picture.height
    size = landscape(A4) if is_landscape else A4
    max_size = (size[0] - 2 * MARGIN, size[1] - 2 * MARGIN)
    scale = min(max_size[0] / picture.width, max_size[1] / picture.height, 72 / 96)
    width, height = picture.width * scale, picture.height * scale
    canvas = new_canvas(size)
    x, y = (size[0] - width) / 2, (size[1] - height) / 2
    canvas.drawImage(ImageReader(picture), x, y, width, height, mask="auto")
    return finish_pdf(canvas)


def _load_image(content: bytes) -> Image.Image:
    """Load an image and apply its EXIF rotation, which photos from phones often need."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("error", Image.DecompressionBombWarning)
            picture = Image.open(BytesIO(content), formats=("PNG", "JPEG"))
            if picture.width * picture.height > _MAX_PIXELS:
                raise ValueError("no picture of a size that can be opened")
            picture.load()
    except (OSError, SyntaxError, Image.DecompressionBombWarning, Image.DecompressionBombError) as error:
        raise ValueError("no picture") from error
    return _to_pdf_color_mode(ImageOps.exif_transpose(picture))


def _to_pdf_color_mode(picture: Image.Image) -> Image.Image:
    """Convert an image to a colour mode that PDF supports, keeping transparency."""
    if picture.mode in {"RGB", "L", "RGBA"}:
        return picture
    return picture.convert("RGBA" if "transparency" in picture.info else "RGB")


def render_text_pages(content: bytes) -> bytes:
    """Return a text file as pages, its lines broken where they do not fit."""
    canvas = new_canvas()
    max_width = A4[0] - 2 * MARGIN
    y = top = A4[1] - MARGIN - _TEXT_SIZE
    for line in decode_text(content).splitlines() or [""]:
        printable = replace_unsupported_chars(line.expandtabs(_TAB))
        for part in simpleSplit(printable, MONO, _TEXT_SIZE, max_width) or [""]:
            if y < MARGIN:
                canvas.showPage()
                y = top
            if y == top:
                canvas.setFont(MONO, _TEXT_SIZE)
            canvas.drawString(MARGIN, y, part)
            y -= _TEXT_STEP
    return finish_pdf(canvas)


def render_notice_page(heading: str, reason: str, *, where: str, url: str) -> bytes:
    """Render a placeholder page for a paper: what it is, why it is left out, and its URL."""
    canvas = new_canvas()
    max_width = A4[0] - 2 * MARGIN
    y = draw_wrapped_text(canvas, heading, BOLD, 18, A4[1] - MARGIN - 60, step=1.4) - 14
    for text in (reason, where):
        y = draw_wrapped_text(canvas, text, BODY, 12, y, step=1.4) - 8
    for line in simpleSplit(url, BODY, 12, max_width):
        canvas.setFont(BODY, 12)
        canvas.setFillColorRGB(0.05, 0.25, 0.55)
        canvas.drawString(MARGIN, y, line)
        canvas.linkURL(url, (MARGIN, y - 3, MARGIN + max_width, y + 12))
        y -= 17
    return finish_pdf(canvas)


FONT_NAME = "/KlubbaStamp"
FONT = b"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica-Bold /Encoding /WinAnsiEncoding >>"

_SIZE = 9.0
_SIDE, _EDGE = 18.0, 12.0  # points from the right edge, and from the upper or lower one
_PADDING = 3.5
_A4_WIDTH = 595.0  # the width of A4 in points; a larger page gets a larger stamp


def build_stamp_stream(page: PageObject, stamp: str, number: str) -> bytes:
    """Return the PDF operators that draw the stamp and page number on top of a page.

    They follow the page's own contents, which are wrapped in q and Q. The stamp is upright whatever
    the page's rotation, and is placed within the crop box.
    """
    x_min, y_min, x_max, y_max = (float(side) for side in page.cropbox)
    x_min, x_max = sorted((x_min, x_max))
    y_min, y_max = sorted((y_min, y_max))
    rotation = int(page.rotation) % 360
    width, height = x_max - x_min, y_max - y_min
    if rotation in (90, 270):
        width, height = height, width
    matrix = {90: (0, 1, -1, 0, x_max, y_min), 180: (-1, 0, 0, -1, x_max, y_max), 270: (0, -1, 1, 0, x_min, y_max)}.get(
        rotation, (1, 0, 0, 1, x_min, y_min)
    )
    scale = max(1.0, min(width, height) / _A4_WIDTH)
    boxes = _draw_label_box(number, width / scale, _EDGE)
    if stamp:
        boxes += _draw_label_box(stamp, width / scale, height / scale - _EDGE - _SIZE - 2 * _PADDING)
    transform = b"%g %g %g %g %.3f %.3f cm" % matrix
    return b"\nQ q %s %.4f 0 0 %.4f 0 0 cm\n%sQ\n" % (transform, scale, scale, boxes)


def _draw_label_box(text: str, width: float, bottom: float) -> bytes:
    """Return PDF operators for a text in a white, thinly framed box at the right edge."""
    text_width = stringWidth(text, "Helvetica-Bold", _SIZE)
    x = width - _SIDE - text_width
    frame = (x - _PADDING, bottom, text_width + 2 * _PADDING, _SIZE + 2 * _PADDING)
    return b"1 g 0.45 G 0.5 w %.2f %.2f %.2f %.2f re B\n" % frame + b"0.1 g BT %s %g Tf %.2f %.2f Td (%s) Tj ET\n" % (
        FONT_NAME.encode(),
        _SIZE,
        x,
        bottom + _PADDING + 1.5,
        _escape_pdf_string(text),
    )


def _escape_pdf_string(text: str) -> bytes:
    escaped = text.replace("\\", "\\\\").replace("(", "\\(").replace(")", "\\)")
    return escaped.encode("cp1252", "replace")
