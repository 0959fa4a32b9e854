"""Read a Word file that has come back: its lines with tracked changes accepted, and its comments."""

import re
import zipfile
import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from lxml import etree

from app.documents.word.ooxml import Element, NotWordError
from app.documents.word.remarks import read_footnotes, read_threads
from app.documents.word.stamps import Origin, read_origin
from app.kernel.text import unread, word_reader
from app.kernel.text.cleaning import clean_inline, clean_line
from app.kernel.text.office_archive import open_archive
from app.kernel.text.word_lines import Line, Remark
from app.kernel.text.word_styles import W

# The reader returns plain text, so comments, notes and authors travel in it between private characters.
_MARK = re.compile("\ue0fd([a-z]+) ([^\ue0fe]*)\ue0fe")
_OPPOSITES = {"ins": "del", "del": "ins", "moveTo": "del", "moveFrom": "ins", "delText": "t"}
_DAMAGE = (zipfile.BadZipFile, ValueError, etree.LxmlError, zlib.error, EOFError, RuntimeError)


@dataclass(frozen=True, slots=True)
class ReturnedFile:
    """The first line names what the body holds besides text, and has the comments that stand at no line."""

    origin: Origin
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
    is_tracked = False
    threads: dict[str, list[Remark]] = {}

    def prepare(root: Element) -> None:
        nonlocal is_tracked
        is_tracked = next(root.iter(*(W + name for name in _OPPOSITES)), None) is not None
        threads.update(read_threads(archive, root))
        _mark_authors(root)
        _mark_references(root)

    document = word_reader.read_document(archive, prepare=prepare)
    if document is None:
        raise NotWordError("filen är inget Word-dokument (.docx)")
    earlier = word_reader.read_document(archive, prepare=_reject_changes) if is_tracked else None
    lines = _list_lines(document, threads, read_footnotes(archive))
    return ReturnedFile(read_origin(archive), lines, _list_lines(earlier, {}, {}) if earlier else ())


def _format_mark(kind: str, value: str) -> str:
    return f"\ue0fd{kind} {clean_line(value)}\ue0fe"


def _mark_authors(root: Element) -> None:
    for insertion in root.iter(f"{W}ins", f"{W}moveTo"):
        for text in insertion.iter(f"{W}t"):
            text.text = (text.text or "") + _format_mark("author", insertion.get(f"{W}author", ""))


def _mark_references(root: Element) -> None:
    """Put the id of each note and comment into its paragraph; a comment's also where its words are deleted."""
    for kind in ("footnote", "endnote"):
        for reference in list(root.iter(f"{W}{kind}Reference")):
            reference.tag = f"{W}t"
            reference.text = _format_mark(kind, reference.get(f"{W}id", ""))
    for reference in list(root.iter(f"{W}commentReference")):
        paragraph = next(reference.iterancestors(f"{W}p"), None)
        if paragraph is not None:
            run = etree.SubElement(paragraph, f"{W}r")
            etree.SubElement(run, f"{W}t").text = _format_mark("comment", reference.get(f"{W}id", ""))


def _reject_changes(root: Element) -> None:
    for element in list(root.iter(*(W + name for name in _OPPOSITES))):
        element.tag = W + _OPPOSITES[etree.QName(element).localname]
    _mark_authors(root)  # of the deletions, which are now insertions


def _list_lines(
    document: word_reader.Document, threads: Mapping[str, Sequence[Remark]], notes: Mapping[tuple[str, str], str]
) -> list[Line]:
    unplaced = dict(threads)
    others = [each for each in document.unread if not each.startswith(word_reader.NOTES_LABEL)]
    lines = [Line(" ".join([f"{unread.HEADING}:", *(others or ["inget."])]))]
    for line in _iter_lines(document.body):
        marks = _MARK.findall(line.text)
        text = clean_inline(_MARK.sub("", line.text)).strip(" ")
        if text.strip():
            authors = tuple(value for kind, value in marks if kind == "author" and value)
            lines.append(replace(line, text=text, authors=authors))
        for kind, value in marks:
            last = lines[-1]
            if kind == "comment":
                lines[-1] = replace(last, remarks=(*last.remarks, *unplaced.pop(value, ())))
            elif (kind, value) in notes:
                lines[-1] = replace(last, footnotes=(*last.footnotes, notes[kind, value]))
    for thread in unplaced.values():
        lines[0] = replace(lines[0], remarks=(*lines[0].remarks, *thread))
    return lines


def _iter_lines(blocks: Sequence[word_reader.Block]) -> Iterator[Line]:
    for block in blocks:
        if isinstance(block, word_reader.Paragraph):
            for index, text in enumerate(block.text.split("\n")):
                yield Line(text, block.style, block.heading, "" if index else block.label)
        else:
            for row in block.rows:
                yield from _iter_row(row)


def _iter_row(row: Sequence[word_reader.Cell]) -> Iterator[Line]:
    """Yield a row as one line, unless a cell has several paragraphs."""
    cells = [[each for each in word_reader.iter_paragraphs(cell.blocks) if each.text.strip()] for cell in row]
    if any(len(cell) > 1 for cell in cells):
        for cell in row:
            yield from _iter_lines(cell.blocks)
    elif filled := [cell[0] for cell in cells if cell]:
        text = "\t".join(cell[0].text.replace("\n", " ") if cell else "" for cell in cells)
        yield Line(text, filled[0].style, filled[0].heading)
