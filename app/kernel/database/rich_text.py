"""A model attribute that stores a ``RichText`` in a row's columns (ADR 56)."""

from typing import Any, Self, overload

from sqlalchemy import JSON
from sqlalchemy.orm import MappedColumn, mapped_column

from app.kernel.database import holds
from app.kernel.text.rich.editor_tree import normalize_blocks
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText, has_own_blocks, has_words
from app.kernel.text.rich.stored_text import needs_blocks


def blocks_column() -> MappedColumn[Any]:
    """Declare the column of a ``RichTextAttribute`` that holds ``{"blocks": […]}`` or null."""
    return mapped_column(JSON(none_as_null=True), info=holds.BLOCKS)


def is_storable(stored: Any, words: str) -> bool:
    """Return whether an imported blocks value is normalized and matches these words."""
    try:
        blocks = normalize_blocks(stored["blocks"])
    except AttributeError, KeyError, TypeError, ValueError:
        return False
    return stored == {"blocks": blocks} and has_words(blocks, words)


class RichTextAttribute:
    """The attribute ``x`` over the mapped attributes ``x_words`` and ``x_blocks``.

    Without blocks the words are read in ``notation``, or as ``Notation.MARKED`` if the boolean
    column named by ``marked`` is set. Blocks are stored only if that would read differently, so
    that older versions can import the files of ordinary meetings.

    ``shown_as_typed`` is for a text that pages show line by line when it has no blocks. Then a list
    or a table from the editor always gets them.
    """

    def __init__(self, notation: Notation, *, marked: str = "", shown_as_typed: bool = False) -> None:
        self._notation, self._marked = notation, marked
        self._shown_as_typed = shown_as_typed

    def __set_name__(self, owner: type, name: str) -> None:
        self._words, self._blocks = f"{name}_words", f"{name}_blocks"

    @overload
    def __get__(self, row: None, owner: type) -> Self: ...
    @overload
    def __get__(self, row: object, owner: type) -> RichText: ...
    def __get__(self, row: object, owner: type) -> Any:
        if row is None:
            return self
        is_marked = bool(self._marked and getattr(row, self._marked))
        return self.read(getattr(row, self._words), getattr(row, self._blocks), marked=is_marked)

    def read(self, words: str | None, stored: Any, *, marked: bool = False) -> RichText:
        """Return the text that these column values hold."""
        notation = Notation.MARKED if marked else self._notation
        return RichText(words or "", stored["blocks"] if stored else None, notation)

    def __set__(self, row: object, value: str) -> None:
        """Store a ``RichText`` in the columns. A plain string is parsed as notation."""
        text = RichText.from_text(value, Notation.MARKED if self._marked else self._notation)
        is_marked = bool(self._marked) and text.own_blocks is None
        is_marked = is_marked and text.notation is Notation.MARKED
        words, blocks = str(text), None
        keeps_blocks = self._shown_as_typed and has_own_blocks(text) and needs_blocks(text)
        if self.read(words, None) == text and not keeps_blocks:
            is_marked = False
        elif not is_marked:
            words, blocks = text.words, {"blocks": text.normalized}
        setattr(row, self._words, words)
        setattr(row, self._blocks, blocks)
        if self._marked:
            setattr(row, self._marked, is_marked)
