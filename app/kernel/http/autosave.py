"""Partial saves: autosave stores the valid fields of a form and reports the invalid ones."""

from collections.abc import Iterable, Iterator
from typing import Any, TypedDict

from wtforms import FieldList, FormField


class InvalidField(TypedDict):
    """A field that was not saved: its input name, its label and the error message."""

    name: str
    label: str
    text: str


def walk_fields(fields: Iterable[Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    """Yield (label prefix, field) for all fields, nested ones included, in page order.

    The prefix names the list and row, as in "Mål, rad 2: ", and is empty outside lists.
    """
    for field in fields:
        yield prefix, field
        if isinstance(field, FieldList):
            for number, entry in enumerate(field.entries, start=1):
                yield from walk_fields([entry], prefix or f"{field.label.text}, rad {number}: ")
        elif isinstance(field, FormField):
            yield from walk_fields(field.form, prefix)


def own_errors(field: Any) -> list[str]:
    """Return the field's own error messages, without those of its subfields."""
    if isinstance(field, FormField):
        return []
    return [text for text in field.errors if isinstance(text, str)]


def list_invalid_fields(form: Iterable[Any]) -> list[InvalidField]:
    return [
        InvalidField(name=field.name, label=f"{prefix}{field.label.text}", text=" ".join(errors))
        for prefix, field in walk_fields(form)
        if (errors := own_errors(field))
    ]


def _has_moved_rows(rows: Any) -> bool:
    """Tell whether a row now holds text that is stored in another row."""
    cells = [
        cell for _, cell in walk_fields(rows.entries) if isinstance(cell.data, str) and cell.data
    ]
    stored = {cell.object_data for cell in cells if isinstance(cell.object_data, str)}
    return any(cell.data != cell.object_data and cell.data in stored for cell in cells)


def reset_invalid_fields(
    fields: Iterable[Any], *, same_rows: bool = True, whole_rows: bool = False
) -> None:
    """Reset invalid fields to their stored values, so that the rest of the form can be saved.

    If rows were moved or removed, a row's stored value is unknown, so the field is emptied instead.
    ``whole_rows`` resets the entire row, for columns that only make sense together.
    """
    for field in fields:
        if isinstance(field, FieldList):
            none_removed = same_rows and len(field.entries) >= len(list(field.object_data or ()))
            reset_invalid_fields(
                field.entries,
                same_rows=none_removed and not _has_moved_rows(field),
                whole_rows=whole_rows,
            )
            field.errors = []
        elif isinstance(field, FormField) and not whole_rows:
            reset_invalid_fields(field.form, same_rows=same_rows)
        elif field.errors:
            field.process(None, field.object_data if same_rows else None)
            if not isinstance(field, FormField):
                field.errors = []
