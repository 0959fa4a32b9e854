"""The one reader of Word files: what a person sees, in the order of reading.

Tracked changes count as accepted. Hidden text, comments and the prompts of empty content controls
are left out, and a mark replaces text that is blacked out. A text box follows the paragraph that it is anchored in.
"""

import re
import zipfile
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby, pairwise
from typing import NamedTuple

from lxml import etree

from app.kernel.text import skipped_content
from app.kernel.text.contrast import COVERED_MARK, has_words, join_marks
from app.kernel.text.office_archive import count_large_pictures, parse_part, read_links
from app.kernel.text.swedish import pluralize
from app.kernel.text.word import word_runs, word_styles
from app.kernel.text.word.word_links import LINK_ID, format_address, iter_addresses, read_targets
from app.kernel.text.word.word_runs import PICTURE, SKIPPED_TAGS
from app.kernel.text.word.word_shading import is_covered
from app.kernel.text.word.word_styles import ON, Numbering, Styles, W

PAGE_MARK = "\ue0ff"  # a private character
NOTES_LABEL = "Fotnoter och slutkommentarer"
_TRACKED_TAGS = (f"{W}ins", f"{W}del", f"{W}moveFrom", f"{W}moveTo")
_MAX_COLUMNS = 63  # Word's own limit
_MAX_NUDGE = 2  # half points; converters move ordinary text this far from the line


@dataclass(frozen=True, slots=True)
class Paragraph:
    """Tabs and line breaks are kept. What is struck through is in ``struck``, not in ``text``."""

    text: str
    struck: tuple[str, ...] = ()
    label: str = ""  # what automatic numbering puts in front; "-" for any bullet
    is_list_item: bool = False
    bold: bool = False
    heading: bool = False  # by its style
    in_text_box: bool = False
    style: str = ""  # its name, in lower case
    level: int = 0  # in its list


@dataclass(frozen=True, slots=True)
class Cell:
    """``column`` counts from 0, and skips the columns that a wide cell before it covers."""

    blocks: tuple[Paragraph | Table, ...]
    column: int
    span: int
    continues_above: bool


@dataclass(frozen=True, slots=True)
class Table:
    """Every row, empty ones too."""

    rows: tuple[tuple[Cell, ...], ...]


Block = Paragraph | Table


@dataclass(frozen=True, slots=True)
class Document:
    """``margins`` are the headers and footers, and ``notes`` the footnotes and endnotes.

    ``unread`` names what a person sees in the body but its blocks do not give.
    """

    body: tuple[Block, ...]
    margins: tuple[Block, ...]
    notes: tuple[Block, ...]
    unread: tuple[str, ...]
    has_tracked_changes: bool


def read_document(
    archive: zipfile.ZipFile,
    *,
    mark_pages: bool = False,
    mark_notes: bool = False,
    with_links: bool = False,
    prepare: Callable[[etree._Element], None] | None = None,
) -> Document | None:
    """Read a Word file's body, margins and notes; return None if it is not a Word file.

    With ``mark_pages``, the text has ``PAGE_MARK`` where Word noted that a page began. With ``mark_notes``, notes have
    their numbers. ``with_links`` puts each address after its words. ``prepare`` may change the body's XML first.
    """
    names = sorted(archive.namelist())
    main = next((name for name in names if re.fullmatch(r"word/document\d*\.xml", name)), None)
    if main is None:
        return None
    reader = _Reader(archive, mark_notes=mark_notes, with_links=with_links)
    root = parse_part(archive, main)
    if prepare:
        prepare(root)
    unprinted = _list_unprinted_margins(archive, main, root)
    for page_break in list(root.iter(f"{W}lastRenderedPageBreak")) if mark_pages else ():
        page_break.tag, page_break.text = f"{W}t", PAGE_MARK

    def read_parts(pattern: str) -> tuple[Block, ...]:
        paths = dict.fromkeys(name for name in names if re.fullmatch(pattern, name) and name not in unprinted)
        return tuple(block for path in paths for block in reader.read_part(path, parse_part(archive, path)))

    body = reader.read_part(main, root)
    margins = read_parts(r"word/(header|footer)\d*\.xml")
    notes = read_parts(r"word/(foot|end)notes\.xml")
    return Document(body, margins, notes, tuple(_list_unread(root, notes)), reader.has_tracked_changes)


