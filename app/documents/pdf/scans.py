"""Tells the pages of a PDF whose words are in a picture from those with real text."""

from typing import Any

import pypdfium2

_MAX_STAMP_LENGTH = 500  # characters; a signing service stamps a few lines on each page of a scan
_MIN_IMAGE_SHARE = 0.25  # of the page's area
_MIN_PICTURE_SHARE = 0.75  # a scan may be placed within margins


def is_scan(page: Any, text: str) -> bool:
    """Say whether a PDFium page with this text has graphics and no text, or a large image and little."""
    if not text:  # its letters may also be drawn as outlines
        return next(page.get_objects(), None) is not None
    return len(text) <= _MAX_STAMP_LENGTH and _is_covered(page, _MIN_IMAGE_SHARE)


def is_picture(page: Any) -> bool:
    """Say whether images cover most of a PDFium page. Its text is then often a scanner's guess."""
    return _is_covered(page, _MIN_PICTURE_SHARE)


def _is_covered(page: Any, share: float) -> bool:
    images = page.get_objects([pypdfium2.raw.FPDF_PAGEOBJ_IMAGE])
    bounds = (image.get_bounds() for image in images)
    area = sum((right - left) * (top - bottom) for left, bottom, right, top in bounds)
    return bool(area >= share * page.get_width() * page.get_height())
