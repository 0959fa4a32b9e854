"""Who changed which field: a page carries a mark of each value that it began from (ADR 50).

What is compared is a part: a field, or a cell of a list whose rows have stayed where they
were. The mark of a list is those of its cells, and the mark of ticks those of what is ticked.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from wtforms import BooleanField, FieldList, FormField, SelectFieldBase, SelectMultipleField
from wtforms.widgets import HiddenInput

from app.kernel.editing import mark
from app.kernel.partly import every

Marks = dict[str, str]  # by the names of the fields, or of the parts; empty for nothing
Table = list[list[str]]  # the marks of a list's cells, row by row


class Held:
    """What the fields that people see hold just now."""

    def __init__(self, form: Iterable[Any]) -> None:
        self.fields = {one.name: one for one in form if not _hidden(one)}
        self.marks: Marks = {name: _mark(one) for name, one in self.fields.items()}
        self.rows = {name: _rows(one) for name, one in self.fields.items()}


class Sides:
    """The marks of a form's parts: as its page began, as sent, and as stored."""

    def __init__(
        self, began: Marks, sent: Held, stored: Held, together: tuple[str, ...] = ()
    ) -> None:
        self._together = [name for name in sent.fields if name.startswith(together)]
        self.parts: dict[str, Any] = dict(sent.fields)
        self.began: Marks = dict(began)
        self.sent: Marks = dict(sent.marks)
        self.stored: Marks = dict(stored.marks)
        self._cells: dict[str, list[list[str]]] = {}  # of the lists that are parted
        for name, rows in sent.rows.items():
            if rows and name in self.disputed and self._has_same_rows(name, rows):
                self._part(name, rows, stored.rows[name])

    def _tables(self, name: str) -> list[Table]:
        return [_table(side[name]) for side in (self.began, self.sent, self.stored)]

    def _has_same_rows(self, name: str, rows: list[list[Any]]) -> bool:
        """Say whether no row has been removed or moved, and only one has added rows, at the end."""
        field, tables = self.parts[name], self._tables(name)
        began, *since = map(len, tables)
        grows = isinstance(field, FieldList) and not (field.max_entries or has_ids(field))
        if began != min(since) or (began != max(since) and not grows):
            return False
        if {len(row) for row in _flat(tables)} != {len(rows[0])}:
            return False
        first, *later = _padded(tables)
        return not any(_moved(rows[0], first, table) for table in later)

    def _part(self, name: str, rows: list[list[Any]], stored: list[list[Any]]) -> None:
        field, tables = self.parts.pop(name), _padded(self._tables(name))
        rows = [*rows, *(_cells(field.append_entry()) for _ in stored[len(rows) :])]
        self._cells[name] = [[one.name for one in row] for row in rows]
        self.parts |= {one.name: one for one in _flat(rows)}
        for one, theirs in zip(_flat(rows), _flat(stored), strict=False):
            one.object_data = theirs.object_data
        for side, table in zip((self.began, self.sent, self.stored), tables, strict=True):
            del side[name]
            side.update(zip(_flat(self._cells[name]), _flat(table), strict=True))

    @property
    def theirs(self) -> set[str]:
        """The parts where what somebody else has saved is to be taken."""
        return {name for name in self._saved_since if self._goes_with_theirs(name)}

    @property
    def mine(self) -> set[str]:
        """The parts where the sender has changed something that nobody disputes."""
        same = {name for name, one in self.sent.items() if one in self._known(name)}
        return self.sent.keys() - same - self.disputed

    @property
    def disputed(self) -> set[str]:
        """The parts that both have changed, and not to the same."""
        return self._saved_since - self.theirs

    @property
    def _saved_since(self) -> set[str]:
        stored = self.stored.items()
        return {name for name, one in stored if one not in {self.began[name], self.sent[name]}}

    def _known(self, name: str) -> set[str]:
        return {self.began[name], self.stored[name]}

    def _goes_with_theirs(self, name: str) -> bool:
        """Say whether the sender left a part untouched, or changed other ticks in it."""
        if name in self._together:
            return all(self.sent[one] == self.began[one] for one in self._together)
        if isinstance(self.parts[name], SelectMultipleField):
            return self._toggled(name, self.sent).isdisjoint(self._toggled(name, self.stored))
        return self.sent[name] == self.began[name]

    def _toggled(self, name: str, side: Marks) -> set[str]:
        return (set(self.began[name].split("+")) ^ set(side[name].split("+"))) - {""}

    def take_other_rows(self) -> None:
        """Give the disputed lists of people or things their stored rows, which are others now."""
        for field in (self.parts[name] for name in self.disputed):
            if has_ids(field):
                _take(field, field.object_data)

    def take_theirs(self) -> None:
        """Give the fields what somebody else has saved, as if that had been sent."""
        for name in self.theirs:
            field = self.parts[name]
            value = stored = field.object_data
            if self.sent[name] != self.began[name]:
                mine = self._toggled(name, self.sent)
                value = [one for one in stored or () if _short(str(one)) not in mine]
                value += [one for one in field.data or () if _short(str(one)) in mine]
            _take(field, value)
            field.object_data = stored

    def having_seen(self, names: Iterable[str]) -> Marks:
        """Return what a page begins from that shows what is stored in these parts."""
        return self.whole(self.began | {name: self.stored[name] for name in names})

    def giving_way(self) -> Marks:
        """Return what a page begins from that counts the disputed parts as untouched."""
        return self.whole(self.began | {name: self.sent[name] for name in self.disputed})

    def whole(self, parts: Marks) -> Marks:
        """Return the marks of parts as those of their fields."""
        found = dict(parts)
        for name, rows in self._cells.items():
            found[name] = _joined(filter(any, ([found.pop(one) for one in row] for row in rows)))
        return found


