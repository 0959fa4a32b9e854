"""Export rows to a JSON file, validate such a file, and import its rows."""

import json
from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from typing import Any, BinaryIO

from sqlalchemy import Column, PrimaryKeyConstraint, UniqueConstraint, select
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database.exchange import formats, json_schema
from app.kernel.database.exchange.formats import (
    Field,
    FilePart,
    Format,
    InlineReference,
    Json,
    Parts,
    Reference,
    ValidationContext,
)
from app.kernel.text.json_files import ImportRefused, JsonProblem, raise_if_problems, validate
from app.kernel.text.json_files import load as read_json
from app.kernel.text.json_notation import serialize


def export_file(session: Session, file_format: Format, root: Any) -> bytes:
    """Export a root row, with everything that belongs to it, as JSON."""
    return Exporter(session, file_format, root).run()


class Exporter:
    """The state of one export. Rows are loaded with one query per part."""

    def __init__(self, session: Session, file_format: Format, root: Any) -> None:
        self.session = session
        self.cache: dict[Reference, Any] = defaultdict(dict)  # cache per reference
        self._format = file_format
        self._root = root
        self._rows: dict[FilePart, dict[Any, list[Any]]] = {file_format.root: {None: [root]}}
        self._by_id: dict[type[Any], dict[int, tuple[FilePart, Any]]] = defaultdict(dict)
        self._sorted: dict[tuple[FilePart, Any], Sequence[Any]] = {}
        self._positions: dict[Any, int] = {}
        self._load(file_format.root.parts, [root])
        self._load(file_format.parts, [root])

    def _load(self, parts: Parts, parents: Iterable[Any]) -> None:
        """Load and index the parents' rows of each part, and recursively their children."""
        for part in formats.flatten_parts(parts):
            column = getattr(part.model, part.parent)
            parent_keys = {getattr(row, part.through) for row in parents}
            primary_key = part.model.__mapper__.primary_key
            rows = self.session.scalars(select(part.model).where(column.in_(parent_keys)).order_by(*primary_key)).all()
            rows_by_parent = self._rows[part] = defaultdict(list)
            for row in rows:
                rows_by_parent[getattr(row, part.parent)].append(row)
                self._by_id[part.model][getattr(row, "id", 0)] = part, row
            self._load(part.parts, rows)

    def run(self) -> bytes:
        document = {
            self._format.key: self.serialize_row(self._format.root, self._root),
            **self._serialize_parts(self._format.parts, self._root),
            "format": self._format.name,
        }
        # The lists come last, because they hold the rows that the parts have referred to.
        lists = {listed.name: listed.serialize_all(self) for listed in self._format.lists}
        return serialize(document | lists | {"version": self._format.version})

    def serialize_row(self, part: FilePart, row: Any) -> Json:
        """Serialize a row with its child parts."""
        row_json = {}
        for field in self._format.fields(part):
            borrowed = part.borrowed.get(field.name)
            value = borrowed.read(self.session, row) if borrowed else getattr(row, field.name)
            if self.include_column(field.column, value):
                value = part.instead.get(value, value) if part.instead else value
                row_json[field.key] = self._convert_value(field, value)
        return row_json | self._serialize_parts(part.parts, row)

    def _convert_value(self, field: Field, value: Any) -> Any:
        if field.link is None or value is None:
            return formats.serialize_value(value)
        return field.link.serialize(self, value)

    def include_column(self, column: Column[Any], value: Any) -> bool:
        """Decide whether to write a column. One added after version 1 is omitted when it has its default value."""
        return self._include(str(column), has_value=formats.serialize_value(value) != formats.json_default(column))

    def _include(self, name: str, *, has_value: bool) -> bool:
        """Decide whether to write a column or part."""
        return has_value or name not in self._format.later

    def _serialize_parts(self, parts: Parts, row: Any) -> Json:
        """Return a row's parts as a nested dict by name, except those ``_include`` rejects."""
        serialized = {
            name: self._serialize_part(part, row) if isinstance(part, FilePart) else self._serialize_parts(part, row)
            for name, part in parts.items()
        }
        return {
            name: part_json for name, part_json in serialized.items() if self._include(name, has_value=bool(part_json))
        }

    def _serialize_part(self, part: FilePart, parent: Any) -> Any:
        rows = self._sorted_rows(part, getattr(parent, part.through))
        if part.only:
            return [getattr(row, part.only) for row in rows]
        serialized = [self.serialize_row(part, row) for row in rows]
        if part.keyed:
            return {row_json.pop(part.keyed): row_json for row_json in serialized}
        return (serialized[0] if serialized else None) if part.single else serialized

    def _sorted_rows(self, part: FilePart, parent_key: Any) -> Sequence[Any]:
        """Return a parent's rows in the order that the file lists them."""
        if (part, parent_key) not in self._sorted:
            names = (part.place, "id") if part.place else part.order
            rows = sorted(
                self._rows[part].get(parent_key, ()),
                key=lambda row: [self._sort_key(part, row, name) for name in names],
            )
            self._sorted[part, parent_key] = rows
            self._positions |= {row: position for position, row in enumerate(rows, 1)}
        return self._sorted[part, parent_key]

    def _sort_key(self, part: FilePart, row: Any, name: str) -> Any:
        value = getattr(row, name)
        links = {field.name: field.link for field in self._format.fields(part)}
        link = links.get(name)
        return link.sort_key(self, value) if link else value

    def get_position(self, model: type[Any], row_id: int) -> int:
        """Return a row's 1-based position in its list."""
        part, row = self._by_id[model][row_id]
        self._sorted_rows(part, getattr(row, part.parent))
        return self._positions[row]

    def serialize_field(self, model: type[Any], row_id: int, key: str) -> Any:
        """Return the JSON value of one of a row's fields."""
        part, row = self._by_id[model][row_id]
        field = next(field for field in self._format.fields(part) if field.key == key)
        return self._convert_value(field, getattr(row, field.name))

    def referenced_ids(self, reference: Reference) -> Iterator[int]:
        """Yield the id of every row that the file refers to through this reference."""
        for part, rows_by_parent in self._rows.items():
            names = [field.name for field in self._format.fields(part) if field.link is reference]
            for row in (row for rows in rows_by_parent.values() for row in rows):
                yield from (row_id for name in names if (row_id := getattr(row, name)) is not None)


