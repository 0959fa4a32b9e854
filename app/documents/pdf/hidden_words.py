"""Find the words of a PDF that can be copied but not seen, as after a failed redaction.

A page is rendered three times: as it is, without its text, and with only its text. The last gives the letters' pixels.
Where the first two look alike at such a pixel, the letter makes no difference to the page, whether it lies under a box,
a stroke or a picture, or has its background's colour.

A scan's text layer is always invisible, so there the picture is judged instead: a word is covered where the page is
evenly dark, or blank although the scanned image beneath is not.
"""

import ctypes
import re
from collections.abc import Iterator, Sequence
from contextlib import closing
from typing import Any, NamedTuple

import pypdfium2
from PIL import Image, ImageChops
from pypdfium2 import raw

from app.documents.pdf.page_images import open_pdf
from app.documents.pdf.scans import is_picture
from app.kernel.text.contrast import MAX_DARK, MAX_SAME, WHITE, has_words

Box = tuple[int, int, int, int]  # left, top, right and bottom, in pixels

HYPHENS = "\x02\ufffe\u00ad"  # PDFium's stand-ins for a hyphen that ends a line
WORD = re.compile(rf"[^\s\x00{HYPHENS}]+[{HYPHENS}]?")

_SCALE, _MAX_PIXELS = 1.5, 2000  # pixels to a point, and on the longer side
_MAX_RULE_WIDTH = 3  # points; a word that is struck through can still be read
_MIN_SHARE_OF_WORD = 0.35  # of its pixels; low, since a label on the box adds visible ones
_MAX_COMPARED = 200  # graphics; with more, rendering is quicker than comparing their bounds with the text's
_MAX_CELL_HEIGHT = 100  # points
_NEARLY_ALL = 0.9
_INVISIBLE_MODES = {raw.FPDF_TEXTRENDERMODE_INVISIBLE, raw.FPDF_TEXTRENDERMODE_CLIP}
_MIN_LETTERS = 3  # in the covered part of a word; a scanner also reads specks and edges as a letter or two


class _Word(NamedTuple):
    indexes: range  # among the page's characters
    letters: list[Box]
    text_object: Any  # that draws its first character


def list_covered_pages(content: bytes, max_pages: int) -> list[int]:
    """Return the numbers of the pages that have covered words, or absent ones that no page shows.

    A spread, a wide sheet or a web page is often divided into pages by cropping, which hides nothing.
    """
    numbers = set()
    absent_words: dict[int, set[str]] = {}
    shown_words: set[str] = set()
    with open_pdf(content, with_forms=False) as pdf:
        for number in range(1, min(len(pdf), max_pages) + 1):
            with closing(pdf[number - 1]) as page, closing(page.get_textpage()) as text_page:
                text = read_characters(text_page)
                covered, absent = find_unseen_characters(page, text_page, text)
            if covered:
                numbers.add(number)
            words = [word for word in WORD.finditer(text) if has_words(word[0])]
            absent_words[number] = {word[0] for word in words if word.start() in absent}
            shown_words.update(word[0] for word in words if word.start() not in absent)
    return sorted(numbers.union(number for number, words in absent_words.items() if words - shown_words))


def read_characters(text_page: Any) -> str:
    """Read one by one, since the page's text as a whole does not keep the characters' indexes."""
    return "".join(chr(raw.FPDFText_GetUnicode(text_page.raw, index)) for index in range(text_page.count_chars()))


