"""The one reader of Word files: what a person sees, in the order of reading.

Tracked changes count as accepted. Hidden text, comments and the prompts of empty content controls
are left out, and a mark replaces text that is blacked out. A text box follows the paragraph that it is anchored in.
"""

from __future__ import annotations

import re
import zipfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import groupby, islice

from lxml import etree

from app.kernel.text import unread
from app.kernel.text.contrast import COVERED_MARK, has_words, join_marks
from app.kernel.text.office_archive import count_large_pictures, parse_part, read_links
from app.kernel.text.swedish import pluralize
from app.kernel.text.word_shading import is_covered
from app.kernel.text.word_styles import Numbering, Styles, W, get_value

PAGE_MARK = "\ue0ff"  # a private character
NOTES_LABEL = "Fotnoter och slutkommentarer"
_SKIPPED_TAGS = {
    f"{W}del",
    f"{W}moveFrom",
    # A second copy of a drawing, for older programs.
    "{http://schemas.openxmlformats.org/markup-compatibility/2006}Fallback",
}
_SPECIAL_CHARS = {f"{W}tab": "\t", f"{W}br": "\n", f"{W}cr": "\n", f"{W}noBreakHyphen": "-"}
_CHECK_MARKS = {"F078", "F0FB", "F0FC", "F0FD", "F0FE"}  # in Wingdings
_MAX_COLUMNS = 63  # Word's own limit
_ON = {"1", "true", "on"}
_LINK_ID = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"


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


def read_document(
    archive: zipfile.ZipFile,
    *,
    mark_pages: bool = False,
    mark_raised: bool = False,
    prepare: Callable[[etree._Element], None] | None = None,
) -> Document | None:
    """Read a Word file's body, margins and notes; return None if it is not a Word file.

    With ``mark_pages``, the text has ``PAGE_MARK`` where Word noted that a page began. With ``mark_raised``, raised
    and lowered text is set apart, and notes have their numbers. ``prepare`` may change the body's XML first.
    """
    names = sorted(archive.namelist())
    main = next((name for name in names if re.fullmatch(r"word/document\d*\.xml", name)), None)
    if main is None:
        return None
    reader, root = _Reader(archive, mark_raised=mark_raised), parse_part(archive, main)
    if prepare:
        prepare(root)
    _join_paragraphs(root)
    unprinted = _list_unprinted_margins(archive, main, root)
    for page_break in list(root.iter(f"{W}lastRenderedPageBreak")) if mark_pages else ():
        page_break.tag, page_break.text = f"{W}t", PAGE_MARK

    def read_parts(pattern: str) -> tuple[Block, ...]:
        parts = (parse_part(archive, name) for name in names if re.fullmatch(pattern, name) and name not in unprinted)
        return tuple(block for part in parts for block in reader.iter_blocks(part))

    body = tuple(reader.iter_blocks(root))
    margins = read_parts(r"word/(header|footer)\d*\.xml")
    notes = read_parts(r"word/(foot|end)notes\.xml")
    return Document(body, margins, notes, tuple(_list_unread(root, notes)))


def _list_unprinted_margins(archive: zipfile.ZipFile, main: str, root: etree._Element) -> set[str]:
    """Return the headers and footers for first or even pages that are switched off. Word keeps their text."""
    has_even = get_value(parse_part(archive, "word/settings.xml"), "evenAndOddHeaders") in _ON
    link_ids = {}  # a section inherits those that it does not name
    printed = set()
    for section in root.iter(f"{W}sectPr"):
        for reference in section.iterchildren(f"{W}headerReference", f"{W}footerReference"):
            link_ids[reference.tag, reference.get(f"{W}type", "")] = reference.get(_LINK_ID)
        is_on = {"first": get_value(section, "titlePg") in _ON, "even": has_even}
        printed |= {link_id for (_, pages), link_id in link_ids.items() if is_on.get(pages, True)}
    links = read_links(archive, main).items()
    return {path for link_id, (kind, path) in links if kind in {"header", "footer"} and link_id not in printed}


