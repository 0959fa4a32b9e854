"""The words of a PDF's pages, each with its place."""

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
_PLAIN = str.maketrans(dict.fromkeys(_HYPHENS, "-") | dict.fromkeys("\uf0b7\uf0a7", "•"))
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
    sheet = _place(page.get_cropbox(), rotation)
    paths = page.get_objects([pypdfium2.raw.FPDF_PAGEOBJ_PATH], max_depth=1)
    shapes = (_place(path.get_bounds(), rotation) for path in paths)
    rules = [shape for shape in shapes if shape.height < _MAX_RULE_HEIGHT]
    before = None

    def locate(index: int, text: str = "") -> Piece:
        return _place(text_page.get_charbox(index, loose=True), rotation)._replace(text=text)

    for match in _WORD.finditer(read_characters(text_page)):
        first, last = locate(match.start()), locate(match.end() - 1)
        word = max(first, last, key=lambda end: end.height)._replace(
            left=first.left, right=max(first.right, last.right)
        )
        if not (word.height > 0 and word.overlaps(sheet) and sheet.top < word.middle < sheet.bottom):
            continue
        text = match[0]
        crossing = [rule for rule in rules if word.top < rule.middle < word.bottom and word.overlaps(rule)]
        if match.start() in covered:
            text = COVERED_MARK
        elif crossing or any(map(str.isdigit, text)):
            if before and word.is_mark_after(before):
                word = word._replace(top=before.top, bottom=before.bottom)
            characters = [locate(index, character) for index, character in enumerate(text, match.start())]
            text = _spell([each for each in characters if not any(map(each.is_struck_by, crossing))], word)
        before = word
        yield word._replace(text=text.translate(_PLAIN).encode("utf-16", "surrogatepass").decode("utf-16", "replace"))


def _spell(characters: Sequence[Piece], word: Piece) -> str:
    runs = ((shift, "".join(each.text for each in run)) for shift, run in groupby(characters, word.measure_shift))
    return "".join(set_apart(text, lowered=shift > 0) if shift else text for shift, text in runs)


def _place(box: Box, rotation: int) -> Piece:
    """Turn a box as the page is shown."""
    left, top, right, bottom = box[0], -box[3], box[2], -box[1]
    for _ in range(rotation // 90):
        left, top, right, bottom = -bottom, left, -top, right
    return Piece("", left, top, right, bottom)
