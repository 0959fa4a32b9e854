"""Keeps the names of secret initiatives out of whatever may be published (rule O3). Pure.

The names come from ``initiatives.queries.list_secret_names``. Numbers stay, so sums still add up.
"""

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace
from typing import cast

from app.funding.figures.domain.exhibits import (
    Caption,
    Chapter,
    Chart,
    Part,
    Picture,
    Row,
    Table,
    WholeDocument,
    iter_words,
)
from app.kernel.text.rich.rich_text import substitute
from app.kernel.text.rich.stored_text import remove_links
from app.kernel.text.sensitive_content import compile_names

UNNAMED = "Insats med sekretess"
NAMED_IN_PROSE = "Texten nämner en insats med sekretess."


def find_names(texts: Iterable[str], names: Collection[str]) -> list[str]:
    """Return the names that the texts mention, in alphabetical order."""
    text = "\0".join(texts) if names else ""
    return sorted(name for name in names if compile_names([name]).search(text))


def find_names_in_paper(paper: WholeDocument, names: Collection[str]) -> list[str]:
    """Return the names that the chapters, annexes, subtitle or cover mention."""
    chapters = (*paper.chapters, *paper.annexes)
    parts = [part for chapter in chapters for part in (chapter.heading, *chapter.parts)]
    parts += [paper.subtitle, *([paper.cover] if paper.cover else [])]
    return find_names((text for part in parts for text in iter_words(part)), names)


def mask_names[P: Part](part: P, names: Collection[str]) -> P:
    """Return the text or exhibit with each secret name replaced by a neutral label, and no link to it."""
    if not names:
        return part
    pattern = compile_names(names)
    return cast("P", _mask_part(part, lambda text: substitute(pattern, lambda _: UNNAMED, remove_links(pattern, text))))


def mask_chapters(chapters: Iterable[Chapter], names: Collection[str]) -> tuple[Chapter, ...]:
    return tuple(
        replace(
            chapter,
            heading=mask_names(chapter.heading, names),
            parts=tuple(mask_names(part, names) for part in chapter.parts),
        )
        for chapter in chapters
    )


def mask_paper(paper: WholeDocument, names: Collection[str]) -> WholeDocument:
    """Mask secret names in the chapters and annexes, but not on the front page."""
    chapters, annexes = mask_chapters(paper.chapters, names), mask_chapters(paper.annexes, names)
    return replace(paper, chapters=chapters, annexes=annexes)


def _mask_part(part: Part, mask: Callable[[str], str]) -> Part:
    match part:
        case Table():
            return _mask_table(part, mask)
        case Chart():
            return replace(part, table=_mask_table(part.table, mask), description=mask(part.description))
        case Picture():
            return replace(part, alt_text=mask(part.alt_text), caption=mask(part.caption))
        case Caption():
            return Caption(mask(part.text))
        case _:
            return mask(part)


def _mask_table(table: Table, mask: Callable[[str], str]) -> Table:
    def mask_row(row: Row) -> Row:
        cells = tuple(replace(cell, text=mask(cell.text)) for cell in row.cells)
        return replace(row, label=mask(row.label), cells=cells)

    columns, rows = tuple(map(mask, table.columns)), tuple(map(mask_row, table.rows))
    return Table(table.key, mask(table.caption), columns, rows, mask(table.remark))
