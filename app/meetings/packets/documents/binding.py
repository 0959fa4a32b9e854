"""The whole packet in one file: first pages, summons, annexes; numbered and bookmarked."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import BinaryIO

from reportlab.lib.pagesizes import A4
from reportlab.lib.utils import simpleSplit
from reportlab.pdfbase.pdfmetrics import stringWidth
from reportlab.pdfgen.canvas import Canvas

from app.kernel.core import clock
from app.kernel.text.swedish import format_day
from app.meetings.packets.documents import BODY, BOLD, MARGIN, block, finished, new_canvas, shown
from app.meetings.packets.documents.joining import About, Joiner, Link, Source, opened
from app.meetings.packets.domain import Contents, Mark, PacketChapter, first_pages, marks

_WIDTH, _HEIGHT = A4
_RIGHT = _WIDTH - MARGIN
_PAGE_COLUMN = 40.0  # points for the page number
_INDENT = 16.0
_SIZE = 10.5  # of the contents


@dataclass(slots=True)
class Front:
    """The cover and table of contents as a PDF, with the links of its lines."""

    content: bytes = b""
    pages: int = 0
    links: dict[int, list[Link]] = field(default_factory=dict)


def front(contents: Contents, places: Iterable[Mark], *, made_at: datetime) -> Front:
    """Render the cover and table of contents; ``made_at`` is printed in the footer."""
    canvas = new_canvas()
    made = Front()
    y = _head(canvas, contents, made_at)
    for mark in places:
        y = _row(canvas, made, mark, y, BOLD, MARGIN)
        for below in mark.children:
            y = _row(canvas, made, below, y, BODY, MARGIN + _INDENT)
    made.pages += 1
    made.content = finished(canvas)
    return made


def _head(canvas: Canvas, contents: Contents, made_at: datetime) -> float:
    """Draw the meeting's name, time and place, and return the y where the contents begin."""
    canvas.setFont(BODY, 11)
    canvas.drawString(MARGIN, _HEIGHT - MARGIN - 8, shown(contents.association))
    y = _HEIGHT - MARGIN - 62
    y = block(canvas, contents.heading, BOLD, 24, y) - 6
    for fact in filter(None, (contents.day, contents.hours, contents.place)):
        y = block(canvas, fact, BODY, 13, y)
    if contents.summons_version is None:
        y = block(canvas, "Utkast. Kallelsen är inte skickad.", BOLD, 13, y - 8)
    local = made_at.astimezone(clock.STOCKHOLM)
    day = format_day(local.date())
    canvas.setFont(BODY, 9)
    canvas.drawString(MARGIN, MARGIN - 18, f"Sammanställt den {day} kl. {local:%H.%M}")
    return block(canvas, "Innehåll", BOLD, 15, y - 22) - 2


def _row(canvas: Canvas, made: Front, mark: Mark, y: float, font: str, left: float) -> float:
    """Draw one linked line of the table of contents, and return the y of the next."""
    room = _RIGHT - left - _PAGE_COLUMN
    parts = simpleSplit(shown(mark.title), font, _SIZE, room) or [""]
    if y - 15 * len(parts) < MARGIN + 20:
        canvas.showPage()
        made.pages += 1
        y = _HEIGHT - MARGIN
    top = y + _SIZE
    y -= 3 if font == BOLD else 0
    canvas.setFont(font, _SIZE)
    for part in parts:
        canvas.drawString(left, y, part)
        y -= 15
    base = y + 15
    canvas.setFont(BODY, _SIZE)
    canvas.drawRightString(_RIGHT, base, str(mark.page))
    start = left + stringWidth(parts[-1], font, _SIZE) + 5
    end = _RIGHT - stringWidth(str(mark.page), BODY, _SIZE) - 5
    if end - start > _SIZE:
        canvas.setLineWidth(0.4)
        canvas.setDash(1, 3)
        canvas.line(start, base + 1.5, end, base + 1.5)
        canvas.setDash()
    link = Link((left, base - 3, _RIGHT, top), mark.page)
    made.links.setdefault(made.pages, []).append(link)
    return y


_ENOUGH = 40  # characters of a heading; a longer one may be broken in other ways


def pages_of_items(summons: Source, chapters: Sequence[PacketChapter]) -> list[int]:
    """Return each item's page in the summons, from 0; the previous item's if not found."""
    texts = [_run_together(page.extract_text()) for page in summons.pages]
    found: list[int] = []
    for chapter in chapters:
        before = found[-1] if found else 0
        wanted = _run_together(chapter.name)[:_ENOUGH]
        on = (n for n in range(before, len(texts)) if chapter.label and wanted in texts[n])
        found.append(next(on, before))
    return found


def _run_together(text: str) -> str:
    return "".join(text.split())


@dataclass(frozen=True, slots=True)
class PaperPdf:
    """One paper as a PDF on disk, its stamp, and whether it is only a placeholder page."""

    stamp: str
    path: Path
    pages: int
    left_out: bool = False


def bind(
    file: BinaryIO,
    contents: Contents,
    *,
    summons: PaperPdf,
    parts: Sequence[PaperPdf],
    made_at: datetime,
) -> int:
    """Write the packet to an open file and return its number of pages.

    ``parts`` are the annexes in the order of ``contents.papers``. One paper is in memory at a time.
    """
    letter = opened(summons.path.read_bytes())
    in_letter = pages_of_items(letter, contents.chapters)
    lengths = [summons.pages, *(part.pages for part in parts)]
    # The contents take as many pages whatever the numbers in them are.
    length = front(contents, _marks(contents, in_letter, lengths, 1)[1:], made_at=made_at).pages
    places = _marks(contents, in_letter, lengths, length)
    opening = front(contents, places[1:], made_at=made_at)
    total = length + sum(lengths)
    title, key = f"{contents.heading} {contents.day}", contents.fingerprint()[:32]
    about = About(title, contents.association, f"D:{made_at:%Y%m%d%H%M%S}Z", key)
    joiner = Joiner(file, total=total, about=about)
    joiner.add(opened(opening.content), links=opening.links)
    joiner.add(letter)
    for part in parts:
        joiner.add(opened(part.path.read_bytes()), stamp=part.stamp)
    joiner.close(places)
    return total


def _marks(
    contents: Contents, in_letter: Sequence[int], lengths: Sequence[int], front_length: int
) -> tuple[Mark, ...]:
    """Return the bookmarks with page numbers, given the length of the front pages."""
    summons_page, *paper_pages = first_pages(front_length + 1, lengths)
    item_pages = [summons_page + page for page in in_letter]
    return marks(
        contents, summons_page=summons_page, item_pages=item_pages, paper_pages=paper_pages
    )
