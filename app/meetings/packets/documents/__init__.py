"""The PDF pages that the packet draws itself: stamps, images, plain text and notices."""

import warnings
from io import BytesIO

from PIL import Image, ImageOps
from pypdf import PageObject
from reportlab.lib.pagesizes import A4, landscape
from reportlab.lib.utils import ImageReader, simpleSplit
from reportlab.pdfbase.pdfmetrics import stringWidth
from reportlab.pdfgen.canvas import Canvas

from app.documents.files.domain import decode_text

MARGIN = 57.0  # points, 20 mm
BODY, BOLD, MONO = "Helvetica", "Helvetica-Bold", "Courier"
_MOST_PIXELS = 60_000_000  # a larger image would use all of the server's memory
_TEXT_SIZE, _TEXT_STEP, _TAB = 9, 12, 4


def new_canvas(size: tuple[float, float] = A4) -> Canvas:
    """Return a canvas with reproducible output: the same input gives the same bytes."""
    return Canvas(None, pagesize=size, invariant=1, pageCompression=1)


def finished(canvas: Canvas) -> bytes:
    """End the last page, and return the canvas as PDF bytes."""
    canvas.showPage()
    return bytes(canvas.getpdfdata())


def shown(text: str) -> str:
    """Replace the characters that the font lacks with question marks."""
    return text.encode("cp1252", "replace").decode("cp1252")


def block(
    canvas: Canvas, text: str, font: str, size: float, y: float, *, step: float = 1.35
) -> float:
    """Draw a text, wrapped to the page width, and return the y of the next line."""
    canvas.setFont(font, size)
    for line in simpleSplit(shown(text), font, size, A4[0] - 2 * MARGIN):
        canvas.drawString(MARGIN, y, line)
        y -= size * step
    return y


def image_sheet(content: bytes) -> bytes:
    """Render an image as a one-page PDF, portrait or landscape, at most its 96 dpi size.

    Raises:
        ValueError: the picture is damaged, or too large to open.
    """
    picture = _opened(content)
    wide = picture.width > picture.height
    size = landscape(A4) if wide else A4
    room = (size[0] - 2 * MARGIN, size[1] - 2 * MARGIN)
    scale = min(room[0] / picture.width, room[1] / picture.height, 72 / 96)
    width, height = picture.width * scale, picture.height * scale
    canvas = new_canvas(size)
    x, y = (size[0] - width) / 2, (size[1] - height) / 2
    canvas.drawImage(ImageReader(picture), x, y, width, height, mask="auto")
    return finished(canvas)


def _opened(content: bytes) -> Image.Image:
    """Load an image and apply its EXIF rotation, which photos from phones often need."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("error", Image.DecompressionBombWarning)
            picture = Image.open(BytesIO(content))
            if picture.width * picture.height > _MOST_PIXELS:
                raise ValueError("no picture of a size that can be opened")
            picture.load()
    except (
        OSError,
        SyntaxError,
        Image.DecompressionBombWarning,
        Image.DecompressionBombError,
    ) as error:
        raise ValueError("no picture") from error
    return _plain(ImageOps.exif_transpose(picture))


def _plain(picture: Image.Image) -> Image.Image:
    """Convert an image to a colour mode that PDF supports, keeping transparency."""
    if picture.mode in {"RGB", "L", "RGBA"}:
        return picture
    return picture.convert("RGBA" if "transparency" in picture.info else "RGB")


def text_sheets(content: bytes) -> bytes:
    """Return a text file as pages, its lines broken where they do not fit."""
    canvas = new_canvas()
    room = A4[0] - 2 * MARGIN
    y = top = A4[1] - MARGIN - _TEXT_SIZE
    for line in (decode_text(content) or "").splitlines() or [""]:
        plain = shown(line.expandtabs(_TAB))
        for part in simpleSplit(plain, MONO, _TEXT_SIZE, room) or [""]:
            if y < MARGIN:
                canvas.showPage()
                y = top
            if y == top:
                canvas.setFont(MONO, _TEXT_SIZE)
            canvas.drawString(MARGIN, y, part)
            y -= _TEXT_STEP
    return finished(canvas)


def notice_sheet(heading: str, reason: str, *, where: str, address: str) -> bytes:
    """Render a placeholder page for a paper: what it is, why it is left out, and its URL."""
    canvas = new_canvas()
    room = A4[0] - 2 * MARGIN
    y = block(canvas, heading, BOLD, 18, A4[1] - MARGIN - 60, step=1.4) - 14
    for text in (reason, where):
        y = block(canvas, text, BODY, 12, y, step=1.4) - 8
    for line in simpleSplit(address, BODY, 12, room):
        canvas.setFont(BODY, 12)
        canvas.setFillColorRGB(0.05, 0.25, 0.55)
        canvas.drawString(MARGIN, y, line)
        canvas.linkURL(address, (MARGIN, y - 3, MARGIN + room, y + 12))
        y -= 17
    return finished(canvas)


FONT_NAME = "/KlubbaStamp"
FONT = b"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica-Bold /Encoding /WinAnsiEncoding >>"

_SIZE = 9.0
_SIDE, _EDGE = 18.0, 12.0  # points from the right edge, and from the upper or lower one
_INSIDE = 3.5
_PAPER = 595.0  # the width of A4 in points; a larger page gets a larger stamp


def stamp_over(page: PageObject, stamp: str, number: str) -> bytes:
    """Return the PDF operators that draw the stamp and page number on top of a page.

    They follow the page's own contents, which are wrapped in q and Q. The stamp is upright whatever
    the page's rotation, and is placed within the crop box.
    """
    left, bottom, right, top = (float(side) for side in page.cropbox)
    left, right = sorted((left, right))
    bottom, top = sorted((bottom, top))
    turned = int(page.rotation) % 360
    width, height = right - left, top - bottom
    if turned in (90, 270):
        width, height = height, width
    matrix = {
        90: (0, 1, -1, 0, right, bottom),
        180: (-1, 0, 0, -1, right, top),
        270: (0, -1, 1, 0, left, top),
    }.get(turned, (1, 0, 0, 1, left, bottom))
    scale = max(1.0, min(width, height) / _PAPER)
    drawn = _box(number, width / scale, _EDGE)
    if stamp:
        drawn += _box(stamp, width / scale, height / scale - _EDGE - _SIZE - 2 * _INSIDE)
    turn = b"%g %g %g %g %.3f %.3f cm" % matrix
    return b"\nQ q %s %.4f 0 0 %.4f 0 0 cm\n%sQ\n" % (turn, scale, scale, drawn)


def _box(text: str, width: float, bottom: float) -> bytes:
    """Return PDF operators for a text in a white, thinly framed box at the right edge."""
    wide = stringWidth(text, "Helvetica-Bold", _SIZE)
    x = width - _SIDE - wide
    frame = (x - _INSIDE, bottom, wide + 2 * _INSIDE, _SIZE + 2 * _INSIDE)
    return (
        b"1 g 0.45 G 0.5 w %.2f %.2f %.2f %.2f re B\n" % frame
        + b"0.1 g BT %s %g Tf %.2f %.2f Td (%s) Tj ET\n"
        % (FONT_NAME.encode(), _SIZE, x, bottom + _INSIDE + 1.5, _escaped(text))
    )


def _escaped(text: str) -> bytes:
    plain = text.replace("\\", "\\\\").replace("(", "\\(").replace(")", "\\)")
    return plain.encode("cp1252", "replace")