def _hidden(field: Any) -> bool:
    return isinstance(field.widget, HiddenInput)


def has_ids(field: Any) -> bool:
    """Say whether the rows of a list are of people or things that the page knows by their ids."""
    return any(map(_hidden, _flat(_rows(field))))


def _short(value: object) -> str:
    return f"{mark(value):x}"


def _mark(field: Any) -> str:
    """Return a mark that is the same whether the value was stored or sent back."""
    if isinstance(field, FieldList | FormField):
        return _joined(map(_mark, row) for row in _rows(field))
    if field.process_errors and field.raw_data:
        return _short(field.raw_data)
    if isinstance(field.data, list | tuple | set):
        return "+".join(sorted(_short(str(one)) for one in field.data))
    nothing = ("", "0") if isinstance(field, SelectFieldBase) else ("",)
    unticked = isinstance(field, BooleanField) and not field.data
    empty = unticked or field.data is None or str(field.data) in nothing
    return "" if empty else _short(str(field.data))


def _rows(field: Any) -> list[list[Any]]:
    """Return the cells of each row that holds something; its lists show a choice anyhow."""
    if not isinstance(field, FieldList | FormField):
        return []
    rows = []
    for entry in field if isinstance(field, FieldList) else [field]:
        cells = _cells(entry)
        typed = [one for one in cells if not isinstance(one, SelectFieldBase)]
        if any(map(_mark, typed or cells)):
            rows.append(cells)
    return rows


def _cells(row: Any) -> list[Any]:
    return [one for _, one in every([row]) if not isinstance(one, FieldList | FormField)]


def _padded(tables: list[Table]) -> list[Table]:
    """Return the tables with empty rows at their ends, so that all are as long."""
    longest = max(tables, key=len)
    return [table + [[""] * len(row) for row in longest[len(table) :]] for table in tables]


def _joined(rows: Iterable[Iterable[str]]) -> str:
    return "/".join(",".join(row) for row in rows)


def _table(marks: str) -> Table:
    return [row.split(",") for row in marks.split("/") if marks]


def _flat(rows: Iterable[Iterable[Any]]) -> Iterator[Any]:
    return (one for row in rows for one in row)


def _moved(columns: list[Any], began: Table, now: Table) -> bool:
    """Say whether a row may be another one now: it has another's id, or what another one held."""
    changed = [
        (column, cell, old, new)
        for row in zip(began, now, strict=True)
        for column, (cell, old, new) in enumerate(zip(columns, *row, strict=True))
        if old != new
    ]
    if any(map(_hidden, columns)):
        return any(_hidden(cell) for _, cell, _, _ in changed)
    left = {(column, old) for column, _, old, _ in changed if old}
    return any((column, new) in left for column, _, _, new in changed)


def _take(field: Any, value: object) -> None:
    field.process(None, value)
    for _, one in every([field]):
        if isinstance(one, SelectFieldBase):
            chosen = one.data if isinstance(one.data, list) else [one.data]
            one.raw_data = [str(choice) for choice in chosen if choice is not None]
        elif not isinstance(one, FieldList | FormField):
            one.raw_data = None  # or the text that was sent is what it shows
            one.raw_data = [one._value()]  # noqa: SLF001 -- what WTForms calls it


def packed(found: Mapping[str, str]) -> str:
    """Return marks as a page carries them, each after a mark of its field's name."""
    return ".".join(f"{_short(name)}:{one}" for name, one in found.items())


def unpacked(text: str, names: Iterable[str]) -> Marks | None:
    """Return the marks that a page carried; None when it had a field that is gone.

    A field that has come since was empty on that page.
    """
    carried = dict(one.partition(":")[::2] for one in text.split("."))
    found = {name: carried.pop(_short(name), "") for name in names}
    return None if carried else found
