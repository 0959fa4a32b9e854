"""Read a PDF's words with their positions, and pass them to ``layout`` to be grouped into paragraphs and tables.

The result should be what a reader sees. Struck-through characters are left out, words hidden under a shape are replaced
with a marker, and superscripts and subscripts are set apart, so that a footnote number does not join an amount.
A scanned page becomes a placeholder for its OCR text.
"""

from collections.abc import Iterator
from contextlib import closing, suppress
from dataclasses import replace
from typing import Any

from app.documents.file_text.domain.layout import Piece, iter_blocks
from app.documents.file_text.domain.uploads import MAX_PAGES, Block, FileText, collect
from app.documents.pdf.characters import PageCharacters, read_page
from app.documents.pdf.flattening import PdfDamaged, flatten_pdf
from app.documents.pdf.hidden_words import HYPHENS, WORD
from app.documents.pdf.page_images import open_pdf, to_displayed_box
from app.documents.pdf.scans import is_picture, is_scan

_PLAIN = str.maketrans(dict.fromkeys(HYPHENS, "-") | dict.fromkeys("\uf0b7\uf0a7", "•"))  # symbol fonts' bullets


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
                characters = read_page(page, text_page)
                if characters.covered:
                    covered_pages.append(index + 1)
                blocks += iter_blocks(_iter_words(text_page, characters, page.get_rotation()))
        yield from blocks


def _iter_words(text_page: Any, characters: PageCharacters, rotation: int) -> Iterator[Piece]:
    """Yield the words within the page, in the file's own order, without the characters that are struck through."""

    def locate(index: int) -> Piece:
        return Piece("", *to_displayed_box(text_page.get_charbox(index, loose=True), rotation))

    for match in WORD.finditer(characters.stored):
        first = locate(match.start())
        last = locate(match.end() - 1)
        tallest = last if last.height > first.height else first
        word = tallest._replace(left=first.left, right=max(first.right, last.right))
        if word.height > 0 and characters.signs[match.start()]:  # an absent word has no signs
            yield word._replace(text=characters.join(range(*match.span())).translate(_PLAIN))