Rule = Callable[[Json], Iterator[JsonProblem]]
_WalkedRow = tuple[str, FilePart, Json, Json]

_DUPLICATE_NOUNS = {"person": "personen", "number": "numret", "version": "versionen", "item": "ärendet"}


def parse_file(
    session: Session,
    file_format: Format,
    source: bytes | BinaryIO,
    *,
    rules: Iterable[Rule] = (),
    here: Callable[[Json], Iterator[JsonProblem]] = lambda _: iter(()),
) -> Json:
    """Parse and validate a file, and return its JSON with all omitted defaults filled in.

    ``rules`` check what the format cannot express: that the parts are consistent. ``here`` reports
    conflicts between the file and this association's existing data.

    Raises:
        ImportRefused: with a JSON path and a message for every problem.
    """
    document: Json = read_json(source)
    if isinstance(document, dict):
        _check_format_and_version(
            file_format, document.get("format", file_format.name), document.setdefault("version", 1)
        )
    validate(document, json_schema.build_schema(file_format))
    _fill_defaults(file_format, document)
    raise_if_problems(problem for listed in file_format.lists for problem in listed.validate(document))
    context = ValidationContext(session, document)
    raise_if_problems(_check_references(file_format, document, lambda link, *args: link.check_in_file(context, *args)))
    raise_if_problems([*_find_duplicates(file_format, document), *(p for rule in rules for p in rule(document))])
    missing = _check_references(file_format, document, lambda link, _, value: link.check_in_database(context, value))
    raise_if_problems([*missing, *here(document)])
    return document


def _check_format_and_version(file_format: Format, name: Any, version: Any) -> None:
    """Reject a file of another format or a newer version; other errors would be noise."""
    if name != file_format.name:
        actual = json.dumps(name, ensure_ascii=False)[:80]
        message = f"väntade {json.dumps(file_format.name)}, fann {actual}."
        raise ImportRefused([JsonProblem("$.format", f"{message} Läs in filen med dess eget kommando.")])
    if isinstance(version, int) and version > file_format.version:
        message = f"väntade {file_format.version}, fann {version}. Filen är skriven av en nyare Klubba."
        advice = "Uppgradera den här, och läs in filen igen."
        raise ImportRefused([JsonProblem("$.version", f"{message} {advice}")])


def walk_rows(file_format: Format, document: Json) -> Iterator[_WalkedRow]:
    """Yield (JSON path, part, row, object that holds the row's list) for every row in the file."""
    yield from _walk_row(file_format, f"$.{file_format.key}", file_format.root, document[file_format.key], document)
    yield from _walk_parts(file_format, "$", file_format.parts, document)


def _walk_row(file_format: Format, path: str, part: FilePart, row_json: Json, container: Json) -> Iterator[_WalkedRow]:
    yield path, part, row_json, container
    for field in file_format.fields(part):
        if isinstance(field.link, InlineReference) and row_json[field.key] is not None:
            inline_path = f"{path}.{field.key}"
            yield from _walk_row(file_format, inline_path, field.link.part, row_json[field.key], row_json)
    yield from _walk_parts(file_format, path, part.parts, row_json)


