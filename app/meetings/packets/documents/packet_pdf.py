"""The whole packet in one file: first pages, summons, annexes; numbered and bookmarked."""

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from itertools import accumulate
from pathlib import Path
from typing import BinaryIO

from reportlab.lib.pagesizes import A4
from reportlab.lib.utils import simpleSplit
from reportlab.pdfbase.pdfmetrics import stringWidth
from reportlab.pdfgen.canvas import Canvas

from app.documents.pdf.completeness import read_page_texts
from app.kernel.core import clock
from app.kernel.text.swedish import format_day
from app.meetings.packets.documents import (
    BODY,
    BOLD,
    MARGIN,
    draw_wrapped_text,
    finish_pdf,
    new_canvas,
    replace_unsupported_chars,
)
from app.meetings.packets.documents.concatenation import Joiner, Link, PdfMetadata, parse_pdf
from app.meetings.packets.domain import Bookmark, Contents, PacketChapter, build_bookmarks, first_pages

_WIDTH, _HEIGHT = A4
_RIGHT = _WIDTH - MARGIN
_PAGE_COLUMN = 40.0  # points for the page number
_INDENT = 16.0
_SIZE = 10.5  # of the contents


@dataclass(slots=True)
class FrontPages:
    """The cover and table of contents as a PDF, with the links of its lines."""

    content: bytes = b""
    pages: int = 0
    links: dict[int, list[Link]] = field(default_factory=dict)


def render_front_pages(contents: Contents, bookmarks: Iterable[Bookmark], *, made_at: datetime) -> FrontPages:
    """Render the cover and table of contents; ``made_at`` is printed in the footer."""
    canvas = new_canvas()
    front_pages = FrontPages()
    y = _draw_heading(canvas, contents, made_at)
    for mark in bookmarks:
        y = _draw_contents_line(canvas, front_pages, mark, y, BOLD, MARGIN)
        for child in mark.children:
            y = _draw_contents_line(canvas, front_pages, child, y, BODY, MARGIN + _INDENT)
    front_pages.pages += 1
    front_pages.content = finish_pdf(canvas)
    return front_pages


def _draw_heading(canvas: Canvas, contents: Contents, made_at: datetime) -> float:
    """Draw the cover's heading, draft note and footer; return the y of the contents."""
    canvas.setFont(BODY, 11)
    canvas.drawString(MARGIN, _HEIGHT - MARGIN - 8, replace_unsupported_chars(contents.association))
    y = _HEIGHT - MARGIN - 62
    y = draw_wrapped_text(canvas, contents.heading, BOLD, 24, y) - 6
    for fact in filter(None, (contents.day, contents.hours, contents.place)):
        y = draw_wrapped_text(canvas, fact, BODY, 13, y)
    if contents.summons_version is None:
        y = draw_wrapped_text(canvas, "Utkast. Kallelsen är inte skickad.", BOLD, 13, y - 8)
    local_time = made_at.astimezone(clock.STOCKHOLM)
    day = format_day(local_time.date())
    canvas.setFont(BODY, 9)
    canvas.drawString(MARGIN, MARGIN - 18, f"Sammanställt den {day} kl. {local_time:%H.%M}")
    return draw_wrapped_text(canvas, "Innehåll", BOLD, 15, y - 22) - 2


def _draw_contents_line(
    canvas: Canvas, front_pages: FrontPages, mark: Bookmark, y: float, font: str, x: float
) -> float:
    """Draw one linked line of the table of contents, and return the y of the next."""
    max_width = _RIGHT - x - _PAGE_COLUMN
    lines = simpleSplit(replace_unsupported_chars(mark.title), font, _SIZE, max_width) or [""]
    if y - 15 * len(lines) < MARGIN + 20:
        canvas.showPage()
        front_pages.pages += 1
        y = _HEIGHT - MARGIN
    top = y + _SIZE
    y -= 3 if font == BOLD else 0
    canvas.setFont(font, _SIZE)
    for line in lines:
        canvas.drawString(x, y, line)
        y -= 15
    baseline = y + 15
    canvas.setFont(BODY, _SIZE)
    canvas.drawRightString(_RIGHT, baseline, str(mark.page))
    start = x + stringWidth(lines[-1], font, _SIZE) + 5
    end = _RIGHT - stringWidth(str(mark.page), BODY, _SIZE) - 5
    if end - start > _SIZE:
        canvas.setLineWidth(0.4)
        canvas.setDash(1, 3)
        canvas.line(start, baseline + 1.5, end, baseline + 1.5)
        canvas.setDash()
    link = Link((x, baseline - 3, _RIGHT, top), mark.page)
    front_pages.links.setdefault(front_pages.pages, []).append(link)
    return y


