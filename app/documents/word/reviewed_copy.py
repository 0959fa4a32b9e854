"""Read a Word file that a reviewer has edited and uploaded again: its lines, tracked changes, comments and footnotes.

``word_reader`` returns plain text. To keep track of where comments, notes and changes belong, a marker is inserted into
the XML at each of them before reading, and is taken out of the resulting lines. A file with tracked changes is read
twice: with the changes accepted, and with them rejected.
"""

import re
import zipfile
import zlib
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from urllib.parse import quote, unquote

from lxml import etree

from app.documents.word.ooxml import Element, NotWordError
from app.documents.word.remarks import read_footnotes, read_threads
from app.documents.word.stamps import Origin, read_origin
from app.kernel.text import skipped_content
from app.kernel.text.cleaning import clean_inline, clean_line
from app.kernel.text.office_archive import open_archive
from app.kernel.text.rich.apply_edits import format_item
from app.kernel.text.rich.editor_tree import BREAK, flatten_breaks
from app.kernel.text.rich.notation import is_amount
from app.kernel.text.word import word_reader
from app.kernel.text.word.word_lines import Line, Remark
from app.kernel.text.word.word_runs import PICTURE, read_run
from app.kernel.text.word.word_styles import W

# A kind and a value between two private-use characters.
_MARKER = re.compile("\ue0fd([a-z]+) ([\\w%.~/-]*)\ue0fe")
_OPPOSITE_CHANGES = {"ins": "del", "del": "ins", "moveTo": "del", "moveFrom": "ins"}
_MAX_MARKER_LENGTH = 255
_LAYOUT_COLUMNS = 2  # a label and its text
_DAMAGE = (zipfile.BadZipFile, ValueError, etree.LxmlError, zlib.error, EOFError, RuntimeError)


@dataclass(frozen=True, slots=True)
class ReturnedFile:
    """A returned file's lines.

    An extra first line lists the content that could not be read, and has the comments that belong to no line.
    """

    origin: Origin  # the file's properties, and the stamp that Klubba put in it when it was downloaded
    lines: Sequence[Line]
    untracked: Sequence[Line]  # as they were before the tracked changes; none if there are no such changes


def read_returned(content: bytes) -> ReturnedFile:
    """Read the body of a .docx file, without its empty lines.

    Raises:
        NotWordError: if it is damaged, too large or no Word file.
    """
    try:
        with open_archive(content) as archive:
            return _read(archive)
    except _DAMAGE as error:
        raise NotWordError("filen är inget Word-dokument (.docx)") from error


def _read(archive: zipfile.ZipFile) -> ReturnedFile:
    threads: dict[str, list[Remark]] = {}

    def prepare(root: Element) -> None:
        threads.update(read_threads(archive, root))
        _mark_authors(root)
        _mark_references(root)

    document = word_reader.read_document(archive, with_links=True, prepare=prepare)
    if document is None:
        raise NotWordError("filen är inget Word-dokument (.docx)")
    earlier = None
    if document.has_tracked_changes:
        earlier = word_reader.read_document(archive, with_links=True, prepare=_reject_changes)
    lines = _list_lines(document, threads, read_footnotes(archive))
    return ReturnedFile(read_origin(archive), lines, _list_lines(earlier, {}, {}) if earlier else ())


def _build_marker(kind: str, value: str) -> Element:
    """Return a run of its own, so that the marker is not read as raised text or in a symbol font."""
    run = etree.Element(f"{W}r")
    etree.SubElement(run, f"{W}t").text = f"\ue0fd{kind} {quote(clean_line(value[:_MAX_MARKER_LENGTH]))}\ue0fe"
    return run


def _mark_authors(root: Element) -> None:
    """Put a marker with the author's name after each run of text that is a tracked insertion."""
    for run in list(root.iter(f"{W}r")):
        insertion = next(run.iterancestors(f"{W}ins", f"{W}moveTo", f"{W}ruby"), None)
        if insertion is not None and insertion.get(f"{W}author") and read_run(run).strip(f"{PICTURE}\n"):
            run.addnext(_build_marker("author", insertion.get(f"{W}author", "")))


