"""Three-way merge of forms: a page carries a hash of each value it started from (ADR 50).

The unit of comparison is a "part": a field, or one cell of a list whose rows have not moved. A
list's hash is made of its cells' hashes, and a checkbox group's of those of the checked values.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from wtforms import BooleanField, FieldList, FormField, SelectFieldBase, SelectMultipleField
from wtforms.widgets import HiddenInput

from app.kernel.database.editing import content_version
from app.kernel.http.autosave import walk_fields

Hashes = dict[str, str]  # by field or part name; "" for an empty value
HashTable = list[list[str]]  # the hashes of a list's cells, row by row


class FormSnapshot:
    """The hashes of a form's visible fields at one point in time."""

    def __init__(self, form: Iterable[Any]) -> None:
        self.fields = {field.name: field for field in form if not _is_hidden(field)}
        self.hashes: Hashes = {name: _hash_field(field) for name, field in self.fields.items()}
        self.rows = {name: _filled_rows(field) for name, field in self.fields.items()}


class ThreeWayMerge:
    """The hashes of a form's parts: when the page was rendered, as submitted, and as stored."""

    def __init__(
        self,
        base: Hashes,
        submitted: FormSnapshot,
        stored: FormSnapshot,
        linked_prefixes: tuple[str, ...] = (),
    ) -> None:
        self._linked = [name for name in submitted.fields if name.startswith(linked_prefixes)]
        self.parts: dict[str, Any] = dict(submitted.fields)
        self.base: Hashes = dict(base)
        self.submitted: Hashes = dict(submitted.hashes)
        self.stored: Hashes = dict(stored.hashes)
        self._cells: dict[str, list[list[str]]] = {}  # cell names of the lists that were split
        for name, rows in submitted.rows.items():
            if rows and name in self.conflicts and self._has_same_rows(name, rows):
                self._split_into_cells(name, rows, stored.rows[name])

    def _tables(self, name: str) -> list[HashTable]:
        return [_split_table(side[name]) for side in (self.base, self.submitted, self.stored)]

    def _has_same_rows(self, name: str, rows: list[list[Any]]) -> bool:
        """Tell whether no row was removed or moved, and at most one side appended rows."""
        field, tables = self.parts[name], self._tables(name)
        base_count, *later_counts = map(len, tables)
        can_grow = isinstance(field, FieldList) and not (field.max_entries or has_row_ids(field))
        if base_count != min(later_counts) or (base_count != max(later_counts) and not can_grow):
            return False
        if {len(row) for row in _flatten(tables)} != {len(rows[0])}:
            return False
        first, *later = _pad_tables(tables)
        return not any(_has_moved_rows(rows[0], first, table) for table in later)

    def _split_into_cells(self, name: str, rows: list[list[Any]], stored: list[list[Any]]) -> None:
        """Replace a list by its cells, so that they are merged one by one."""
        field, tables = self.parts.pop(name), _pad_tables(self._tables(name))
        rows = [*rows, *(_cells(field.append_entry()) for _ in stored[len(rows) :])]
        self._cells[name] = [[cell.name for cell in row] for row in rows]
        self.parts |= {cell.name: cell for cell in _flatten(rows)}
        for cell, stored_cell in zip(_flatten(rows), _flatten(stored), strict=False):
            cell.object_data = stored_cell.object_data
        for side, table in zip((self.base, self.submitted, self.stored), tables, strict=True):
            del side[name]
            side.update(zip(_flatten(self._cells[name]), _flatten(table), strict=True))

    @property
    def theirs(self) -> set[str]:
        """The parts that take the value another user has saved."""
        return {name for name in self._changed_by_others if self._can_take_theirs(name)}

    @property
    def mine(self) -> set[str]:
        """The parts that this user changed without conflict."""
        unchanged = {
            name for name, digest in self.submitted.items() if digest in self._known_hashes(name)
        }
        return self.submitted.keys() - unchanged - self.conflicts

    @property
    def conflicts(self) -> set[str]:
        """The parts that both sides changed, to different values."""
        return self._changed_by_others - self.theirs

    @property
    def _changed_by_others(self) -> set[str]:
        stored = self.stored.items()
        return {
            name for name, digest in stored if digest not in {self.base[name], self.submitted[name]}
        }

    def _known_hashes(self, name: str) -> set[str]:
        return {self.base[name], self.stored[name]}

    def _can_take_theirs(self, name: str) -> bool:
        """Tell whether this user left the part alone, or only toggled other checkboxes in it."""
        if name in self._linked:
            return all(self.submitted[linked] == self.base[linked] for linked in self._linked)
        if isinstance(self.parts[name], SelectMultipleField):
            return self._toggled(name, self.submitted).isdisjoint(self._toggled(name, self.stored))
        return self.submitted[name] == self.base[name]

    def _toggled(self, name: str, side: Hashes) -> set[str]:
        return (set(self.base[name].split("+")) ^ set(side[name].split("+"))) - {""}

    def take_stored_rows(self) -> None:
        """Reset conflicting lists with row ids to the stored rows, which may be other ones now."""
        for field in (self.parts[name] for name in self.conflicts):
            if has_row_ids(field):
                _set_value(field, field.object_data)

    def take_theirs(self) -> None:
        """Put the other user's changes into the fields, as if they had been submitted."""
        for name in self.theirs:
            field = self.parts[name]
            value = stored = field.object_data
            if self.submitted[name] != self.base[name]:
                my_toggles = self._toggled(name, self.submitted)
                value = [choice for choice in stored or () if _hash(str(choice)) not in my_toggles]
                value += [choice for choice in field.data or () if _hash(str(choice)) in my_toggles]
            _set_value(field, value)
            field.object_data = stored

    def base_after_seeing(self, names: Iterable[str]) -> Hashes:
        """Return the base hashes for a page that shows the stored values of these parts."""
        return self.join_cells(self.base | {name: self.stored[name] for name in names})

    def base_preferring_theirs(self) -> Hashes:
        """Return base hashes that make the conflicting parts look untouched, so theirs win."""
        return self.join_cells(self.base | {name: self.submitted[name] for name in self.conflicts})

    def join_cells(self, parts: Hashes) -> Hashes:
        """Combine per-part hashes into per-field hashes."""
        hashes = dict(parts)
        for name, rows in self._cells.items():
            hashes[name] = _join_table(
                filter(any, ([hashes.pop(cell) for cell in row] for row in rows))
            )
        return hashes