def _join_paragraphs(root: etree._Element) -> None:
    """Move the text before a paragraph mark that is tracked as deleted into the next paragraph."""
    for mark in list(root.iter(f"{W}del", f"{W}moveFrom")):
        holders = list(islice(mark.iterancestors(), 3))
        if [holder.tag for holder in holders] != [f"{W}rPr", f"{W}pPr", f"{W}p"]:
            continue
        paragraph, following = holders[-1], next(holders[-1].itersiblings(f"{W}p", f"{W}tbl"), None)
        has_text = any(map(_read_run, _iter_nearest(paragraph, f"{W}r")))
        if has_text and following is not None and following.tag == f"{W}p":
            start = 0 if following.find(f"{W}pPr") is None else 1
            following[start:start] = [child for child in paragraph if child.tag != f"{W}pPr"]


def _list_unread(root: etree._Element, notes: tuple[Block, ...]) -> Iterator[str]:
    """Describe the notes, objects, charts, equations and pictures that are not read.

    Also strips the skipped elements from ``root``.
    """
    if quotes := unread.quote_all(paragraph.text for paragraph in iter_paragraphs(notes)):
        yield f"{NOTES_LABEL}: {quotes}."
    etree.strip_elements(root, *_SKIPPED_TAGS)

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
        _read_run(run).strip() and styles.is_on("vanish", run, paragraph)
        for paragraph in part.iter(f"{W}p")
        for run in paragraph.iter(f"{W}r")
    )


def has_covered_text(part: etree._Element, styles: Styles) -> bool:
    """Say whether a part has text that is blacked out with a highlight or shading."""
    return any(
        _has_covered_words(run, paragraph, styles)
        for paragraph in part.iter(f"{W}p")
        for run in _iter_nearest(paragraph, f"{W}r")
    )


def _has_covered_words(run: etree._Element, paragraph: etree._Element, styles: Styles) -> bool:
    return has_words(_read_run(run)) and is_covered(run, paragraph, styles)


def _iter_nearest(parent: etree._Element, *tags: str) -> Iterator[etree._Element]:
    """Yield the nearest descendants with these tags, through links, controls and insertions."""
    for child in parent:
        if child.tag in tags:
            yield child
        elif child.tag not in _SKIPPED_TAGS:
            yield from _iter_nearest(child, *tags)


def _read_run(run: etree._Element) -> str:
    return "".join(map(_read_run_child, run))


def _read_run_child(element: etree._Element) -> str:
    if element.tag == f"{W}t":
        return element.text or ""
    if element.get(f"{W}char", "").upper() in _CHECK_MARKS:
        return "☒"
    return _SPECIAL_CHARS.get(str(element.tag), "")


def _name_note(kind: str, number: str) -> str:
    return f"{'not' if kind == 'footnote' else 'slutnot'} {number}"


def set_apart(text: str, *, lowered: bool) -> str:
    """Write raised or lowered text so that it cannot be taken for a part of the number beside it."""
    if not (core := text.strip()):
        return text
    digits = str.maketrans("0123456789", "₀₁₂₃₄₅₆₇₈₉" if lowered else "⁰¹²³⁴⁵⁶⁷⁸⁹")
    return text.replace(core, core.translate(digits) if core.isdigit() else f"[{core}]")


def _is_placeholder(run: etree._Element) -> bool:
    control = next(run.iterancestors(f"{W}sdt"), None)
    return get_value(control, "sdtPr/showingPlcHdr") in _ON