def _walk_parts(file_format: Format, path: str, parts: Parts, container: Json) -> Iterator[_WalkedRow]:
    for name, part in parts.items():
        if not isinstance(part, FilePart):
            yield from _walk_parts(file_format, f"{path}.{name}", part, container[name])
            continue
        for path_suffix, row_json in _iter_entries(part, container[name]):
            yield from _walk_row(file_format, f"{path}.{name}{path_suffix}", part, row_json, container)


def _iter_entries(part: FilePart, part_json: Any) -> Iterator[tuple[str, Json]]:
    if part.only or part_json is None:
        return iter(())
    if part.keyed:
        return ((f".{key}", row_json) for key, row_json in part_json.items())
    return (
        iter([("", part_json)])
        if part.single
        else ((f"[{index}]", row_json) for index, row_json in enumerate(part_json))
    )


def _fill_defaults(file_format: Format, document: Json) -> None:
    """Fill in omitted columns and parts, so that later steps can rely on every key."""
    _fill_missing_parts(file_format.parts, document)
    for _, part, row_json, _ in walk_rows(file_format, document):
        _fill_missing_parts(part.parts, row_json)  # before the walk descends into its children
        for field in file_format.fields(part):
            if field.key not in row_json and field.name != part.keyed:
                row_json[field.key] = formats.json_default(field.column)


def _fill_missing_parts(parts: Parts, container: Json) -> None:
    """Add empty values for parts that are newer than the file."""
    for name, part in parts.items():
        if isinstance(part, FilePart):
            container.setdefault(name, None if part.single else {} if part.keyed else [])
        else:
            _fill_missing_parts(part, container.setdefault(name, {}))


def _check_references(
    file_format: Format, document: Json, check: Callable[[Reference, Json, Any], str | None]
) -> Iterator[JsonProblem]:
    """Run ``check`` on every reference in the file and report its messages."""
    for path, part, row_json, container in walk_rows(file_format, document):
        for field in file_format.fields(part):
            value = row_json[field.key] if field.link else None
            if field.link and value is not None and (message := check(field.link, container, value)):
                yield JsonProblem(f"{path}.{field.key}", message)


def _find_duplicates(file_format: Format, document: Json) -> Iterator[JsonProblem]:
    """Report rows in a list that would violate a unique constraint."""
    seen_identities: set[tuple[Any, ...]] = set()
    for path, part, row_json, container in walk_rows(file_format, document):
        for keys in _unique_keys(file_format, part):
            values = [row_json.get(key) for key in keys]
            if None in values:
                continue
            identity = (id(container), part, keys, json.dumps(values, sort_keys=True))
            if identity in seen_identities:
                noun = _DUPLICATE_NOUNS.get(keys[0], "raden") if len(keys) == 1 else "raden"
                error_path = f"{path}.{keys[0]}" if len(keys) == 1 else path
                yield JsonProblem(error_path, f"{noun} finns redan i listan. Behåll en av dem.")
            seen_identities.add(identity)


@cache
def _unique_keys(file_format: Format, part: FilePart) -> tuple[tuple[str, ...], ...]:
    """Return the sets of JSON keys that the table's constraints make unique within a list."""
    json_keys = {field.name: field.key for field in file_format.fields(part) if field.name != part.keyed}
    constrained = [
        set(constraint.columns.keys()) - {part.parent, *part.omitted}
        for constraint in part.model.__table__.constraints
        if isinstance(constraint, (PrimaryKeyConstraint, UniqueConstraint))
    ]
    key_sets = {tuple(sorted(json_keys[name] for name in names)) for names in constrained if names <= json_keys.keys()}
    return tuple(sorted(key_sets - {()}))