def _mark_references(root: Element) -> None:
    """Put the id of each note and comment into its paragraph; a comment's also where its words are deleted."""
    for kind in ("footnote", "endnote"):
        for run in root.findall(f".//{W}r"):
            for reference in run.iterchildren(f"{W}{kind}Reference"):
                run.addnext(_build_marker(kind, reference.get(f"{W}id", "")))
    for reference in list(root.iter(f"{W}commentReference")):
        paragraph = next(reference.iterancestors(f"{W}p"), None)
        if paragraph is not None:
            paragraph.append(_build_marker("comment", reference.get(f"{W}id", "")))


def _reject_changes(root: Element) -> None:
    """Swap insertions and deletions. The reader accepts all changes, so it then gives the text from before them."""
    for element in list(root.iter(*(W + name for name in _OPPOSITE_CHANGES))):
        element.tag = W + _OPPOSITE_CHANGES[etree.QName(element).localname]
    _mark_authors(root)  # of the deletions, which are now insertions


def _list_lines(
    document: word_reader.Document, threads: Mapping[str, Sequence[Remark]], notes: Mapping[tuple[str, str], str]
) -> list[Line]:
    """List the lines without their markers. A marker in an empty line goes to the line before it."""
    unplaced = dict(threads)
    remarks: dict[int, list[Remark]] = defaultdict(list)  # by line
    footnotes: dict[int, list[str]] = defaultdict(list)
    unread_parts = [part for part in document.unread if not part.startswith(word_reader.NOTES_LABEL)]
    lines = [Line(" ".join([f"{skipped_content.HEADING}:", *(unread_parts or ["inget."])]))]
    for line in _iter_lines(document.body):
        markers = [(kind, unquote(value)) for kind, value in _MARKER.findall(line.text)]
        text = clean_inline(flatten_breaks(_MARKER.sub("", line.text))).strip(" ")
        if text.strip():
            authors = tuple(value for kind, value in markers if kind == "author" and value)
            lines.append(replace(line, text=text, authors=authors))
        for kind, value in markers:
            if kind == "comment":
                remarks[len(lines) - 1] += unplaced.pop(value, ())
            elif (kind, value) in notes:
                footnotes[len(lines) - 1].append(notes[kind, value])
    for thread in unplaced.values():
        remarks[0] += thread
    return [
        replace(line, remarks=tuple(remarks[index]), footnotes=tuple(footnotes[index]))
        for index, line in enumerate(lines)
    ]


def _iter_lines(blocks: Sequence[word_reader.Block]) -> Iterator[Line]:
    for block in blocks:
        if isinstance(block, word_reader.Paragraph):
            for index, text in enumerate(block.text.split("\n")):
                yield Line(text, block.style, block.heading, "" if index else block.label, level=block.level)
        else:
            for row in block.rows:
                yield from _iter_row(row)


def _iter_row(row: Sequence[word_reader.Cell]) -> Iterator[Line]:
    """Yield a row as one line, unless it only lays out running text."""
    cells = [
        [paragraph for paragraph in word_reader.iter_paragraphs(cell.blocks) if paragraph.text.strip()] for cell in row
    ]
    if any(len(cell) > 1 for cell in cells) and _is_layout(cells):
        for cell in row:
            yield from _iter_lines(cell.blocks)
    elif filled := [cell[0] for cell in cells if cell]:
        yield Line("\t".join(map(_join_cell, cells)), filled[0].style, filled[0].heading)


def _is_layout(cells: Sequence[Sequence[word_reader.Paragraph]]) -> bool:
    """Return whether a row only lays out text, as a template's frame around the §§ does, and holds no table data."""
    if all(cell[0].style.startswith("tabell") for cell in cells if cell):  # the paragraph styles of table data
        return False
    has_heading = any(paragraph.heading or paragraph.text.startswith("§") for cell in cells for paragraph in cell)
    has_amount = any(is_amount(_MARKER.sub("", cell[0].text)) for cell in cells[1:] if cell)
    return has_heading or (sum(map(bool, cells)) <= _LAYOUT_COLUMNS and not has_amount)


def _join_cell(paragraphs: Sequence[word_reader.Paragraph]) -> str:
    if len(paragraphs) == 1:
        return paragraphs[0].text.replace("\n", BREAK)
    lines = (format_item(paragraph.label) + paragraph.text for paragraph in paragraphs)
    return BREAK.join(lines).replace("\n", BREAK).replace("\t", " ")
