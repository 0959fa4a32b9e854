"""Pictures as Word, LibreOffice and PDF/A all show them alike: upright, in RGB, not too large."""

from __future__ import annotations

from io import BytesIO
from typing import TYPE_CHECKING

from app.documents.stationery.received import Unusable

if TYPE_CHECKING:
    from PIL.Image import Image

_FORMATS = ("PNG", "JPEG", "GIF", "TIFF", "BMP", "WEBP")
_MOST_DOTS = 50_000_000
_LOGOTYPE = (1200, 600)  # dots; 500 to the inch at its widest
_PAGE = (2480, 2480)  # an A4 is as wide at 300 to the inch
_HEAVY = 500_000  # bytes; every document carries the picture
_PAPER = 245  # lighter than this is not seen on paper
_HEAD = 4096  # bytes in which a file says what it is
_DRAWINGS = {b"<svg": "en SVG-fil", b"%PDF-": "en PDF-fil", b"%!PS": "en EPS-fil"}


def logotype(content: bytes) -> bytes:
    """Return a logotype as PNG, without the empty paper around it.

    Raises:
        Unusable: it is no picture of dots, or nothing of it would be seen.
    """
    from PIL import Image  # noqa: PLC0415 -- only whoever uploads pays for the library

    picture = _in_rgb(_opened(content)).convert("RGBA")
    on_paper = Image.alpha_composite(Image.new("RGBA", picture.size, "white"), picture)
    seen = on_paper.convert("L").point(lambda light: 255 * (light < _PAPER)).getbbox()
    if seen is None:
        raise Unusable("bilden syns inte på vitt papper – välj logotypen i färg eller svart")
    return _written(picture.crop(seen), _LOGOTYPE, "PNG")


def for_documents(content: bytes, media_type: str) -> bytes:
    """Return a PNG or JPEG of a letterhead in RGB and no larger than a page needs.

    Raises:
        Unusable: it cannot be read.
    """
    picture = _opened(content)
    if picture.mode != "CMYK" and len(content) <= _HEAVY:
        return content
    jpeg = media_type.endswith("jpeg")
    shown = _in_rgb(picture).convert("RGB" if jpeg else "RGBA")
    return _written(shown, _PAGE, "JPEG" if jpeg else "PNG")


def _opened(content: bytes) -> Image:
    from PIL import Image  # noqa: PLC0415

    large = Unusable("bilden har för många bildpunkter – spara den högst 5 000 punkter bred")
    try:
        picture = Image.open(BytesIO(content), formats=_FORMATS)
        if picture.width * picture.height > _MOST_DOTS:
            raise large
        picture.load()
    except (Image.DecompressionBombError, Image.DecompressionBombWarning):
        raise large from None
    except (OSError, ValueError, SyntaxError, EOFError):
        what = next((said for mark, said in _DRAWINGS.items() if mark in content[:_HEAD]), "")
        if not what:
            raise Unusable("bilden går inte att läsa – spara den som PNG eller JPEG") from None
        raise Unusable(
            f"det är {what}, som inte kan visas i alla dokument – spara logotypen som PNG eller "
            "JPEG, eller be den som har gjort den om en sådan"
        ) from None
    return picture


def _in_rgb(picture: Image) -> Image:
    from PIL import ImageChops, ImageCms, ImageOps  # noqa: PLC0415

    profile = picture.info.get("icc_profile")
    # Adobe's programs write the inks of a JPEG backwards, and the library takes all to do so.
    backwards = picture.format == "JPEG" and "adobe" not in picture.info
    picture = ImageOps.exif_transpose(picture)
    if picture.mode.startswith("I"):  # sixteen bits of grey
        return picture.point(lambda light: light / 256).convert("L")
    if picture.mode != "CMYK":
        return picture
    picture = ImageChops.invert(picture) if backwards else picture
    try:
        screen = ImageCms.createProfile("sRGB")
        shown = ImageCms.profileToProfile(
            picture, BytesIO(profile or b""), screen, outputMode="RGB"
        )
    except ImageCms.PyCMSError:  # it does not say how it is printed
        shown = None
    return shown or picture.convert("RGB")


def _written(picture: Image, largest: tuple[int, int], kind: str) -> bytes:
    picture.thumbnail(largest)
    picture.info.clear()  # who made it and where, and a profile that no longer suits
    stream = BytesIO()
    picture.save(stream, kind, quality=90)
    return stream.getvalue()
