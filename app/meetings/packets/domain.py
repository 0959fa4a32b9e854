"""All papers of a meeting as one PDF: its states, its parts and how they are numbered. Pure."""

import hashlib
import json
from collections.abc import Sequence
from dataclasses import astuple, dataclass
from datetime import date
from enum import StrEnum
from itertools import accumulate

from app.documents.files.domain import COPIED_TYPES, CSV, JPEG, PDF, PNG, TXT
from app.kernel.core.days import date_slug
from app.kernel.text import emails

FRONT = "Handlingar"


class Conversion(StrEnum):
    """How a file is converted to PDF pages."""

    AS_IT_IS = "as_it_is"
    COPY = "copy"
    IMAGE = "image"
    TEXT = "text"
    NONE = "none"


_CONVERSIONS = {
    PDF: Conversion.AS_IT_IS,
    **dict.fromkeys(COPIED_TYPES, Conversion.COPY),
    **dict.fromkeys((PNG, JPEG), Conversion.IMAGE),
    **dict.fromkeys((TXT, CSV, *emails.MEDIA_TYPES), Conversion.TEXT),
}


def get_conversion(media_type: str) -> Conversion:
    """Return how a media type is converted to PDF; NONE gives a placeholder page."""
    return _CONVERSIONS.get(media_type, Conversion.NONE)


@dataclass(frozen=True, slots=True)
class Paper:
    """One annex as it goes into the packet."""

    number: int
    title: str
    sha256: str
    filename: str
    media_type: str

    @property
    def stamp(self) -> str:
        """The stamp on each of its pages: "Bilaga 3"."""
        return f"Bilaga {self.number}"

    @property
    def name(self) -> str:
        """Its name in the table of contents and the bookmarks."""
        return f"Bilaga {self.number}, {self.title}"


@dataclass(frozen=True, slots=True)
class PacketChapter:
    """One agenda item with its annexes; annexes without an item make the last, unnumbered one."""

    label: str
    heading: str
    papers: tuple[Paper, ...]

    @property
    def name(self) -> str:
        """Return "6. Ansökan om medfinansiering"."""
        return f"{self.label}. {self.heading}" if self.label else self.heading


@dataclass(frozen=True, slots=True)
class Contents:
    """What a packet is made of; ``summons_sha256`` is empty for a draft that nobody has sent."""

    association: str
    heading: str  # "Handlingar till styrelsens sammanträde"
    day: str
    hours: str
    place: str
    held_on: date
    summons_version: int | None
    summons_sha256: str
    chapters: tuple[PacketChapter, ...]

    @property
    def papers(self) -> tuple[Paper, ...]:
        """Return every annex in the order of the agenda."""
        return tuple(paper for chapter in self.chapters for paper in chapter.papers)

    @property
    def filename(self) -> str:
        """Return "Handlingar 2017-02-24.pdf"."""
        return f"{FRONT} {date_slug(self.held_on)}.pdf"

    def fingerprint(self) -> str:
        """Return a SHA-256 of everything in the packet, to detect that one is out of date."""
        serialized = json.dumps(astuple(self), ensure_ascii=False, default=str)
        return hashlib.sha256(serialized.encode()).hexdigest()


@dataclass(frozen=True, slots=True)
class Bookmark:
    """A bookmark: its title, its page counted from 1, and its children."""

    title: str
    page: int
    children: tuple[Bookmark, ...] = ()


def build_bookmarks(
    contents: Contents, *, summons_page: int, item_pages: Sequence[int], paper_pages: Sequence[int]
) -> tuple[Bookmark, ...]:
    """Return the bookmarks: contents, summons, every item with its annexes.

    ``item_pages`` has the page of each chapter in the summons, ``paper_pages`` the first page of
    each annex in the order of ``contents.papers``; pages are counted from 1.
    """
    annex_pages = iter(paper_pages)
    bookmarks = [Bookmark("Innehåll", 1), Bookmark("Kallelse", summons_page)]
    for chapter, page in zip(contents.chapters, item_pages, strict=True):
        papers = tuple(Bookmark(paper.name, next(annex_pages)) for paper in chapter.papers)
        bookmarks.append(Bookmark(chapter.name, page, papers))
    return tuple(bookmarks)


def first_pages(start: int, lengths: Sequence[int]) -> list[int]:
    """Return on which page each part begins when the first begins on ``start``."""
    return list(accumulate(lengths, initial=start))[:-1]


def format_progress(done: int, total: int) -> str:
    """Return "7 av 61 handlingar"."""
    return f"{done} av {total} handlingar"


SENTENCES = {"packets.nothing_to_make": "Dagordningen är tom. Lägg till minst ett ärende först."}
