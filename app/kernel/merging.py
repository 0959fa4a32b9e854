"""Who changed which field: a page carries a mark of each value that it began from (ADR 50)."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from wtforms import BooleanField, FieldList, FormField, SelectFieldBase
from wtforms.widgets import HiddenInput

from app.kernel.editing import mark
from app.kernel.partly import every

Marks = dict[str, int]  # by the names of the fields


@dataclass(frozen=True, slots=True)
class Sides:
    """The marks of a form's fields: as its page began, as sent, and as stored."""

    began: Marks
    sent: Marks
    stored: Marks

    @property
    def theirs(self) -> set[str]:
        """The fields that only somebody else has changed."""
        return {name for name in self._saved_since if self.sent[name] == self.began[name]}

    @property
    def mine(self) -> set[str]:
        """The fields that only the sender has changed."""
        changed = {name for name, one in self.sent.items() if one != self.began[name]}
        return {name for name in changed if self.stored[name] == self.began[name]}

    @property
    def disputed(self) -> set[str]:
        """The fields that both have changed, and not to the same."""
        return self._saved_since - self.theirs

    @property
    def _saved_since(self) -> set[str]:
        stored = self.stored.items()
        return {name for name, one in stored if one not in {self.began[name], self.sent[name]}}

    def having_seen(self, names: Iterable[str]) -> Marks:
        """Return what a page begins from that shows what is stored in these fields."""
        return self.began | {name: self.stored[name] for name in names}

    def giving_way(self) -> Marks:
        """Return what a page begins from that counts the disputed fields as untouched."""
        return self.began | {name: self.sent[name] for name in self.disputed}


def marks(form: Iterable[Any]) -> Marks:
    """Return a mark of what each field that people see holds."""
    seen = (field for field in form if not isinstance(field.widget, HiddenInput))
    return {field.short_name: mark(_held(field)) for field in seen}


def _held(field: Any) -> object:
    """Return a value that is the same whether it was stored or sent back; None for nothing."""
    if isinstance(field, FieldList):
        return [row for entry in field if (row := _held(entry)) is not None] or None
    if isinstance(field, FormField):
        typed = [_held(one) for one in field if not isinstance(one, SelectFieldBase)]
        empty = typed and all(one is None for one in typed)  # its lists show their first choices
        return None if empty else [_held(one) for one in field]
    if field.process_errors and field.raw_data:
        return field.raw_data
    if isinstance(field.data, list | tuple | set):
        return sorted(map(str, field.data)) or None
    nothing = ("", "0") if isinstance(field, SelectFieldBase) else ("",)
    unticked = isinstance(field, BooleanField) and not field.data
    return None if unticked or field.data is None or str(field.data) in nothing else str(field.data)


def take_stored(field: Any) -> None:
    """Give a field its stored value, as if that had been sent."""
    field.process(None, field.object_data)
    for _, one in every([field]):
        if isinstance(one, SelectFieldBase):
            chosen = one.data if isinstance(one.data, list) else [one.data]
            one.raw_data = [str(choice) for choice in chosen if choice is not None]
        elif not isinstance(one, FieldList | FormField):
            one.raw_data = None  # or the text that was sent is what it shows
            one.raw_data = [one._value()]  # noqa: SLF001 -- what WTForms calls it


def packed(found: Mapping[str, int]) -> str:
    """Return marks as a page carries them; the first one says which fields they are of."""
    return ".".join(f"{one:x}" for one in (mark(list(found)), *found.values()))


def unpacked(text: str, names: Iterable[str]) -> Marks | None:
    """Return the marks that a page carried; None when they are not of these fields."""
    fields = list(names)
    try:
        of, *found = (int(one, 16) for one in text.split("."))
        return dict(zip(fields, found, strict=True)) if of == mark(fields) else None
    except ValueError:
        return None