class Importer:
    """The state of one import. Referenced rows are created before the rows that refer to them."""

    def __init__(self, session: Session, actor: Actor | None, file_format: Format, document: Json) -> None:
        self.session = session
        self.actor = actor
        self.document = document
        self.context = ValidationContext(session, document)
        self.cache: dict[Reference, Any] = defaultdict(dict)  # cache per reference
        # Each list's rows, by model and parent id. The parent id is None directly under the root.
        self.created_rows: dict[tuple[type[Any], Any], list[Any]] = {}
        self.root: Any = None
        self._format = file_format
        self._queue: deque[tuple[FilePart, Any, Any]] = deque()
        self._deferred: deque[tuple[FilePart, Any, Any]] = deque()

    def run(self) -> Any:
        """Create every row and return the root row.

        Raises:
            ImportRefused: if a service or the database rejects the file's data.
        """
        try:
            self._run()
        except DomainError as error:
            raise ImportRefused([JsonProblem("$", format_error(error))]) from error
        except DBAPIError as error:
            message = f"databasen tar inte emot {self._format.noun}, eftersom uppgifterna inte går ihop."
            raise ImportRefused([JsonProblem("$", f"{message} ({error.orig})")]) from error
        return self.root

    def _run(self) -> None:
        """Create the listed rows, the ``first`` parts, the root, then the other parts."""
        file_format = self._format
        for listed in file_format.lists:
            listed.import_all(self)
        values = self.column_values(file_format.root, self.document[file_format.key], None)
        self.root = file_format.root.model(**values)
        before = {name: part for name, part in file_format.parts.items() if _is_first(part)}
        self._enqueue(before, self.document, self.root)
        self._drain()
        self.add(self.root)
        self._enqueue(file_format.root.parts, self.document[file_format.key], self.root)
        after = {name: part for name, part in file_format.parts.items() if name not in before}
        self._enqueue(after, self.document, self.root)
        self._drain()
        while self._deferred:
            self._create_rows(*self._deferred.popleft())
            self._drain()

    def add(self, row: Any) -> Any:
        """Add a row and flush, so that it has an id."""
        self.session.add(row)
        self.session.flush()
        return row

    def column_values(self, part: FilePart, row_json: Json, parent: Any) -> dict[str, Any]:
        """Return the constructor arguments for a row, except its ``late`` columns."""
        from_file = {
            field.name: self._convert_value(field, row_json[field.key], parent)
            for field in self._format.fields(part)
            if field.name not in part.late and field.name not in part.borrowed
        }
        computed = {
            name: omitted.compute(self, row_json, parent) for name, omitted in part.omitted.items() if omitted.compute
        }
        return from_file | computed

    def _convert_value(self, field: Field, value: Any, parent: Any) -> Any:
        if field.link is None or value is None:
            return formats.deserialize_value(field.column, value)
        return field.link.resolve(self, value, parent)

    def _enqueue(self, parts: Parts, container: Json, parent: Any) -> None:
        for name, part in parts.items():
            if not isinstance(part, FilePart):
                self._enqueue(part, container[name], parent)
            elif part.whole:
                self._deferred.append((part, container[name], parent))
            else:
                self._queue.append((part, container[name], parent))

    def _drain(self) -> None:
        """Create the rows of every queued part, including those queued meanwhile."""
        while self._queue:
            self._create_rows(*self._queue.popleft())

    def _create_rows(self, part: FilePart, part_json: Any, parent: Any) -> None:
        """Create one part's rows under a parent, and queue or create their children."""
        if part.only:
            part_json = [{part.only: row_json} for row_json in part_json]
        elif part.keyed:
            part_json = [{**row_json, part.keyed: key} for key, row_json in part_json.items()]
        elif part.single:
            part_json = [part_json] if part_json else []
        parent_id = None if parent is self.root else parent.id
        created = self.created_rows[part.model, parent_id] = []
        for position, row_json in enumerate(part_json, 1):
            placement = {part.parent: getattr(parent, part.through)} | ({part.place: position} if part.place else {})
            row = part.model(**self.column_values(part, row_json, parent), **placement)
            self.session.add(row)
            created.append(row)
            if part.whole:
                self._enqueue_children(part, [(row, row_json)])
                self._drain()
                self._set_late_columns(part, [(row, row_json)], parent)
        if not part.whole:
            pairs = list(zip(created, part_json, strict=True))
            self._set_late_columns(part, pairs, parent)
            self._enqueue_children(part, pairs)

    def _enqueue_children(self, part: FilePart, pairs: list[tuple[Any, Json]]) -> None:
        self.session.flush()
        for row, row_json in pairs:
            self._enqueue(part.parts, row_json, row)

    def _set_late_columns(self, part: FilePart, pairs: list[tuple[Any, Json]], parent: Any) -> None:
        """Set the ``late`` and ``borrowed`` values, which could not be set when the rows were created."""
        self.session.flush()
        for field in (field for field in self._format.fields(part) if field.name in part.late):
            for row, row_json in pairs:
                value = self._convert_value(field, row_json[field.key], parent)
                if getattr(row, field.name) != value:
                    setattr(row, field.name, value)
        for name, borrowed in part.borrowed.items():
            for row, row_json in pairs:
                if row_json[name] is not None:
                    borrowed.write(self.session, row, formats.deserialize_value(borrowed.column, row_json[name]))
        self.session.flush()


def _is_first(part: FilePart | Parts) -> bool:
    return isinstance(part, FilePart) and part.first