_HEADING_MATCH_CHARS = 40  # characters of a heading; a longer one may be broken in other ways


def find_item_pages(summons: bytes, chapters: Sequence[PacketChapter]) -> list[int]:
    """Return each item's page in the summons, from 0; the previous item's if not found.

    A summons may first list the headings alone. Most of them then come a second time, and that is where the items are.
    """
    texts = [_keep_letters(text) for text in read_page_texts(summons)]
    whole_text = "".join(texts)
    first = _find_heading_ends(whole_text, chapters, 0)
    second = _find_heading_ends(whole_text, chapters, max(first.values(), default=0))
    ends = second if 2 * len(second) > len(first) else first
    page_ends = list(accumulate(map(len, texts)))
    return list(accumulate((bisect_left(page_ends, ends.get(index, 0)) for index in range(len(chapters))), max))


def _find_heading_ends(text: str, chapters: Sequence[PacketChapter], start: int) -> dict[int, int]:
    """Look for each heading after the one before, and map the chapter's index to where it ends."""
    ends = {}
    for index, chapter in enumerate(chapters):
        heading = _keep_letters(chapter.name)[:_HEADING_MATCH_CHARS]
        if chapter.label and (found := text.find(heading, start)) >= 0:
            start = ends[index] = found + len(heading)
    return ends


def _keep_letters(text: str) -> str:
    """Keep letters and digits. PDFium gives a hyphen at the end of a line as another character."""
    return "".join(filter(str.isalnum, text))


@dataclass(frozen=True, slots=True)
class PaperPdf:
    """One paper as a PDF on disk, its stamp, and whether it is only a placeholder page."""

    stamp: str
    path: Path
    pages: int
    left_out: bool = False


def write_packet(
    file: BinaryIO, contents: Contents, *, summons: PaperPdf, parts: Sequence[PaperPdf], made_at: datetime
) -> int:
    """Write the packet to an open file and return its number of pages.

    ``parts`` are the annexes in the order of ``contents.papers``. One paper is in memory at a time.
    """
    summons_pdf = parse_pdf(summons.path.read_bytes())
    item_pages = find_item_pages(summons.path.read_bytes(), contents.chapters)
    lengths = [summons.pages, *(part.pages for part in parts)]
    # The contents take as many pages whatever the numbers in them are.
    front_length = render_front_pages(
        contents, _compute_bookmarks(contents, item_pages, lengths, 1)[1:], made_at=made_at
    ).pages
    bookmarks = _compute_bookmarks(contents, item_pages, lengths, front_length)
    front_pages = render_front_pages(contents, bookmarks[1:], made_at=made_at)
    total = front_length + sum(lengths)
    title, key = f"{contents.heading} {contents.day}", contents.fingerprint()[:32]
    metadata = PdfMetadata(title, contents.association, f"D:{made_at:%Y%m%d%H%M%S}Z", key)
    joiner = Joiner(file, total=total, about=metadata)
    joiner.add(parse_pdf(front_pages.content), links=front_pages.links)
    joiner.add(summons_pdf)
    for part in parts:
        joiner.add(parse_pdf(part.path.read_bytes()), stamp=part.stamp)
    joiner.close(bookmarks)
    return total


def _compute_bookmarks(
    contents: Contents, pages_in_summons: Sequence[int], lengths: Sequence[int], front_length: int
) -> tuple[Bookmark, ...]:
    """Return the bookmarks with page numbers, given the length of the front pages."""
    summons_page, *paper_pages = first_pages(front_length + 1, lengths)
    item_pages = [summons_page + page for page in pages_in_summons]
    return build_bookmarks(contents, summons_page=summons_page, item_pages=item_pages, paper_pages=paper_pages)
