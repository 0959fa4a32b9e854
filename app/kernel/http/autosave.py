"""Partial saves: autosave stores the valid fields of a form and reports the invalid ones."""

from collections.abc import Iterable, Iterator
from typing import Any, TypedDict

from wtforms import FieldList, FormField

_LIST_NOT_SAVED = "Raderna sparas när felet är rättat."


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


def reset_invalid_fields(fields: Iterable[Any]) -> None:
    """Reset invalid fields to their stored values, so that the rest of the form can be saved.

    Rows may have been moved or removed, so a cell has no stored value of its own. One invalid cell
    therefore resets all lists of the form, which are one value (ADR 50).
    """
    lists = _lists_to_reset(fields)
    for field in fields:
        if isinstance(field, FormField):
            reset_invalid_fields(field.form)
        elif field.errors or field in lists:
            field.process(None, field.object_data)
            field.errors = []


def list_reset_lists(fields: Iterable[Any]) -> list[InvalidField]:
    """Return the lists that ``reset_invalid_fields`` would reset, to report them as not saved."""
    return [
        InvalidField(name=field.name, label=field.label.text, text=_LIST_NOT_SAVED)
        for field in _lists_to_reset(fields)
    ]


def _lists_to_reset(fields: Iterable[Any]) -> list[Any]:
    lists = [field for field in fields if isinstance(field, FieldList)]
    return lists if list_invalid_fields(lists) else []
