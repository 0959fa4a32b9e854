"""The parts of a format, the references between its rows, and the JSON form of each value."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, time
from enum import Enum
from functools import cache
from typing import TYPE_CHECKING, Any, NamedTuple, cast

from sqlalchemy import Column, Table, inspect, select

from app.kernel.database.db import UTCDateTime
from app.kernel.text.json_files import JsonProblem
from app.kernel.text.json_notation import format_iso_datetime, format_iso_time

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from app.kernel.database.exchange.transfer import Exporter, Importer


Json = dict[str, Any]
Parts = Mapping[str, "FilePart | Parts"]  # by JSON key; a nested mapping is a JSON object

_IDENTITY_COLUMNS = {"id", "version_id"}  # meaningless in another database


class Omitted(NamedTuple):
    """Why a column is omitted from the file, and how to compute it on import.

    ``compute`` is called with the importer, the row's JSON, and the parent row.
    """

    reason: str
    compute: Callable[[Importer, Json, Any], Any] | None = None


class Borrowed(NamedTuple):
    """A value that the file has in a row, and the database in another table.

    ``column`` only gives its name and type. ``write`` is called once the row exists, unless the value is null.
    """

    column: Column[Any]
    read: Callable[[Session, Any], Any]
    write: Callable[[Session, Any, Any], None]


class Field(NamedTuple):
    """A column, its JSON key and, for a foreign key, how the file refers to the target row."""

    name: str
    key: str
    column: Column[Any]
    link: Reference | None


@dataclass(frozen=True, eq=False, kw_only=True)
class FilePart:
    """How one model's rows appear in the file. ``parent`` is the column that links them upward."""

    model: type[Any]
    parent: str = ""
    through: str = "id"  # the attribute of the parent row that the ``parent`` column holds
    place: str = ""  # the column that holds the 1-based position in the list
    order: tuple[str, ...] = ("id",)
    omitted: Mapping[str, Omitted] = field(default_factory=dict)
    borrowed: Mapping[str, Borrowed] = field(default_factory=dict)
    instead: Mapping[Any, Any] = field(default_factory=dict)  # values replaced on export
    parts: Parts = field(default_factory=dict)
    least: int = 0
    # Instead of a list of objects, the file has a list of this column's values,
    only: str = ""
    # an object keyed by this column,
    keyed: str = ""
    # or one object or null.
    single: bool = False
    # Columns that are set only once the sibling rows, or the child rows, exist.
    late: tuple[str, ...] = ()
    whole: bool = False  # imported last, each row with its children before the next row
    first: bool = False  # imported before the root row, which refers to them
    shape: Callable[[], Json] | None = None  # overrides the schema derived from the model

    def columns(self) -> Iterator[tuple[str, Column[Any]]]:
        """Yield the attribute name and column of everything that is exported."""
        for name, column in inspect(self.model).columns.items():
            if name not in {*_IDENTITY_COLUMNS, self.parent, self.place, *self.omitted}:
                yield name, column
        for name, borrowed in self.borrowed.items():
            yield name, borrowed.column