class _Reader:
    """Goes through a document once, since every automatic number follows from those before it."""

    def __init__(self, archive: zipfile.ZipFile, *, mark_raised: bool) -> None:
        self._mark_raised = mark_raised
        self._note_marks: dict[str, dict[str | None, str]] = {"footnote": {}, "endnote": {}}
        self._styles = Styles(parse_part(archive, "word/styles.xml"))
        self._numbering = Numbering(parse_part(archive, "word/numbering.xml"))

    def iter_blocks(self, parent: etree._Element, *, boxed: bool = False) -> Iterator[Block]:
        for element in _iter_nearest(parent, f"{W}p", f"{W}tbl"):
            if element.tag == f"{W}p":
                yield from self._iter_paragraph(element, boxed=boxed)
            else:
                rows = _iter_nearest(element, f"{W}tr")
                yield Table(tuple(tuple(self._iter_cells(row, boxed=boxed)) for row in rows))

    def _iter_cells(self, row: etree._Element, *, boxed: bool) -> Iterator[Cell]:
        column = min(int(get_value(row, "trPr/gridBefore") or 0), _MAX_COLUMNS)
        for cell in _iter_nearest(row, f"{W}tc"):
            span = max(1, min(int(get_value(cell, "tcPr/gridSpan") or 1), _MAX_COLUMNS))
            continues = get_value(cell, "tcPr/vMerge") not in {None, "restart"}
            yield Cell(tuple(self.iter_blocks(cell, boxed=boxed)), column, span, continues)
            column += span

    def _read_marked(self, run: etree._Element) -> str:
        text = _read_run(run)
        for kind, marks in self._note_marks.items():
            reference = run.find(f"{W}{kind}Reference")
            if reference is not None and not text:  # a text there is the author's own mark
                mark = marks.setdefault(reference.get(f"{W}id"), str(len(marks) + 1))
                return f"[{_name_note(kind, mark)}]"
            if run.find(f"{W}{kind}Ref") is not None:
                mark = next((marks.get(note.get(f"{W}id"), "") for note in run.iterancestors(f"{W}{kind}")), "")
                return f"[{_name_note(kind, mark)}]{text}" if mark else text
        for holder in (run, *self._styles.list_chain(get_value(run, "rPr/rStyle"))):
            align, position = get_value(holder, "rPr/vertAlign"), get_value(holder, "rPr/position") or "0"
            if align in {"superscript", "subscript"} or (position != "0" and text.strip().isdigit()):
                return set_apart(text, lowered=align == "subscript" or position.startswith("-"))
            if align:
                break
        return text

    def _iter_paragraph(self, paragraph: etree._Element, *, boxed: bool) -> Iterator[Block]:
        """Yield the paragraph, and then the contents of its text boxes."""

        def is_on(switch: str, run: etree._Element | None) -> bool:
            return self._styles.is_on(switch, run, paragraph)

        def read(run: etree._Element) -> str:
            text = self._read_marked(run) if self._mark_raised else _read_run(run)
            if _has_covered_words(run, paragraph, self._styles):
                return re.sub(rf"[^\s{PAGE_MARK}]+", COVERED_MARK, text)
            return text

        runs = [run for run in _iter_nearest(paragraph, f"{W}r") if not (is_on("vanish", run) or _is_placeholder(run))]
        if not runs and is_on("vanish", paragraph.find(f"{W}pPr")):
            return  # with its mark hidden it takes neither a line nor a number
        pieces = [
            (struck, join_marks("".join(map(read, group))))
            for struck, group in groupby(runs, lambda r: is_on("strike", r) or is_on("dstrike", r))
        ]
        holders = [paragraph, *self._styles.list_chain(get_value(paragraph, "pPr/pStyle"))]
        names = [(get_value(style, "name") or "").lower() for style in holders[1:]]
        worded = [run for run in runs if run.findtext(f"{W}t", "").strip()]
        yield Paragraph(
            _join_unstruck(pieces),
            struck=tuple(text.strip() for struck, text in pieces if struck and text.strip()),
            label=self._numbering.count_paragraph(holders),
            is_list_item=get_value(paragraph, "pPr/numPr/numId") not in {None, "0"},
            bold=bool(worded) and all(is_on("b", run) for run in worded),
            heading=any(name.startswith(("heading", "rubrik", "title")) for name in names),
            in_text_box=boxed,
            style=names[0] if names else "",
        )
        for run in runs:
            for box in _iter_nearest(run, f"{W}txbxContent"):
                yield from self.iter_blocks(box, boxed=True)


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