def _list_unprinted_margins(archive: zipfile.ZipFile, main: str, root: etree._Element) -> set[str]:
    """Return the headers and footers for first or even pages that are switched off. Word keeps their text."""
    has_even = word_styles.get_value(parse_part(archive, "word/settings.xml"), "evenAndOddHeaders") in ON
    link_ids = {}  # a section inherits those that it does not name
    printed = set()
    for section in root.iter(f"{W}sectPr"):
        for reference in section.iterchildren(f"{W}headerReference", f"{W}footerReference"):
            pages = reference.get(f"{W}type", "")
            link_ids[reference.tag, pages if pages in {"first", "even"} else "default"] = reference.get(LINK_ID)
        is_on = {"first": word_styles.get_value(section, "titlePg") in ON, "even": has_even}
        printed |= {link_id for (_, pages), link_id in link_ids.items() if is_on.get(pages, True)}
    links = read_links(archive, main).items()
    return {path for link_id, (kind, path) in links if kind in {"header", "footer"} and link_id not in printed}


def _has_deleted_mark(paragraph: etree._Element) -> bool:
    return any(word_styles.get_value(paragraph, f"pPr/rPr/{change}") for change in ("del", "moveFrom"))


def _list_unread(root: etree._Element, notes: tuple[Block, ...]) -> Iterator[str]:
    """Describe the notes, objects, charts, equations and pictures that are not read.

    Also strips the skipped elements from ``root``.
    """
    if quotes := skipped_content.quote_all(paragraph.text for paragraph in iter_paragraphs(notes)):
        yield f"{NOTES_LABEL}: {quotes}."
    etree.strip_elements(root, *SKIPPED_TAGS)

    def count(*tags: str) -> int:
        return sum(1 for _ in root.iter(*tags))

    for number, singular, plural in (
        (count(f"{W}object", f"{W}altChunk"), "Ett inbäddat objekt", "inbäddade objekt"),
        (count("{*}chart", "{*}relIds"), "Ett diagram", "diagram"),  # relIds is SmartArt
        (count("{*}oMath"), "En ekvation", "ekvationer"),
        (count_large_pictures(root), "En bild", "bilder"),
    ):
        if number:
            yield f"{pluralize(number, singular, plural)}."


def iter_paragraphs(blocks: tuple[Block, ...]) -> Iterator[Paragraph]:
    """Yield every paragraph, also those in tables."""
    for block in blocks:
        if isinstance(block, Paragraph):
            yield block
        else:
            for row in block.rows:
                for cell in row:
                    yield from iter_paragraphs(cell.blocks)


def has_hidden_text(part: etree._Element, styles: Styles) -> bool:
    """Say whether a part has text that Word does not display, by its own format or its style."""
    return any(
        word_runs.read_run(run).replace(PICTURE, "").strip() and styles.is_on("vanish", run, paragraph)
        for paragraph in part.iter(f"{W}p")
        for run in word_runs.iter_runs(paragraph)
    )


def has_covered_text(part: etree._Element, styles: Styles) -> bool:
    """Say whether a part has text that is blacked out with a highlight or shading."""
    return any(
        _has_covered_words(run, paragraph, styles)
        for paragraph in part.iter(f"{W}p")
        for run in word_runs.iter_runs(paragraph)
    )


def _has_covered_words(run: etree._Element, paragraph: etree._Element, styles: Styles) -> bool:
    return has_words(word_runs.read_run(run)) and is_covered(run, paragraph, styles)


def _iter_nearest(parent: etree._Element, *tags: str) -> Iterator[etree._Element]:
    """Yield the nearest descendants with these tags, through links, controls and insertions."""
    for child in parent:
        if child.tag in tags:
            yield child
        elif child.tag not in SKIPPED_TAGS:
            yield from _iter_nearest(child, *tags)


def _name_note(kind: str, number: str) -> str:
    return f"{'not' if kind == 'footnote' else 'slutnot'} {number}"


