"""Read a Word file into the text blocks that are searched for answers. Pure."""

import zipfile
import zlib
from collections.abc import Iterator

from lxml import etree

from app.documents.word.stamps import Origin, read_origin
from app.funding.calls.domain.word_form import Block, Notice, Unread
from app.kernel.core.errors import DomainError
from app.kernel.core.read_ahead import reusable
from app.kernel.text.office_archive import LimitError, open_archive
from app.kernel.text.rich.apply_edits import format_item
from app.kernel.text.rich.editor_tree import BREAK, flatten_breaks
from app.kernel.text.word import word_reader

_STRUCK_THROUGH_NOTICE = "Texten är överstruken och är inte med."
_TEXT_BOX_NOTICE = "Texten står i en textruta. Kontrollera att den har kommit med under rätt fråga."


@reusable
def read_blocks(content: bytes) -> list[Block]:
    """Return the body without empty paragraphs, tables and rows; [] for a corrupt file.

    Raises:
        DomainError: ``paper.too_long`` on ``file``.
    """
    try:
        with open_archive(content) as archive:
            document = word_reader.read_document(archive, with_links=True)
    except LimitError as error:
        raise DomainError("paper.too_long", field="file", cause=error) from None
    except zipfile.BadZipFile, ValueError, etree.LxmlError, zlib.error, EOFError, RuntimeError:
        return []
    if document is None:
        return []
    blocks: list[Block] = [Unread(text) for text in document.unread]
    for block in document.body:
        is_table = isinstance(block, word_reader.Table)
        blocks.append(_read_table(block) if isinstance(block, word_reader.Table) else block.text)
        for paragraph in word_reader.iter_paragraphs((block,)):
            blocks += [Notice(text, _STRUCK_THROUGH_NOTICE) for text in paragraph.struck]
            # Outside the tables all text is listed anyway.
            if is_table and paragraph.in_text_box and paragraph.text.strip():
                blocks.append(Notice(paragraph.text, _TEXT_BOX_NOTICE))
    return [block for block in blocks if block]


@reusable
def read_file_origin(content: bytes) -> Origin:
    """Return what a file that ``read_blocks`` could read says of its origin; nothing if that part is corrupt."""
    try:
        with open_archive(content) as archive:
            return read_origin(archive)
    except zipfile.BadZipFile, ValueError, etree.LxmlError, zlib.error, EOFError, RuntimeError:
        return Origin("", "", "", "")


def _read_table(table: word_reader.Table) -> list[list[str]]:
    return [["\n".join(_iter_lines(cell)) for cell in row] for row in table.rows if row]


def _iter_lines(cell: word_reader.Cell) -> Iterator[str]:
    """Yield a cell's lines, with lists and nested tables as if pasted into a text field."""
    for block in cell.blocks:
        if isinstance(block, word_reader.Table):
            for row in _read_table(block):
                yield "\t".join(flatten_breaks(text.replace("\n", BREAK)) for text in row)
        elif block.text and (block.is_list_item or block.label == "-" or (block.label and "list" in block.style)):
            yield format_item(block.label or "-", block.level, bullet="-") + block.text
        else:
            yield block.text  # without the number that a template's style may give a question