def _is_hidden(field: Any) -> bool:
    return isinstance(field.widget, HiddenInput)


def has_row_ids(field: Any) -> bool:
    """Tell whether a list's rows are identified by hidden id fields."""
    return any(map(_is_hidden, _flatten(_filled_rows(field))))


def _hash(value: object) -> str:
    return f"{content_version(value):x}"


def _hash_field(field: Any) -> str:
    """Hash a field's value, with the same result whether it was stored or submitted."""
    if isinstance(field, FieldList | FormField):
        return _join_table(map(_hash_field, row) for row in _filled_rows(field))
    if field.process_errors and field.raw_data:
        return _hash(field.raw_data)
    if isinstance(field.data, list | tuple | set):
        return "+".join(sorted(_hash(str(choice)) for choice in field.data))
    empty_values = ("", "0") if isinstance(field, SelectFieldBase) else ("",)
    is_unchecked = isinstance(field, BooleanField) and not field.data
    is_empty = is_unchecked or field.data is None or str(field.data) in empty_values
    return "" if is_empty else _hash(str(field.data))


def _filled_rows(field: Any) -> list[list[Any]]:
    """Return the cells of each non-empty row. Selects do not count: they always have a value."""
    if not isinstance(field, FieldList | FormField):
        return []
    rows = []
    for entry in field if isinstance(field, FieldList) else [field]:
        cells = _cells(entry)
        typed = [cell for cell in cells if not isinstance(cell, SelectFieldBase)]
        if any(map(_hash_field, typed or cells)):
            rows.append(cells)
    return rows


def _cells(row: Any) -> list[Any]:
    return [
        field for _, field in walk_fields([row]) if not isinstance(field, FieldList | FormField)
    ]


def _pad_tables(tables: list[HashTable]) -> list[HashTable]:
    """Pad the tables with empty rows to the same length."""
    longest = max(tables, key=len)
    return [table + [[""] * len(row) for row in longest[len(table) :]] for table in tables]


def _join_table(rows: Iterable[Iterable[str]]) -> str:
    return "/".join(",".join(row) for row in rows)


def _split_table(hashes: str) -> HashTable:
    return [row.split(",") for row in hashes.split("/") if hashes]


def _flatten(rows: Iterable[Iterable[Any]]) -> Iterator[Any]:
    return (element for row in rows for element in row)


def _has_moved_rows(columns: list[Any], base: HashTable, current: HashTable) -> bool:
    """Tell whether rows may have moved: an id changed, or a value turned up in another row."""
    changed = [
        (column, cell, old, new)
        for row in zip(base, current, strict=True)
        for column, (cell, old, new) in enumerate(zip(columns, *row, strict=True))
        if old != new
    ]
    if any(map(_is_hidden, columns)):
        return any(_is_hidden(cell) for _, cell, _, _ in changed)
    replaced = {(column, old) for column, _, old, _ in changed if old}
    return any((column, new) in replaced for column, _, _, new in changed)


def _set_value(field: Any, value: object) -> None:
    """Set a field's value, and its raw data as if that value had been submitted."""
    field.process(None, value)
    for _, subfield in walk_fields([field]):
        if isinstance(subfield, SelectFieldBase):
            chosen = subfield.data if isinstance(subfield.data, list) else [subfield.data]
            subfield.raw_data = [str(choice) for choice in chosen if choice is not None]
        elif not isinstance(subfield, FieldList | FormField):
            subfield.raw_data = None  # or _value() returns the submitted text
            subfield.raw_data = [subfield._value()]  # noqa: SLF001 -- WTForms' own name


def serialize(hashes: Mapping[str, str]) -> str:
    """Serialize hashes for the hidden version field, keyed by a hash of each field name."""
    return ".".join(f"{_hash(name)}:{digest}" for name, digest in hashes.items())


def deserialize(text: str, names: Iterable[str]) -> Hashes | None:
    """Parse the output of ``serialize``; None if it names a field that no longer exists.

    A field that was added since then counts as empty.
    """
    by_name_hash = dict(pair.partition(":")[::2] for pair in text.split("."))
    hashes = {name: by_name_hash.pop(_hash(name), "") for name in names}
    return None if by_name_hash else hashes