def set_apart(text: str, *, lowered: bool) -> str:
    """Write raised or lowered text so that it cannot be taken for a part of the number beside it."""
    if not (core := text.strip().strip(PAGE_MARK + PICTURE).strip()):
        return text
    digits = str.maketrans("0123456789", "₀₁₂₃₄₅₆₇₈₉" if lowered else "⁰¹²³⁴⁵⁶⁷⁸⁹")
    return text.replace(core, core.translate(digits) if core.isdigit() else f"[{core}]")


def mark_raised(text: str, holders: Iterable[etree._Element]) -> str:
    """Set a run's text apart if it is raised or lowered. ``holders`` are the run and its styles."""
    for holder in holders:
        align = word_styles.get_value(holder, "rPr/vertAlign")
        position = word_styles.get_integer(holder, "rPr/position", 0)
        if align in {"superscript", "subscript"} or (abs(position) > _MAX_NUDGE and text.strip().isdigit()):
            return set_apart(text, lowered=align == "subscript" or position < -_MAX_NUDGE)
        if align:
            break
    return text


def _is_placeholder(run: etree._Element) -> bool:
    control = next(run.iterancestors(f"{W}sdt"), None)
    return word_styles.get_value(control, "sdtPr/showingPlcHdr") in ON


class _Piece(NamedTuple):
    """A run that is displayed."""

    run: etree._Element
    text: str
    address: str
    is_struck: bool


