"""Three-way merge of forms: a page carries a hash of each value it started from (ADR 50).

A "part" is a field, or a cell of a list that is merged row by row. A "group" is the parts that
make up one value. A group is taken whole from one of the two writers, never from both.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from wtforms import BooleanField, FieldList, FormField, SelectFieldBase
from wtforms.widgets import HiddenInput

from app.kernel.core.three_way import Hashes, ThreeWayComparison
from app.kernel.database.edit_conflicts import content_version
from app.kernel.http.autosave import walk_fields
from app.kernel.text.rich.rich_text import RichText

HashTable = list[list[str]]  # the hashes of a list's cells, row by row


class FormSnapshot:
    """The hashes of a form's visible fields at one point in time."""

    def __init__(self, form: Iterable[Any]) -> None:
        self.fields = {field.name: field for field in form if not _is_hidden(field)}
        self.hashes: Hashes = {name: _hash_field(field) for name, field in self.fields.items()}
        self.rows = {name: _filled_rows(field) for name, field in self.fields.items()}


class ThreeWayMerge(ThreeWayComparison):
    """Merges a submitted form with the stored values, part by part. An empty part hashes to "".

    The fields named in ``linked`` are one group. In a list with row ids that is not among them,
    each row is a group, as long as all three sides have the same ids. Any other field is a group.
    """

    def __init__(self, base: Hashes, submitted: FormSnapshot, stored: FormSnapshot, linked: Collection[str]) -> None:
        super().__init__(dict(base), dict(submitted.hashes), dict(stored.hashes))
        self.parts: dict[str, Any] = dict(submitted.fields)
        self._cells: dict[str, list[list[str]]] = {}  # cell names of the lists that were split
        self._stored_rows = stored.rows
        self._groups = [set(linked)]
        for name, rows in submitted.rows.items():
            if name in linked:
                continue
            if self.is_conflict({name}) and self._has_same_ids(name, self.base, self.stored):
                self._split_into_cells(name, rows)
                self._groups += map(set, self._cells[name])
            else:
                self._groups.append({name})

    def _has_same_ids(self, name: str, *sides: Hashes) -> bool:
        """Whether a list has row ids, and each side has the same ones as were submitted."""
        first_row = next(iter(_filled_rows(self.parts[name])), [])
        id_columns = [index for index, cell in enumerate(first_row) if _is_hidden(cell)]
        tables = [_split_table(side[name]) for side in (self.submitted, *sides)]
        if not id_columns or any(len(row) != len(first_row) for row in _flatten(tables)):
            return False
        ids = [[[row[index] for index in id_columns] for row in table] for table in tables]
        return all(other == ids[0] for other in ids)

    def _split_into_cells(self, name: str, rows: list[list[Any]]) -> None:
        """Replace a list's part with one part per cell, on all three sides."""
        del self.parts[name]
        self._cells[name] = [[cell.name for cell in row] for row in rows]
        self.parts |= {cell.name: cell for cell in _flatten(rows)}
        stored_cells = _flatten(self._stored_rows[name])
        for cell, stored_cell in zip(_flatten(rows), stored_cells, strict=True):
            cell.object_data = stored_cell.object_data
        for side in (self.base, self.submitted, self.stored):
            hashes = _flatten(_split_table(side.pop(name)))
            side.update(zip(_flatten(self._cells[name]), hashes, strict=True))

    @property
    def conflicting_groups(self) -> list[set[str]]:
        """The groups in which each side has made a change that the other lacks."""
        return [group for group in self._groups if self.is_conflict(group)]

    @property
    def conflicts(self) -> set[str]:
        """All parts of the conflicting groups."""
        return set(_flatten(self.conflicting_groups))

    @property
    def theirs(self) -> set[str]:
        """The parts that take the value another user has saved."""
        return set(filter(self.changed_by_others, self.parts)) - self.conflicts

    @property
    def mine(self) -> set[str]:
        """The parts that this user changed without conflict."""
        return set(filter(self.changed_by_me, self.parts)) - self.conflicts

    def take_stored_rows(self) -> None:
        """Reset a conflicting list to the stored rows if its row ids are no longer the same."""
        for name in self.conflicts:
            field = self.parts[name]
            if has_row_ids(field) and not self._has_same_ids(name, self.stored):
                set_value(field, field.object_data)

    def take_theirs(self) -> None:
        """Put the other user's changes into the fields, as if they had been submitted."""
        for name in self.theirs:
            set_value(self.parts[name], self.parts[name].object_data)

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
            hashes[name] = _join_table(filter(any, ([hashes.pop(cell) for cell in row] for row in rows)))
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
    if isinstance(field.data, RichText) and field.data:
        return _hash(field.data.normalized)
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
    return [field for _, field in walk_fields([row]) if not isinstance(field, FieldList | FormField)]


def _join_table(rows: Iterable[Iterable[str]]) -> str:
    return "/".join(",".join(row) for row in rows)


def _split_table(hashes: str) -> HashTable:
    return [row.split(",") for row in hashes.split("/") if hashes]


def _flatten(rows: Iterable[Iterable[Any]]) -> Iterator[Any]:
    return (element for row in rows for element in row)


def set_value(field: Any, value: object) -> None:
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
