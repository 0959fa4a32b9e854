"""The text of an annex among the papers: read from an uploaded file, or a document of Klubba's own. Pure."""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

MAX_PASSAGES = 400
"""Of one file on the page; about sixty pages."""

_FULL_LINE = 55  # characters; a shorter line has ended by itself
_PAGE = re.compile(r"sidan (\d+)")
_LIST_ITEM = re.compile(r"[•·▪–-]\s|\d+[.)]\s")
_SENTENCE_ENDS = (".", ":", "!", "?")
_CELL_BREAK = " | "


class Passage(NamedTuple):
    """A few lines of a file. ``is_scanned`` is None for what was read before that was noted."""

    page: str
    text: str
    is_scanned: bool | None


class TextPage(NamedTuple):
    label: str
    paragraphs: list[str]


class FileText(NamedTuple):
    """What the search has read of a file so far; ``problem`` says in Swedish what it could not read."""

    passages: Sequence[Passage] = ()
    is_finished: bool = False
    problem: str = ""

    @property
    def pages(self) -> list[TextPage]:
        """The text page by page. Scanned pages are read last, and are put in their places."""
        ordered = sorted(self.passages[:MAX_PASSAGES], key=_get_page_number)
        return [
            TextPage(label, list(_reflow(line for passage in passages for line in passage.text.splitlines())))
            for label, passages in groupby(ordered, key=lambda passage: passage.page)
        ]

    def describe(self, *, may_be_scanned: bool) -> str:
        """Say where the text comes from and what it lacks, or why there is none."""
        if not self.passages:
            if not self.is_finished:
                return "Bilagans text är inte inläst ännu."
            return f"Bilagan har ingen text som kan visas här. {self.problem}".strip()
        scanned = {passage.is_scanned for passage in self.passages}
        if True in scanned:
            origin = f"Texten är {'delvis ' if False in scanned else ''}maskinläst från skannade sidor och kan ha fel."
        elif None in scanned and may_be_scanned:
            origin = "Texten kan vara maskinläst från skannade sidor och ha fel."
        else:
            origin = "Texten är hämtad ur filen."
        sentences = (
            origin,
            "Bilder, överstrykningar och personnummer syns bara i filen.",
            "" if self.is_finished else "Alla sidor är inte inlästa ännu.",
            "Bara början visas här." if len(self.passages) > MAX_PASSAGES else "",
            self.problem,
        )
        return " ".join(filter(None, sentences))


def _get_page_number(passage: Passage) -> float:
    """Order what has no page number, such as footnotes, last."""
    match = _PAGE.fullmatch(passage.page)
    return int(match[1]) if match else float("inf")


def _reflow(lines: Iterable[str]) -> Iterator[str]:
    """Join the lines that the file's margin has broken, so that a narrow screen can break them anew."""
    paragraph: list[str] = []
    for line in lines:
        if paragraph and not _continues(paragraph[-1], line):
            yield " ".join(paragraph)
            paragraph = []
        paragraph.append(line)
    if paragraph:
        yield " ".join(paragraph)


def _continues(before: str, line: str) -> bool:
    if len(before) < _FULL_LINE or _CELL_BREAK in before or _CELL_BREAK in line or _LIST_ITEM.match(line):
        return False
    return line[:1].islower() or not before.endswith(_SENTENCE_ENDS)


# These read Klubba's own markup, in which everything typed is escaped.
_HEADING = re.compile(r"(</?h)([1-6])\b")
_ID = re.compile(r'(\s(?:id="|aria-labelledby="|href="#))')
_LINK_WITHIN_KLUBBA = re.compile(r'<a href="/[^>]*>(.*?)</a>', re.DOTALL)
_TABLE = re.compile(r"<table\b.*?</table>", re.DOTALL)
_CAPTION = re.compile(r"<caption[^>]*>([^<]*)")
_CELL = re.compile(r"<t[hd]\b")
_LEVELS_DOWN, _LOWEST_LEVEL = 2, 6  # a document's chapters are h2; here they follow the item's h2 and the annex's h3
_MAX_NARROW_COLUMNS = 3


def embed(html: str, prefix: str) -> str:
    """Fit a document's markup under an annex's heading, on a page that has other documents.

    Links to other pages of Klubba are dropped: they depend on who reads, and lead nowhere offline.
    """
    html = _HEADING.sub(lambda match: f"{match[1]}{min(int(match[2]) + _LEVELS_DOWN, _LOWEST_LEVEL)}", html)
    html = _ID.sub(rf"\g<1>{prefix}-", html)
    html = _LINK_WITHIN_KLUBBA.sub(r"\1", html)
    html = _TABLE.sub(_let_wide_table_scroll, html)
    return re.sub(r"\n\s+", "\n", html)


def _let_wide_table_scroll(match: re.Match[str]) -> str:
    table = match[0]
    if len(_CELL.findall(table.partition("</tr>")[0])) <= _MAX_NARROW_COLUMNS:
        return table
    caption = _CAPTION.search(table)
    name = (caption and caption[1].strip()) or "Tabell"
    return f'<div class="exhibit-wide" role="group" aria-label="{name}" tabindex="0">{table}</div>'