class _Reader:
    """Goes through a document once, since every automatic number follows from those before it."""

    def __init__(self, archive: zipfile.ZipFile, *, mark_notes: bool, with_links: bool) -> None:
        self.has_tracked_changes = False
        self._archive = archive
        self._mark_notes = mark_notes
        self._with_links = with_links
        self._targets: dict[str | None, str] = {}  # of the links in the part that is being read
        self._note_marks: dict[str, dict[str | None, str]] = {"footnote": {}, "endnote": {}}
        self._styles = Styles(parse_part(archive, "word/styles.xml"))
        self._numbering = Numbering(parse_part(archive, "word/numbering.xml"))

    def read_part(self, path: str, root: etree._Element) -> tuple[Block, ...]:
        self.has_tracked_changes |= next(root.iter(*_TRACKED_TAGS), None) is not None
        self._targets = read_targets(self._archive, path)
        return tuple(self.iter_blocks(root))

    def iter_blocks(self, parent: etree._Element, *, boxed: bool = False) -> Iterator[Block]:
        pieces: list[_Piece] = []
        for element, following in pairwise([*_iter_nearest(parent, f"{W}p", f"{W}tbl", f"{W}altChunk"), parent]):
            if element.tag == f"{W}p":
                pieces += self._iter_pieces(element)
                if _has_deleted_mark(element) and (following.tag == f"{W}p" or not pieces):
                    continue  # its text begins the next paragraph, and it takes no number
                yield from self._iter_paragraph(element, pieces, boxed=boxed)
                pieces = []
            elif element.tag == f"{W}altChunk":
                yield Paragraph(word_runs.read_run(element))
            else:
                rows = _iter_nearest(element, f"{W}tr")
                yield Table(tuple(tuple(self._iter_cells(row, boxed=boxed)) for row in rows))

    def _iter_cells(self, row: etree._Element, *, boxed: bool) -> Iterator[Cell]:
        column = max(0, min(word_styles.get_integer(row, "trPr/gridBefore", 0), _MAX_COLUMNS))
        for cell in _iter_nearest(row, f"{W}tc"):
            span = max(1, min(word_styles.get_integer(cell, "tcPr/gridSpan", 1), _MAX_COLUMNS))
            continues = word_styles.get_value(cell, "tcPr/vMerge") not in {None, "restart"}
            yield Cell(tuple(self.iter_blocks(cell, boxed=boxed)), column, span, continues)
            column += span

    def _read_marked(self, run: etree._Element) -> str:
        styles = self._styles.list_chain(word_styles.get_value(run, "rPr/rStyle"))
        text = word_runs.read_run(run, next(filter(None, map(word_runs.get_font, styles)), ""))
        for kind, marks in self._note_marks.items() if self._mark_notes else ():
            reference = run.find(f"{W}{kind}Reference")
            if reference is not None and not text:  # a text there is the author's own mark
                mark = marks.setdefault(reference.get(f"{W}id"), str(len(marks) + 1))
                return f"[{_name_note(kind, mark)}]"
            if run.find(f"{W}{kind}Ref") is not None:
                mark = next((marks.get(note.get(f"{W}id"), "") for note in run.iterancestors(f"{W}{kind}")), "")
                return f"[{_name_note(kind, mark)}]{text}" if mark else text
        return mark_raised(text, [run, *styles])

    def _iter_pieces(self, paragraph: etree._Element) -> Iterator[_Piece]:
        runs = list(word_runs.iter_runs(paragraph))
        for run, address in zip(runs, iter_addresses(runs, self._targets), strict=True):
            if self._styles.is_on("vanish", run, paragraph) or _is_placeholder(run):
                continue
            text = self._read_marked(run)
            if _has_covered_words(run, paragraph, self._styles):
                text = re.sub(rf"[^\s{PAGE_MARK}]+", COVERED_MARK, text)
            is_struck = any(self._styles.is_on(switch, run, paragraph) for switch in ("strike", "dstrike"))
            yield _Piece(run, text, address if self._with_links and not is_struck else "", is_struck)

    def _iter_paragraph(self, paragraph: etree._Element, pieces: list[_Piece], *, boxed: bool) -> Iterator[Block]:
        """Yield the paragraph, and then the contents of its text boxes."""
        if not pieces and self._styles.is_on("vanish", word_styles.find_property(paragraph, "pPr"), paragraph):
            return  # with its mark hidden it takes neither a line nor a number
        passages = [(struck, _join_pieces(group)) for struck, group in groupby(pieces, lambda piece: piece.is_struck)]
        holders = [paragraph, *self._styles.list_chain(word_styles.get_value(paragraph, "pPr/pStyle"))]
        names = [(word_styles.get_value(style, "name") or "").lower() for style in holders[1:]]
        worded = [piece.run for piece in pieces if word_runs.read_typed(piece.run).strip()]
        yield Paragraph(
            _join_unstruck(passages),
            struck=tuple(text.strip() for struck, text in passages if struck and text.strip()),
            label=self._numbering.count_paragraph(holders),
            is_list_item=word_styles.get_value(paragraph, "pPr/numPr/numId") not in {None, "0"},
            bold=bool(worded) and all(self._styles.is_on("b", run, paragraph) for run in worded),
            heading=any(name.startswith(("heading", "rubrik", "title")) for name in names),
            in_text_box=boxed,
            style=names[0] if names else "",
            level=word_styles.get_list_level(holders),
        )
        for piece in pieces:
            for box in _iter_text_boxes(piece.run):
                yield from self.iter_blocks(box, boxed=True)


def _iter_text_boxes(run: etree._Element) -> Iterator[etree._Element]:
    """Yield a run's own text boxes. A run within it is read by itself."""
    for element in _iter_nearest(run, f"{W}txbxContent", f"{W}r") if run.tag == f"{W}r" else ():
        if element.tag != f"{W}r":
            yield element


def _join_pieces(pieces: Iterable[_Piece]) -> str:
    """Join runs, with each link's address after its words. An address could reveal words that are covered."""
    texts = []
    for address, link in groupby(pieces, lambda piece: piece.address):
        text = "".join(piece.text for piece in link)
        words = text.rstrip(f"{PICTURE} \t\n")
        texts += [words, "" if COVERED_MARK in words else format_address(words, address), text[len(words) :]]
    return word_runs.name_pictures(join_marks("".join(texts)))


def _join_unstruck(pieces: list[tuple[bool, str]]) -> str:
    """Join the pieces that are not struck through, keeping struck white space as separators."""
    line = ""
    for is_struck, text in pieces:
        if not is_struck:
            line += text
        elif breaks := re.sub(f"[^\t\n{PAGE_MARK}]", "", text):
            line += breaks
        elif text != text.strip() and line[-1:].strip():
            line += " "
    return line
