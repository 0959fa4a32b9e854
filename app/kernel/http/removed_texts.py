"""Finds the stored texts that a submitted form removes much of."""

from collections.abc import Iterable, Iterator
from typing import Any

from wtforms import FieldList, TextAreaField

from app.kernel.database.wordings import Text
from app.kernel.http.autosave import walk_fields
from app.kernel.http.rich_text_field import RichTextField
from app.kernel.text.removed_text import removes_any, removes_much


def list_removed_texts(fields: Iterable[Any], *, overrules: bool) -> list[Text]:
    """Compare each text of several lines with what the form was filled with.

    Rows may have been moved, so a text in a list is compared with all that the list now says.
    A form that ``overrules`` another writer on the conflict page may not lose one word of theirs.
    """
    removed, is_worth_keeping = [], removes_any if overrules else removes_much
    for field in fields:
        submitted = "\n".join(_get_words(cell) for cell in _list_text_cells(field))
        removed += [text for text in list_stored_texts(field) if is_worth_keeping(text.words, submitted)]
    return removed


def list_stored_texts(field: Any) -> Iterator[Text]:
    """Yield the texts that a field was filled with, as its inputs would show them."""
    if not isinstance(field, TextAreaField | FieldList) or not field.object_data:
        return
    stored: Any = object.__new__(type(field))  # copy() would give an unbound field
    vars(stored).update(vars(field), raw_data=None, last_index=-1)  # a list numbers its rows from last_index
    stored.process(None, field.object_data)
    for cell in _list_text_cells(stored):
        if words := _get_words(cell):
            yield Text(cell.name, cell.label.text, words, cell.tree if isinstance(cell, RichTextField) else "")


def _list_text_cells(field: Any) -> list[Any]:
    return [cell for _, cell in walk_fields([field]) if isinstance(cell, TextAreaField)]


def _get_words(cell: Any) -> str:
    return str(cell._value())  # noqa: SLF001 -- WTForms' own name
