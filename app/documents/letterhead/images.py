"""Normalise images so that Word, LibreOffice and PDF/A agree: upright, RGB and not too large."""

from contextlib import suppress
from io import BytesIO
from typing import TYPE_CHECKING, NamedTuple

from app.documents.letterhead.uploads import UnusableFileError

if TYPE_CHECKING:
    from PIL.Image import Image

_FORMATS = ("PNG", "JPEG", "GIF", "TIFF", "BMP", "WEBP")
_MAX_PIXELS = 50_000_000
_LOGOTYPE_SIZE = (1200, 600)  # pixels; 500 dpi at the largest printed width
_PAGE_SIZE = (2480, 2480)  # pixels; the width of A4 at 300 dpi
_MAX_UNSCALED_BYTES = 500_000  # the image is embedded in every document
_PICTURE_SIZE = (1600, 1600)  # pixels; 250 dpi across the text
_PHOTO_QUALITY = 82
_WHITE_THRESHOLD = 245  # anything lighter is invisible on paper
_SNIFF_SIZE = 4096  # bytes searched for a file signature
_VECTOR_FORMATS = {b"<svg": "en SVG-fil", b"%PDF-": "en PDF-fil", b"%!PS": "en EPS-fil"}
_HEIF_BRANDS = {b"ftypheic", b"ftypheix", b"ftypmif1", b"ftypavif"}


def clean_logotype(content: bytes) -> bytes:
    """Convert a logotype to PNG and crop its blank margins.

    Raises:
        UnusableFileError: if it is not a raster image, or would be invisible on white paper.
    """
    from PIL import Image  # noqa: PLC0415 -- slow to import, and only uploads need it

    image = _to_rgb(_open_image(content)).convert("RGBA")
    on_paper = Image.alpha_composite(Image.new("RGBA", image.size, "white"), image)
    bbox = on_paper.convert("L").point(lambda level: 255 * (level < _WHITE_THRESHOLD)).getbbox()
    if bbox is None:
        raise UnusableFileError("bilden syns inte på vitt papper – välj logotypen i färg eller svart")
    return _encode(image.crop(bbox), _LOGOTYPE_SIZE, "PNG")


def normalise_image(content: bytes, media_type: str) -> bytes:
    """Convert a letterhead's PNG or JPEG to RGB at page size, if it is CMYK or large.

    Raises:
        UnusableFileError: if it cannot be read.
    """
    image = _open_image(content)
    if image.mode != "CMYK" and len(content) <= _MAX_UNSCALED_BYTES:
        return content
    is_jpeg = media_type.endswith("jpeg")
    converted = _to_rgb(image).convert("RGB" if is_jpeg else "RGBA")
    return _encode(converted, _PAGE_SIZE, "JPEG" if is_jpeg else "PNG")


class CleanPicture(NamedTuple):
    content: bytes
    media_type: str
    width: int
    height: int


def clean_picture(content: bytes) -> CleanPicture:
    """Turn a picture upright, scale it for print, and drop its metadata, such as the location.

    A drawing stays lossless while that is small; everything else becomes a JPEG.

    Raises:
        UnusableFileError: if it is not a raster image that can be read.
    """
    from PIL import Image, ImageCms  # noqa: PLC0415

    if content[4:12] in _HEIF_BRANDS:
        raise UnusableFileError(
            "bilden är i formatet HEIC eller AVIF, som inte kan visas i alla dokument – spara "
            "eller exportera den som JPEG"
        )
    original = _open_image(content, "bilden")
    upright = _to_rgb(original).convert("RGBA")
    upright.thumbnail(_PICTURE_SIZE)
    image = Image.new("RGB", upright.size, "white")
    image.paste(upright, mask=upright)
    if original.mode in {"RGB", "RGBA"} and (profile := original.info.get("icc_profile")):
        with suppress(ImageCms.PyCMSError):  # phones use a wider colour space than sRGB
            srgb = ImageCms.createProfile("sRGB")
            ImageCms.profileToProfile(image, BytesIO(profile), srgb, inPlace=True)
    if original.format not in {"JPEG", "MPO"}:
        png = _encode(image, _PICTURE_SIZE, "PNG")
        if len(png) <= _MAX_UNSCALED_BYTES:
            return CleanPicture(png, "image/png", *image.size)
    jpeg = _encode(image, _PICTURE_SIZE, "JPEG", _PHOTO_QUALITY)
    return CleanPicture(jpeg, "image/jpeg", *image.size)


def _open_image(content: bytes, subject: str = "logotypen") -> Image:
    """Decode an image; raise UnusableFileError if too large, unreadable or a vector file."""
    from PIL import Image  # noqa: PLC0415

    too_large = UnusableFileError("bilden har för många bildpunkter – spara den högst 5 000 punkter bred")
    try:
        image = Image.open(BytesIO(content), formats=_FORMATS)
        if image.width * image.height > _MAX_PIXELS:
            raise too_large
        image.load()
    except Image.DecompressionBombError, Image.DecompressionBombWarning:
        raise too_large from None
    except OSError, ValueError, SyntaxError, EOFError:
        format_name = next(
            (label for signature, label in _VECTOR_FORMATS.items() if signature in content[:_SNIFF_SIZE]), ""
        )
        if not format_name:
            raise UnusableFileError("bilden går inte att läsa – spara den som PNG eller JPEG") from None
        raise UnusableFileError(
            f"det är {format_name}, som inte kan visas i alla dokument – spara {subject} som "
            "PNG eller "
            "JPEG, eller be den som har gjort den om en sådan"
        ) from None
    return image


def _to_rgb(image: Image) -> Image:
    """Turn an image upright, and convert CMYK to RGB and 16-bit grey to 8-bit."""
    from PIL import ImageChops, ImageCms, ImageOps  # noqa: PLC0415

    profile = image.info.get("icc_profile")
    # Adobe software writes CMYK JPEGs inverted, and Pillow assumes that all of them are.
    is_inverted = image.format == "JPEG" and "adobe" not in image.info
    image = ImageOps.exif_transpose(image)
    if image.mode.startswith("I"):  # 16-bit greyscale
        return image.point(lambda level: level / 256).convert("L")
    if image.mode != "CMYK":
        return image
    image = ImageChops.invert(image) if is_inverted else image
    try:
        srgb = ImageCms.createProfile("sRGB")
        converted = ImageCms.profileToProfile(image, BytesIO(profile or b""), srgb, outputMode="RGB")
    except ImageCms.PyCMSError:  # no usable ICC profile
        converted = None
    return converted or image.convert("RGB")


def _encode(image: Image, max_size: tuple[int, int], image_format: str, quality: int = 90) -> bytes:
    """Shrink the image in place to fit ``max_size``, drop its metadata, and encode it."""
    image.thumbnail(max_size)
    image.info.clear()  # drop author and location metadata, and the now stale ICC profile
    stream = BytesIO()
    image.save(stream, image_format, quality=quality)
    return stream.getvalue()
