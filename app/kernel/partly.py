"""What autosave does with a form that has faults: what is right is stored, the rest is named."""

from collections.abc import Iterable, Iterator
from typing import Any, TypedDict

from wtforms import FieldList, FormField


class Wrong(TypedDict):
    """A field that was not stored: its name in the page, its label and what to write instead."""

    name: str
    label: str
    text: str


def every(fields: Iterable[Any], place: str = "") -> Iterator[tuple[str, Any]]:
    """Return the fields and those inside them in the order of the page, each with its place.

    The place is the list and the row: "Mål, rad 2: "; nothing outside rows.
    """
    for field in fields:
        yield place, field
        if isinstance(field, FieldList):
            for number, entry in enumerate(field.entries, start=1):
                yield from every([entry], place or f"{field.label.text}, rad {number}: ")
        elif isinstance(field, FormField):
            yield from every(field.form, place)


def own_errors(field: Any) -> list[str]:
    """Return the sentences about this very field, not about those inside it."""
    if isinstance(field, FormField):
        return []
    return [text for text in field.errors if isinstance(text, str)]


def wrong_in(form: Iterable[Any]) -> list[Wrong]:
    """Return every field that has something wrong."""
    return [
        Wrong(name=field.name, label=f"{place}{field.label.text}", text=" ".join(errors))
        for place, field in every(form)
        if (errors := own_errors(field))
    ]


def _moved(rows: Any) -> bool:
    """Say whether a row has words that are stored in another one."""
    cells = [cell for _, cell in every(rows.entries) if isinstance(cell.data, str) and cell.data]
    stored = {cell.object_data for cell in cells if isinstance(cell.object_data, str)}
    return any(cell.data != cell.object_data and cell.data in stored for cell in cells)


def put_back(fields: Iterable[Any], *, same_rows: bool = True, whole_rows: bool = False) -> None:
    """Give the wrong fields their stored values, so that the others can be stored beside them.

    Where rows are moved or taken away, nobody knows which stored value is a row's: it gets none.
    ``whole_rows`` for columns that say nothing without each other.
    """
    for field in fields:
        if isinstance(field, FieldList):
            kept = same_rows and len(field.entries) >= len(list(field.object_data or ()))
            put_back(field.entries, same_rows=kept and not _moved(field), whole_rows=whole_rows)
            field.errors = []
        elif isinstance(field, FormField) and not whole_rows:
            put_back(field.form, same_rows=same_rows)
        elif field.errors:
            field.process(None, field.object_data if same_rows else None)
            if not isinstance(field, FormField):
                field.errors = []
