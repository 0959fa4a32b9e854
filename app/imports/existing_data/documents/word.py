"""Parse a Word file or template into a ``Source``."""

import zipfile
from collections.abc import Iterable, Iterator
from dataclasses import replace

from app.imports.existing_data.domain import source
from app.kernel.text.word import word_reader


def read_word_file(name: str, archive: zipfile.ZipFile) -> source.Source | None:
    """Return the paragraphs and tables in order; None for an archive that is not Word's."""
    document = word_reader.read_document(archive)
    if document is None:
        return None
    struck = (text for paragraph in word_reader.iter_paragraphs(document.body) for text in paragraph.struck)
    return source.Source(
        name,
        source.SourceFormat.WORD,
        tuple(_convert_blocks(document.body)),
        margins=tuple(_flatten(document.margins)),
        remarks=source.describe_struck_text(struck),
        unread=tuple(map(source.sanitize_text, document.unread)),
    )


def _convert_blocks(blocks: Iterable[word_reader.Block]) -> Iterator[source.SourceParagraph | source.SourceTable]:
    for block in blocks:
        if isinstance(block, word_reader.Table):
            if (table := source.build_table(_convert_rows(block))).lines:
                yield table
        elif (text := source.sanitize_text(block.text)) or (block.label and not block.struck):
            yield source.SourceParagraph(text, source.sanitize_text(block.label), block.bold, block.heading)


def _flatten(blocks: Iterable[word_reader.Block]) -> Iterator[source.SourceParagraph]:
    """Convert blocks to paragraphs, with each table row as one tab-separated line."""
    for block in _convert_blocks(blocks):
        if isinstance(block, source.SourceParagraph):
            yield block
        else:
            yield from (source.SourceParagraph("\t".join(line.filled)) for line in block.lines)


def _convert_rows(table: word_reader.Table) -> Iterator[list[source.SourceCell]]:
    """Yield each row's cells by column, repeating vertically merged cells."""
    above: list[source.SourceCell] = []
    for row in table.rows:
        cells = [source.SourceCell()] * (row[-1].column + row[-1].span if row else 0)
        for cell in row:
            repeats = cell.continues_above and cell.column < len(above)
            cells[cell.column] = above[cell.column] if repeats else _convert_cell(cell)
        above = cells
        yield cells


def _convert_cell(cell: word_reader.Cell) -> source.SourceCell:
    """Convert a Word cell. A wholly struck-through one keeps its text for review."""
    cell_paragraphs = list(word_reader.iter_paragraphs(cell.blocks))
    struck = any(p.struck for p in cell_paragraphs) and not any(p.text.strip() for p in cell_paragraphs)
    blocks = [replace(p, text=" ".join(p.struck)) for p in cell_paragraphs] if struck else cell.blocks
    paragraphs = tuple(_flatten(blocks))
    return source.SourceCell(
        "\n".join(paragraph.whole for paragraph in paragraphs),
        bold=bool(paragraphs) and all(paragraph.bold for paragraph in paragraphs),
        struck=struck,
        paragraphs=paragraphs,
    )