@dataclass(frozen=True, eq=False, kw_only=True)
class Format:
    """One kind of file: a root row, the other parts in import order, and the references.

    ``later`` maps each column ("table.column") or part added after version 1, at any depth, to the
    version that added it. A file has these only where they differ from the default.
    """

    name: str
    noun: str  # in Swedish, with its article: "sammanträdet"
    title: str
    # The description in the JSON Schema.
    about: str
    key: str
    root: FilePart
    parts: dict[str, FilePart | Parts]
    links: Mapping[type[Any], Reference]
    lists: tuple[ListedRows, ...]
    # JSON keys that differ from the column name, by column name.
    names: Mapping[str, str] = field(default_factory=dict)
    later: dict[str, int] = field(default_factory=dict)

    @property
    def version(self) -> int:
        """The newest version of the format."""
        return max([1, *self.later.values()])

    def get_reference(self, column: Column[Any]) -> Reference | None:
        """Return how the file refers to a foreign key's target, or None for other columns.

        Raises:
            LookupError: if the format has no reference for the target table.
        """
        table = referenced_table(column)
        if table is None:
            return None
        for model, link in self.links.items():
            if inspect(model).local_table is table:
                return link
        raise LookupError(f"{column} points at {table}, which {self.name} cannot name")

    @cache  # noqa: B019 -- formats live as long as the program
    def fields(self, part: FilePart) -> tuple[Field, ...]:
        return tuple(
            Field(name, self._json_key(part, column, link), column, link)
            for name, column in part.columns()
            for link in [self.get_reference(column)]
        )

    def _json_key(self, part: FilePart, column: Column[Any], link: Reference | None) -> str:
        """Return a column's key: its entry in ``names``, or its name less a link's ``_id``."""
        if column.name in self.names or link is None:
            return self.names.get(column.name, column.name)
        stem = column.name.removesuffix("_id")
        return f"{stem}_{referenced_table(column)}" if stem in inspect(part.model).columns else stem

    def add_part(self, name: str, part: FilePart, *, since: int) -> None:
        """Let a higher-level package add its own rows to the file, from version ``since``."""
        self.parts[name] = part
        self.later[name] = since

    def iter_parts(self) -> Iterator[FilePart]:
        """Yield every part at any depth, the root first."""
        yield self.root
        yield from flatten_parts(self.root.parts, deep=True)
        yield from flatten_parts(self.parts, deep=True)


def flatten_parts(parts: Parts, *, deep: bool = False) -> Iterator[FilePart]:
    """Yield the parts, including those in nested objects. ``deep`` adds their child parts."""
    for part in parts.values():
        if isinstance(part, FilePart):
            yield part
            if deep:
                yield from flatten_parts(part.parts, deep=True)
        else:
            yield from flatten_parts(part, deep=deep)


def referenced_table(column: Column[Any]) -> Table | None:
    """Return the table whose id a column holds, following chains of foreign keys."""
    for key in column.foreign_keys:
        table = referenced_table(key.column)
        if table is not None or key.column.name == "id":
            return table if table is not None else key.column.table
    return None


_SERIALIZERS: dict[type[Any], Callable[[Any], str]] = {
    datetime: format_iso_datetime,
    date: date.isoformat,
    time: format_iso_time,
}


def python_type(column: Column[Any]) -> type[Any]:
    enum = getattr(column.type, "enum_class", None)
    if enum is not None:
        return cast("type[Any]", enum)
    return datetime if isinstance(column.type, UTCDateTime) else column.type.python_type


def serialize_value(value: Any) -> Any:
    """Convert a column value to its JSON form."""
    if isinstance(value, Enum):
        return str(value.value)
    serialize = _SERIALIZERS.get(type(value))
    return serialize(value) if serialize else value


def deserialize_value(column: Column[Any], value: Any) -> Any:
    """Convert a JSON value to the column's Python type."""
    value_type = python_type(column)
    if value is None or value_type in _SERIALIZERS:
        return value and value_type.fromisoformat(value)
    return value_type(value) if issubclass(value_type, Enum) else value


def json_default(column: Column[Any]) -> Any:
    """Return the JSON value to assume when a file omits the column."""
    if column.default is None:
        return None
    default: Any = cast("Any", column.default).arg
    return serialize_value(default(None) if callable(default) else default)


def is_required(column: Column[Any]) -> bool:
    """Check whether a file must include the column: it is not nullable and has no default."""
    return not column.nullable and column.default is None


POSITION_SCHEMA: Json = {"$ref": "#/$defs/place"}


class ValidationContext:
    """A file under validation, with a cache for lookups."""

    def __init__(self, session: Session, document: Json) -> None:
        self.session = session
        self.document = document
        self._cache: dict[Any, Any] = {}

    def memoize[T](self, key: Any, load: Callable[[], T]) -> T:
        """Call ``load`` once per key and cache its result."""
        if key not in self._cache:
            self._cache[key] = load()
        return cast("T", self._cache[key])

    def positions_by_key(self, name: str, key: str) -> dict[Any, int]:
        """Map each value of ``key`` in the top-level list ``name`` to its 1-based position."""
        rows = self.document[name]
        return self.memoize((name, key), lambda: {row[key]: position for position, row in enumerate(rows, 1)})


