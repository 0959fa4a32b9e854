"""Read a Word file that has come back: its lines with tracked changes accepted, and its comments."""

import re
import zipfile
import zlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from lxml import etree

from app.documents.word.ooxml import Element, NotWordError
from app.documents.word.stamps import Origin, read_origin
from app.kernel.text import unread, word_reader
from app.kernel.text.cleaning import clean_inline, clean_line, clean_text
from app.kernel.text.office_archive import open_archive, parse_part
from app.kernel.text.word_lines import Line, Remark
from app.kernel.text.word_styles import W

_MARK = re.compile("\ue0fd([^\ue0fe]*)\ue0fe")  # private characters around a comment's id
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

    def prepare(root: Element) -> None:
        nonlocal is_tracked
        is_tracked = next(root.iter(*(W + name for name in _OPPOSITES)), None) is not None
        _mark_comments(root)

    document = word_reader.read_document(archive, prepare=prepare)
    if document is None:
        raise NotWordError("filen är inget Word-dokument (.docx)")
    earlier = word_reader.read_document(archive, prepare=_reject_changes) if is_tracked else None
    remarks = _read_remarks(archive)
    return ReturnedFile(
        read_origin(archive), _list_lines(document, remarks), _list_lines(earlier, {}) if earlier else ()
    )


def _mark_comments(root: Element) -> None:
    """Put each comment's id into the text of its paragraph, also where the text around it is deleted."""
    for reference in list(root.iter(f"{W}commentReference")):
        paragraph = next(reference.iterancestors(f"{W}p"), None)
        if paragraph is not None:
            run = etree.SubElement(paragraph, f"{W}r")
            etree.SubElement(run, f"{W}t").text = f"\ue0fd{reference.get(f'{W}id')}\ue0fe"


def _reject_changes(root: Element) -> None:
    for element in list(root.iter(*(W + name for name in _OPPOSITES))):
        element.tag = W + _OPPOSITES[etree.QName(element).localname]


def _read_remarks(archive: zipfile.ZipFile) -> dict[str, Remark]:
    remarks = {}
    for comment in parse_part(archive, "word/comments.xml").iter(f"{W}comment"):
        paragraphs = (
            "".join(piece.text or " " for piece in paragraph.iter(f"{W}t", f"{W}br", f"{W}tab"))
            for paragraph in comment.iter(f"{W}p")
        )
        if text := clean_text("\n".join(paragraphs)):
            remarks[comment.get(f"{W}id", "")] = Remark(clean_line(comment.get(f"{W}author", "")), text)
    return remarks


def _list_lines(document: word_reader.Document, remarks: Mapping[str, Remark]) -> list[Line]:
    unplaced = dict(remarks)
    lines = [Line(" ".join([f"{unread.HEADING}:", *(document.unread or ["inget."])]))]
    for line in _iter_lines(document.body):
        own = tuple(unplaced.pop(key) for key in _MARK.findall(line.text) if key in unplaced)
        text = clean_inline(_MARK.sub("", line.text)).strip(" ")
        if text.strip():
            lines.append(replace(line, text=text))
        if own:
            lines[-1] = replace(lines[-1], remarks=(*lines[-1].remarks, *own))
    lines[0] = replace(lines[0], remarks=(*lines[0].remarks, *unplaced.values()))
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
