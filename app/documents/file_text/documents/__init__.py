"""Read an uploaded annex (PDF, Word, Excel, text or e-mail) into paragraphs and tables, to show it on a web page.

The result is what a reader of the file would see: tables keep their columns, and hidden text is left out. A file that
cannot be read reliably in its own format gives None, and the caller reads its PDF copy instead.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace

from app.documents.file_text.documents.pdf import read_pdf
from app.documents.file_text.domain.uploads import MAX_CHARACTERS, Block, Cell, FileText, build_cell, collect
from app.documents.files import domain as files
from app.documents.pdf.overlays import may_cover_text
from app.kernel.text import emails
from app.kernel.text.charsets import decode_text
from app.kernel.text.office_archive import is_long_document, open_archive
from app.kernel.text.spreadsheets.number_formats import display_rounded
from app.kernel.text.spreadsheets.table_reader import read_sheets
from app.kernel.text.spreadsheets.workbook_reader import FileSheet, SheetCell
from app.kernel.text.word import word_reader

_DURATION = re.compile(r"\[[hms]+\]|^m+:s", re.IGNORECASE)
_UNREADABLE = "Filen är skadad eller låst med lösenord."


def read_file(content: bytes, media_type: str) -> FileText | None:
    """Return None for a file that has to be read from its PDF copy. Never raises."""
    try:
        return _read(content, media_type)
    except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
        has_pdf_copy = media_type in files.COPIED_TYPES
        return None if has_pdf_copy else FileText(problem=_UNREADABLE)


def has_all_words(content: bytes, *, of: bytes) -> bool:
    """Return whether the Word file ``content`` has every word and number in the body of ``of``, as many times."""
    return _count_words(of) <= _count_words(content)


def _count_words(content: bytes) -> Counter[str]:
    with open_archive(content) as archive:
        document = word_reader.read_document(archive)
    paragraphs = word_reader.iter_paragraphs(document.body if document else ())
    return Counter(word for paragraph in paragraphs for word in re.findall(r"\w+", paragraph.text))


def _read(content: bytes, media_type: str) -> FileText | None:
    if media_type == files.PDF:
        return read_pdf(content)
    if media_type in {files.DOCX, files.XLSX}:
        return _read_office_file(content, media_type)
    if media_type == files.CSV and len(content) <= MAX_CHARACTERS:
        return _read_workbook(content)
    if media_type in {files.TXT, files.CSV}:
        return _read_plain_text(decode_text(content))
    if media_type in emails.MEDIA_TYPES:
        return _read_plain_text(emails.read_message(content).full_text)
    return None


def _read_office_file(content: bytes, media_type: str) -> FileText | None:
    if is_long_document(content):  # too slow to parse while a page waits
        return None
    text = _read_word(content) if media_type == files.DOCX else _read_workbook(content)
    return None if text is None else replace(text, may_be_covered=may_cover_text(content))


def _read_word(content: bytes) -> FileText | None:
    with open_archive(content) as archive:
        document = word_reader.read_document(archive, mark_notes=True, with_links=True)
    if not document or not document.body:
        return None
    return replace(collect(_iter_document(document)), has_tracked_changes=document.has_tracked_changes)


def _read_workbook(content: bytes) -> FileText | None:
    sheets = [sheet for sheet in read_sheets(content) if not sheet.hidden]
    if not all(sheet.is_calculated for sheet in sheets):  # a formula has no saved value
        return None
    return collect(block for sheet in sheets for block in _iter_sheet(sheet))


def _read_plain_text(text: str) -> FileText:
    return collect([Block("\n".join(text.rstrip().splitlines()))] if text.strip() else [])


def _iter_document(document: word_reader.Document) -> Iterator[Block]:
    yield from _iter_word_blocks(document.body)
    for label, source in (("Fotnoter", document.notes), ("Sidhuvud och sidfot", document.margins)):
        if blocks := dict.fromkeys(_iter_word_blocks(source)):  # without duplicates
            yield from (Block(label, is_remark=True), *blocks)


def _iter_word_blocks(blocks: Iterable[word_reader.Block], *, in_cell: bool = False) -> Iterator[Block]:
    for block in blocks:
        if isinstance(block, word_reader.Table):
            rows = (tuple(_iter_word_cells(row)) for row in block.rows)
            if filled := tuple(row for row in rows if any(cell.blocks for cell in row)):
                yield Block(rows=filled)
        elif block.text.strip() or block.struck or block.label not in {"", "-"}:  # skip an empty line or bullet
            yield Block(_format_paragraph(block), is_heading=block.heading and not in_cell)


def _format_paragraph(paragraph: word_reader.Paragraph) -> str:
    """Return a paragraph's text, with its list label before it and its struck words in brackets after it."""
    label = "•" if paragraph.label == "-" else paragraph.label
    text = f"{label} {paragraph.text.strip()}".rstrip() if label else paragraph.text.rstrip().lstrip(" \n")
    if paragraph.struck:
        text = f"{text} [överstruket: {' … '.join(paragraph.struck)}]".lstrip()
    return text


def _iter_word_cells(row: tuple[word_reader.Cell, ...]) -> Iterator[Cell]:
    if row and row[0].column:  # the row begins further right than the table
        yield Cell(span=row[0].column)
    for cell in row:
        yield Cell(() if cell.continues_above else tuple(_iter_word_blocks(cell.blocks, in_cell=True)), cell.span)


def _iter_sheet(sheet: FileSheet) -> Iterator[Block]:
    rows = [row for row in _iter_sheet_rows(sheet) if any(row)]
    filled_columns = sorted({index for row in rows for index, text in enumerate(row) if text})
    if sheet.name and (rows or sheet.text_boxes):
        yield Block(f"Bladet {sheet.name}", is_heading=True)
    if rows:
        yield Block(rows=tuple(_pick_cells(row, filled_columns) for row in rows))
    yield from map(Block, sheet.text_boxes)


def _pick_cells(row: list[str], columns: list[int]) -> tuple[Cell, ...]:
    return tuple(build_cell(row[column] if column < len(row) else "") for column in columns)


def _iter_sheet_rows(sheet: FileSheet) -> Iterator[list[str]]:
    seen: set[int] = set()  # the reader repeats a merged cell in each of its rows, which would double an amount
    for row in sheet.cells:
        yield [
            "" if id(cell) in seen or index in sheet.hidden_columns else _display(cell.as_printed())
            for index, cell in enumerate(row)
        ]
        seen.update(map(id, row))


def _display(cell: SheetCell) -> str:
    """Return a cell as Excel shows it. An unknown format raises ValueError, so that the PDF copy is read instead."""
    if cell.hidden or cell.struck or set(cell.number_format) == {";"}:  # such a format shows nothing
        return ""
    is_number = isinstance(cell.value, int | float) and not isinstance(cell.value, bool)
    text = display_rounded(cell.value, cell.number_format) if is_number else cell.text.strip()
    if text is None or (text and _DURATION.search(cell.number_format)):
        raise ValueError(cell.number_format)
    return text
