"""A program that reads a TIFF or HEIC picture on standard input, and writes it as a PDF.

It runs in the sandbox, where Klubba is not visible, so it imports nothing from ``app``. Its
arguments are the folders that hold its libraries.
"""

import sys
from io import BytesIO
from typing import Any

MAX_MEGAPIXELS, MAX_PAGES = 60, 200
TOO_LARGE, UNREADABLE = 3, 4  # exit statuses; any other says that the program itself could not run
_LONGEST_SIDE = 3508  # pixels: A4 at 300 dpi
_A4_INCHES = (8.27, 11.69)
_QUALITY = 85


def main() -> int:
    sys.path += sys.argv[1:]
    import pillow_heif  # noqa: PLC0415 -- only now on the path
    from PIL import Image  # noqa: PLC0415

    pillow_heif.register_heif_opener(thumbnails=False, depth_images=False, aux_images=False)
    try:
        picture = Image.open(BytesIO(sys.stdin.buffer.read()), formats=("TIFF", "HEIF"))
        return _write_pages(picture)
    except Image.DecompressionBombError:
        return TOO_LARGE
    except Exception:  # noqa: BLE001 -- a corrupt file can make a decoder raise anything
        return UNREADABLE


def _write_pages(picture: Any) -> int:
    """Decode one page at a time, so that a long scan needs no more memory than its largest page."""
    if picture.n_frames > MAX_PAGES:
        return TOO_LARGE
    pdf = BytesIO()
    for index in range(picture.n_frames):
        picture.seek(index)
        if picture.width * picture.height > MAX_MEGAPIXELS * 1_000_000:
            return TOO_LARGE
        page = _to_page(picture)
        long_side, short_side = max(page.size), min(page.size)
        dpi = max(short_side / _A4_INCHES[0], long_side / _A4_INCHES[1])
        options = {} if page.mode == "1" else {"quality": _QUALITY}
        page.save(pdf, "PDF", append=index > 0, resolution=dpi, creationDate=None, modDate=None, **options)
    sys.stdout.buffer.write(pdf.getvalue())
    return 0


def _to_page(picture: Any) -> Any:
    """Return the current frame upright, with square pixels, on white, and at most A4 at 300 dpi."""
    from PIL import Image, ImageOps  # noqa: PLC0415 -- as above

    across, down = (float(dpi) for dpi in picture.info.get("dpi", (1, 1)))
    page = ImageOps.exif_transpose(picture)
    if page.mode.startswith("I;16"):
        page = page.convert("I").point(lambda value: value / 256).convert("L")
    elif page.has_transparency_data:
        page = Image.alpha_composite(Image.new("RGBA", page.size, "white"), page.convert("RGBA"))
    if page.mode not in {"1", "L", "RGB"}:
        page = page.convert("RGB")
    height = page.height * across / down if across > 0 and down > 0 else page.height  # a fax has tall pixels
    scale = min(1, _LONGEST_SIDE / max(page.width, height))
    size = max(1, round(page.width * scale)), max(1, round(height * scale))
    if size == page.size:
        return page
    return (page.convert("L") if page.mode == "1" else page).resize(size)  # or thin lines are lost


if __name__ == "__main__":
    sys.exit(main())
