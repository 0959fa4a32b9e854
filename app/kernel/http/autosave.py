"""Partial saves: autosave stores the valid fields of a form and reports the invalid ones."""

from collections.abc import Iterable, Iterator
from typing import Any, TypedDict

from wtforms import FieldList, FormField


class InvalidField(TypedDict):
    """A field that was not saved: its input name, its label and the error message."""

    name: str
    label: str
    text: str


ROWS_NOT_SAVED = InvalidField(name="", label="Övriga rader", text="De sparas när felet är rättat.")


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


def has_invalid_rows(fields: Iterable[Any]) -> bool:
    return bool(list_invalid_fields(field for field in fields if isinstance(field, FieldList)))


def reset_invalid_fields(fields: Iterable[Any]) -> set[str]:
    """Reset invalid fields to their stored values, so that the rest can be saved; return the names.

    Rows may have been moved or removed, so a cell has no stored value of its own. One invalid cell
    therefore resets all lists of the form, which are one value (ADR 50).
    """
    resets_lists, names = has_invalid_rows(fields), set()
    for field in fields:
        if field.errors or (resets_lists and isinstance(field, FieldList)):
            field.process(None, field.object_data)
            names.add(field.name)
            if not isinstance(field, FormField):  # its errors are those of its new subfields
                field.errors = []
    return names