class Reference:
    """How a file refers to one kind of row. Stateless: one instance serves every file."""

    shape: Json = POSITION_SCHEMA

    def serialize(self, exporter: Exporter, row_id: Any) -> Any:
        """Return the JSON that refers to the row."""
        raise NotImplementedError

    def sort_key(self, exporter: Exporter, row_id: Any) -> Any:
        """Return the key for sorting a list by this reference."""
        return self.serialize(exporter, row_id)

    def check_in_file(self, context: ValidationContext, container: Json, value: Any) -> str | None:  # noqa: ARG002
        """Return an error message if the reference does not fit the rest of the file.

        ``container`` is the JSON object that holds the referring row's list.
        """
        return None

    def check_in_database(self, context: ValidationContext, value: Any) -> str | None:  # noqa: ARG002
        """Return an error message if the reference needs a row that this database lacks."""
        return None

    def resolve(self, importer: Importer, value: Any, parent: Any) -> int:
        """Return the id of the referenced row, which may be created for the purpose."""
        raise NotImplementedError


class ListedRows(Reference):
    """A reference to rows that the file keeps in their own top-level list, beside its parts."""

    name: str
    least: int = 0

    def item_schema(self) -> Json:
        """Return the JSON Schema of one list entry."""
        raise NotImplementedError

    def serialize_all(self, exporter: Exporter) -> list[Json]:
        """Return the list of the rows that the export has referred to."""
        raise NotImplementedError

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Report errors in the list itself."""
        raise NotImplementedError

    def import_all(self, importer: Importer) -> None:
        """Find or create every row in the list."""
        raise NotImplementedError


class RowReference(Reference):
    """Refers to a row in one of the file's lists, by 1-based position or by the key ``by``.

    The list is at the top level or, with ``near``, a sibling of the referring row's list.
    """

    def __init__(self, model: type[Any], name: str, *, by: str = "", near: bool = False) -> None:
        self._model, self._name, self._by, self._near = model, name, by, near
        self.shape = {"$ref": "#/$defs/words"} if by else POSITION_SCHEMA

    def serialize(self, exporter: Exporter, row_id: Any) -> Any:
        return exporter.serialize_field(self._model, row_id, self._by) if self._by else self.sort_key(exporter, row_id)

    def sort_key(self, exporter: Exporter, row_id: Any) -> int:
        return exporter.get_position(self._model, row_id)

    def check_in_file(self, context: ValidationContext, container: Json, value: Any) -> str | None:
        """Return an error message if the referenced list has no such key or position."""
        if self._by:
            is_known = value in context.positions_by_key(self._name, self._by)
            return None if is_known else f"väntade någon som står i $.{self._name}."
        rows = (container if self._near else context.document)[self._name]
        return None if value <= len(rows) else f"väntade högst {len(rows)}, fann {value}."

    def resolve(self, importer: Importer, value: Any, parent: Any) -> int:
        rows = importer.created_rows[self._model, parent.id if self._near else None]
        if self._by:
            value = importer.context.positions_by_key(self._name, self._by)[value]
        return int(rows[value - 1].id)


class InlineReference(Reference):
    """Embeds the referenced row. On import it is matched on the ``same`` columns."""

    def __init__(self, part: FilePart, same: tuple[str, ...]) -> None:
        self.part, self._same = part, same
        self.shape = {"$ref": f"#/$defs/{part.model.__table__.name}"}

    def serialize(self, exporter: Exporter, row_id: Any) -> Json:
        return exporter.serialize_row(self.part, exporter.session.get_one(self.part.model, row_id))

    def resolve(self, importer: Importer, value: Any, parent: Any) -> int:
        """Return the id of the matching row, creating it if there is none."""
        model, values = self.part.model, importer.column_values(self.part, value, parent)
        conditions = (getattr(model, name) == values[name] for name in self._same)
        row_id = importer.session.scalar(select(model.id).where(*conditions).order_by(model.id).limit(1))
        return int(row_id if row_id is not None else importer.add(model(**values)).id)
