"""The text of an uploaded annex, as paragraphs and tables for a web page. Pure.

The text is cut at a size limit, and comes with a Swedish notice about its origin and its omissions. Scanned pages are
placeholders, which are filled in once the worker has read them by OCR.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from app.kernel.text.contrast import join_marks

MAX_PAGES, MAX_CHARACTERS = 60, 200_000
MAX_PASSAGES = 400
"""The most passages of OCR text that are shown for one file. That is about sixty pages."""

_FULL_LINE = 55  # characters; a shorter line was ended by its author, not by the margin
_LIST_ITEM = re.compile(r"[•·▪–-]\s|\d+[.)]\s")
_TRACKED = "Filen har spårade ändringar. Vad som är struket och tillagt visas bara på sidorna."
_SENTENCE_ENDS = (".", ":", "!", "?")
_NUMBER = re.compile(r"[−+-]?\d[\d\s.,]*(?:%|[tm]?kr)?")


class Cell(NamedTuple):
    blocks: tuple[Block, ...] = ()
    span: int = 1

    @property
    def is_number(self) -> bool:
        return len(self.blocks) == 1 and bool(_NUMBER.fullmatch(self.blocks[0].text))


class Block(NamedTuple):
    """A paragraph, a heading, a remark of Klubba's own, or a table."""

    text: str = ""
    is_heading: bool = False
    is_remark: bool = False
    rows: tuple[tuple[Cell, ...], ...] = ()
    scanned_page: int = 0  # if set, the block is a placeholder for that page's OCR text

    @property
    def size(self) -> int:
        """The number of characters, plus ten for each table cell."""
        return len(self.text) + sum(measure_row(row) for row in self.rows)


def measure_row(row: Iterable[Cell]) -> int:
    return sum(10 + sum(block.size for block in cell.blocks) for cell in row)


def build_cell(text: str, span: int = 1) -> Cell:
    return Cell((Block(text),) if text else (), span)


class Passage(NamedTuple):
    """A few lines of a scanned page."""

    page: str  # "sidan 3"
    text: str


class ScannedText(NamedTuple):
    """The OCR text of a file's scanned pages, as far as it has been read; ``problem`` is in Swedish."""

    passages: tuple[Passage, ...] = ()
    is_finished: bool = False
    problem: str = ""


@dataclass(frozen=True, slots=True, eq=False)
class FileText:
    """A file's visible text. ``problem`` says in Swedish why it has none."""

    blocks: tuple[Block, ...] = ()
    is_cut: bool = False
    has_scans: bool = False
    problem: str = ""
    may_be_covered: bool = False  # it has shapes that may cover text; only its PDF copy shows whether they do
    has_covered_words: bool = False  # a PDF has words hidden under something; they are left out of the blocks
    has_tracked_changes: bool = False

    def fill_in(self, scanned: ScannedText) -> list[Block]:
        """Return the blocks with the scanned pages' text in its places; none if nothing has been read."""
        blocks: list[Block] = []
        for block in self.blocks:
            if block.scanned_page:
                texts = [text for page, text in scanned.passages if page == f"sidan {block.scanned_page}"]
                blocks += map(Block, reflow("\n".join(texts).splitlines()))
            else:
                blocks.append(block)
        return [] if all(block.is_remark for block in blocks) else blocks

    def describe(self, scanned: ScannedText) -> str:
        """Return the Swedish notice on where the text comes from and what it lacks, or why there is none."""
        is_waiting = self.has_scans and not scanned.is_finished
        if not self.fill_in(scanned):
            reason = self.problem or scanned.problem
            return NOT_READ_YET if is_waiting else f"Bilagan har ingen text som kan visas här. {reason}".strip()
        if self.has_scans:
            partly = "delvis " if any(not (block.is_remark or block.scanned_page) for block in self.blocks) else ""
            origin = (
                f"Texten är {partly}maskinläst från skannade sidor och kan ha fel. "
                "Det är sidorna som gäller, särskilt för tabeller och överstrykningar."
            )
        else:
            origin = "Texten är maskinläst ur filen. Det är sidorna i filen som gäller."
        sentences = (
            _TRACKED if self.has_tracked_changes else "",
            origin,
            "Bilder, diagram och personnummer syns bara i filen. Överstruken text kan saknas här.",
            "Alla sidor är inte inlästa ännu." if is_waiting else "",
            "Bara början visas här." if self.is_cut or len(scanned.passages) > MAX_PASSAGES else "",
            scanned.problem,
        )
        return " ".join(filter(None, sentences))


NOT_READ_YET = "Bilagans text är inte inläst ännu."


def collect(source: Iterable[Block], *, is_cut: bool = False) -> FileText:
    """Take blocks up to the limit. A table is cut between two rows, and a paragraph between two lines."""
    blocks, room = [], MAX_CHARACTERS
    for block in source:
        if block.size > room:
            rows = tuple(_take_rows(block.rows, room))
            text = block.text[:room].rpartition("\n")[0]
            if text or rows:
                blocks.append(block._replace(text=text, rows=rows))
            is_cut = True
            break
        blocks.append(block)
        room -= block.size
    return FileText(tuple(blocks), is_cut, any(block.scanned_page for block in blocks))


def _take_rows(rows: Sequence[tuple[Cell, ...]], room: int) -> Iterator[tuple[Cell, ...]]:
    for row in rows:
        room -= measure_row(row)
        if room < 0:
            return
        yield row


def reflow(lines: Iterable[str]) -> Iterator[str]:
    """Join the lines that the file's margin has broken, so that a narrow screen can break them anew."""
    paragraph: list[str] = []
    for line in lines:
        if paragraph and not _continues(paragraph[-1], line):
            yield join_lines(paragraph)
            paragraph = []
        paragraph.append(line)
    if paragraph:
        yield join_lines(paragraph)


def is_list_item(line: str) -> bool:
    return bool(_LIST_ITEM.match(line))


def _continues(before: str, line: str) -> bool:
    if len(before) < _FULL_LINE or is_list_item(line):
        return False
    return line[:1].islower() or not before.endswith(_SENTENCE_ENDS)


# A hyphen at the end of a line, except in an expression such as "hälso- och sjukvård".
_DIVIDED_WORD = re.compile(r"(?<=[a-zåäö]{2})-\n(?!(?:och|eller|samt)\b)(?=[a-zåäö])")


def join_lines(lines: Iterable[str]) -> str:
    return join_marks(_DIVIDED_WORD.sub("", "\n".join(lines)).replace("\n", " "))