def find_unseen_characters(page: Any, text_page: Any, text: str) -> tuple[set[int], set[int]]:
    """Return the indexes of a page's covered characters, and of the absent ones: cropped, clipped or invisible."""
    visible_area = page.get_bbox()
    absent: set[int] = set()
    for match in WORD.finditer(text):
        indexes = range(*match.span())
        if not any(_overlap(text_page.get_charbox(index, loose=True), visible_area) for index in indexes):
            absent.update(indexes)
    if not text or _is_plain(page):
        return set(), absent
    # A form is a group of objects, and its members are listed too. An object's ``level`` is above 0 within one.
    objects = [part for part in page.get_objects() if part.type != raw.FPDF_PAGEOBJ_FORM]
    texts = [part for part in objects if part.type == raw.FPDF_PAGEOBJ_TEXT]
    graphics = [part for part in objects if part.type != raw.FPDF_PAGEOBJ_TEXT]
    thin_lines = list(filter(_is_rule, graphics))
    shown = _render(page, without=thin_lines, grayscale=True)
    background = _render(page, without=thin_lines + texts, grayscale=True)
    letters = _render(page, without=graphics, draw_annots=False, fill_color=(0, 0, 0, 0)).getchannel("A")
    # Black-and-white masks, in which white means yes. ``ink`` has the letters' pixels.
    ink = _threshold(letters, WHITE // 2)
    differs = _threshold(ImageChops.difference(shown, background), MAX_SAME)
    is_light = _threshold(ImageChops.lighter(shown, background), MAX_DARK)  # black on dark grey cannot be read
    visible = ImageChops.darker(differs, is_light)  # on masks, "darker" is a logical and
    unseen = ImageChops.subtract(ink, visible)

    # A scanner makes its text invisible, or puts it beneath the picture.
    is_text_under_scan = is_picture(page) and 2 * _count_pixels(unseen) >= _count_pixels(ink)
    modes = {raw.FPDFTextObj_GetTextRenderMode(text.raw) for text in texts}
    words = list(_iter_words(page, text_page, shown))
    covered: list[_Word] = []
    if is_text_under_scan or raw.FPDF_TEXTRENDERMODE_INVISIBLE in modes:
        scan = _render(page, without=[part for part in objects if not _is_large_image(part, page)], draw_annots=False)
        covered += [word for word in words if _is_covered_in_scan(word, shown, scan)]
    if not is_text_under_scan and unseen.getbbox():
        covered += [word for word in words if _is_unseen(word, ink, unseen)]
    # Invisible text on a smaller picture is a text layer too.
    if not is_picture(page) and (undrawn := [word for word in words if _is_undrawn(word, letters)]):
        others = [part for part in objects if part.type != raw.FPDF_PAGEOBJ_IMAGE]
        pictures = _render(page, without=others, draw_annots=False, fill_color=(0, 0, 0, 0)).getchannel("A")
        absent.update(index for word in undrawn if not _has_pixels(pictures, word) for index in word.indexes)
    return {index for word in covered for index in word.indexes}, absent


def _is_undrawn(word: _Word, letters: Image.Image) -> bool:
    if raw.FPDFTextObj_GetTextRenderMode(word.text_object) in _INVISIBLE_MODES:
        return bool(word.letters)
    # One thin letter may fall between the pixels.
    return len(word.letters) > 1 and not _has_pixels(letters, word) and not _is_in_cell(word.text_object)


def _is_in_cell(text_object: Any) -> bool:
    """Whether the text is clipped to a low area, as in every cell of a spreadsheet that is too small for its text."""
    clip = raw.FPDFPageObj_GetClipPath(text_object)
    innermost = raw.FPDFClipPath_CountPaths(clip) - 1
    x, y, levels = ctypes.c_float(), ctypes.c_float(), []
    for index in range(raw.FPDFClipPath_CountPathSegments(clip, innermost)):
        raw.FPDFPathSegment_GetPoint(raw.FPDFClipPath_GetPathSegment(clip, innermost, index), x, y)
        levels.append(y.value)
    return bool(levels) and max(levels) - min(levels) < _MAX_CELL_HEIGHT


def _has_pixels(mask: Image.Image, word: _Word) -> bool:
    return any(max(mask.crop(box).tobytes()) > MAX_SAME for box in word.letters)


def _is_plain(page: Any) -> bool:
    """Whether no text is pale, invisible, clipped or on graphics. Most pages are plain, and rendering is expensive."""
    if raw.FPDFPage_GetAnnotCount(page.raw):
        return False
    texts, graphics = [], []
    red, green, blue, alpha = (ctypes.c_uint() for _ in range(4))
    for part in page.get_objects():
        if part.type == raw.FPDF_PAGEOBJ_TEXT:
            raw.FPDFPageObj_GetFillColor(part.raw, red, green, blue, alpha)
            is_pale = min(red.value, green.value, blue.value) > WHITE * _NEARLY_ALL or alpha.value <= MAX_SAME
            is_clipped = raw.FPDFClipPath_CountPaths(raw.FPDFPageObj_GetClipPath(part.raw)) > 0
            if part.level or is_pale or is_clipped or raw.FPDFTextObj_GetTextRenderMode(part.raw) in _INVISIBLE_MODES:
                return False
            texts.append(part.get_bounds())
        elif not (part.level or _is_rule(part)):
            graphics.append(part.get_bounds())
    return len(graphics) <= _MAX_COMPARED and not any(_overlap(graphic, text) for graphic in graphics for text in texts)


def _overlap(bounds: Sequence[float], other: Sequence[float]) -> bool:
    left, bottom, right, top = bounds
    other_left, other_bottom, other_right, other_top = other
    return left < other_right and other_left < right and bottom < other_top and other_bottom < top


def _is_rule(part: Any) -> bool:
    """Return whether an object is a thin horizontal line, such as an underline or a strike-through."""
    left, bottom, right, top = part.get_bounds()
    # Within a form the bounds have another scale.
    is_thin = top - bottom < _MAX_RULE_WIDTH < right - left
    return bool(part.type == raw.FPDF_PAGEOBJ_PATH and part.level == 0 and is_thin)


def _is_large_image(part: Any, page: Any) -> bool:
    left, _, right, _ = part.get_bounds()
    return bool(part.type == raw.FPDF_PAGEOBJ_IMAGE and right - left > page.get_width() / 2)


def _render(page: Any, without: Sequence[Any], **options: Any) -> Image.Image:
    """Render the page without some objects. Letters are unsmoothed, so each of their pixels has the text's colour."""
    scale = min(_SCALE, _MAX_PIXELS / max(page.get_size()))
    for part in without:
        raw.FPDFPageObj_SetIsActive(part.raw, False)
    with closing(page.render(scale=scale, no_smoothtext=True, **options)) as bitmap:
        image: Image.Image = bitmap.to_pil().copy()
    for part in without:
        raw.FPDFPageObj_SetIsActive(part.raw, True)
    return image


def _threshold(image: Image.Image, limit: int) -> Image.Image:
    return image.point(lambda value: WHITE if value > limit else 0)


def _count_pixels(mask: Image.Image) -> int:
    return mask.histogram()[WHITE]


def _iter_words(page: Any, text_page: Any, image: Image.Image) -> Iterator[_Word]:
    """Yield each word with the boxes of those letters and digits that lie within the page's image."""
    converter = pypdfium2.PdfPosConv(page, (0, 0, *image.size, 0))
    for match in re.finditer(r"\S+", read_characters(text_page)):
        letters = []
        for index, character in enumerate(match[0], match.start()):
            bounds = text_page.get_charbox(index)
            corners = converter.to_bitmap(*bounds[:2]), converter.to_bitmap(*bounds[2:])
            (left, right), (top, bottom) = map(sorted, zip(*corners, strict=True))
            if has_words(character) and 0 <= left < right <= image.width and 0 <= top < bottom <= image.height:
                letters.append((left, top, right, bottom))
        yield _Word(range(*match.span()), letters, raw.FPDFText_GetTextObject(text_page, match.start()))


def _is_unseen(word: _Word, ink: Image.Image, unseen: Image.Image) -> bool:
    """Whether much of the word is lost, or some whole letters, such as the end of a personnummer."""
    lost = [_count_pixels(unseen.crop(box)) for box in word.letters]
    if not any(lost):
        return False
    drawn = [_count_pixels(ink.crop(box)) for box in word.letters]
    lost_letters = sum(part > whole * _NEARLY_ALL for part, whole in zip(lost, drawn, strict=True))
    min_share = _MIN_SHARE_OF_WORD if len(drawn) >= _MIN_LETTERS else _NEARLY_ALL  # a signature may cross a short one
    return lost_letters >= _MIN_LETTERS or sum(lost) > sum(drawn) * min_share


def _is_covered_in_scan(word: _Word, shown: Image.Image, scan: Image.Image) -> bool:
    """Return whether enough of a word's letters are blacked out, or painted over with an even colour."""
    covered_letters = 0
    for box in word.letters:
        pixels = shown.crop(box).tobytes()
        scanned = scan.crop(box).convert("L").tobytes()
        is_blanked = max(pixels) - min(pixels) <= MAX_SAME and max(scanned) - min(scanned) > MAX_DARK
        covered_letters += is_blanked or max(pixels) <= MAX_DARK
    return covered_letters >= max(_MIN_LETTERS, len(word.letters) * _MIN_SHARE_OF_WORD)
