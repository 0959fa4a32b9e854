"""Read a PDF's words with their positions, and pass them to ``layout`` to be grouped into paragraphs and tables.

The result should be what a reader sees. Struck-through characters are left out, words hidden under a shape are replaced
with a marker, and superscripts and subscripts are set apart, so that a footnote number does not join an amount.
A scanned page becomes a placeholder for its OCR text.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from itertools import groupby
from typing import Any

import pypdfium2

from app.documents.file_text.domain.layout import Piece, iter_blocks
from app.documents.file_text.domain.uploads import MAX_PAGES, Block, FileText, collect
from app.documents.pdf.covered import find_covered_characters, read_characters
from app.documents.pdf.flattening import PdfDamaged, flatten_pdf
from app.documents.pdf.page_images import open_pdf
from app.documents.pdf.scans import is_picture, is_scan
from app.kernel.text.contrast import COVERED_MARK
from app.kernel.text.word_reader import set_apart

Box = tuple[float, float, float, float]  # left, bottom, right and top, as PDFium gives them

_HYPHENS = "\x02\ufffe\u00ad"  # PDFium's stand-ins for a hyphen that ends a line
_WORD = re.compile(rf"[^\s\x00{_HYPHENS}]+[{_HYPHENS}]?")
_PLAIN = str.maketrans(dict.fromkeys(_HYPHENS, "-") | dict.fromkeys("\uf0b7\uf0a7", "•"))  # symbol fonts' bullets
_MAX_RULE_HEIGHT = 3  # points


def read_pdf(content: bytes) -> FileText:
    with suppress(PdfDamaged):
        content = flatten_pdf(content)  # form fields are shown, and hidden layers are not
    with open_pdf(content, with_forms=False) as pdf:
        covered_pages: list[int] = []
        text = collect(_iter_pages(pdf, covered_pages), is_cut=len(pdf) > MAX_PAGES)
    return replace(text, has_covered_words=bool(covered_pages))


def _iter_pages(pdf: Any, covered_pages: list[int]) -> Iterator[Block]:
    """Yield the pages' blocks, and append the pages that have covered words to ``covered_pages``."""
    for index in range(min(len(pdf), MAX_PAGES)):
        with closing(pdf[index]) as page, closing(page.get_textpage()) as text_page:
            blocks = [Block(f"Sidan {index + 1}", is_remark=True)] if len(pdf) > 1 else []
            if is_scan(page, text_page.get_text_range().strip()) or is_picture(page):
                blocks.append(Block(scanned_page=index + 1))
            else:
                if covered := find_covered_characters(page, text_page):
                    covered_pages.append(index + 1)
                blocks += iter_blocks(_iter_words(page, text_page, covered))
        yield from blocks


def _iter_words(page: Any, text_page: Any, covered: set[int]) -> Iterator[Piece]:
    """Yield the words within the page, in the file's own order, without the characters that are struck through."""
    rotation = page.get_rotation()
    crop_box = _to_piece(page.get_cropbox(), rotation)
    paths = page.get_objects([pypdfium2.raw.FPDF_PAGEOBJ_PATH], max_depth=1)
    shapes = (_to_piece(path.get_bounds(), rotation) for path in paths)
    rules = [shape for shape in shapes if shape.height < _MAX_RULE_HEIGHT]  # thin horizontal lines
    previous = None

    def locate(index: int, text: str = "") -> Piece:
        return _to_piece(text_page.get_charbox(index, loose=True), rotation)._replace(text=text)

    for match in _WORD.finditer(read_characters(text_page)):
        first = locate(match.start())
        last = locate(match.end() - 1)
        tallest = last if last.height > first.height else first
        word = tallest._replace(left=first.left, right=max(first.right, last.right))
        is_on_page = word.height > 0 and word.overlaps(crop_box) and crop_box.top < word.middle < crop_box.bottom
        if not is_on_page:
            continue
        text = match[0]
        crossing = [rule for rule in rules if word.top < rule.middle < word.bottom and word.overlaps(rule)]
        if match.start() in covered:
            text = COVERED_MARK
        elif crossing or any(map(str.isdigit, text)):  # only these words need a look at each character
            if previous and word.is_superscript_of(previous):  # measure it against the line that it is raised from
                word = word._replace(top=previous.top, bottom=previous.bottom)
            characters = [locate(index, character) for index, character in enumerate(text, match.start())]
            unstruck = [character for character in characters if not any(map(character.is_struck_by, crossing))]
            text = _join_characters(unstruck, word)
        previous = word
        # PDFium returns UTF-16 code units, so the round trip joins surrogate pairs.
        yield word._replace(text=text.translate(_PLAIN).encode("utf-16", "surrogatepass").decode("utf-16", "replace"))


def _join_characters(characters: Sequence[Piece], word: Piece) -> str:
    """Join a word's characters, setting apart those that are raised or lowered."""
    joined = ""
    for shift, run in groupby(characters, word.measure_shift):
        text = "".join(character.text for character in run)
        joined += set_apart(text, lowered=shift > 0) if shift else text
    return joined


def _to_piece(box: Box, rotation: int) -> Piece:
    """Convert a PDFium box to coordinates that grow downwards, on the page as it is rotated for display."""
    left, top, right, bottom = box[0], -box[3], box[2], -box[1]
    for _ in range(rotation // 90):
        left, top, right, bottom = -bottom, left, -top, right
    return Piece("", left, top, right, bottom)
