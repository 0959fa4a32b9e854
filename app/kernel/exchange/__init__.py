"""Rows of the database as a file of JSON, and the file as rows again, both by one table.

A capability describes its file as a ``Format`` of ``FilePart``s, one for each model. Every column
of a model is in the file unless the part says why not, so a new column comes along by itself. By
the same table ``moving`` writes the file, reads it and finds what is wrong; it gives the schema.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, time
from enum import Enum
from functools import cache
from inspect import getdoc
from typing import TYPE_CHECKING, Any, NamedTuple, TypeVar, cast

from sqlalchemy import BigInteger, CheckConstraint, Column, Table, UniqueConstraint, inspect, select

from app.kernel.db import UTCDateTime
from app.kernel.json_files import JsonProblem
from app.kernel.notation import clock_text, moment_text

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from app.kernel.exchange.moving import FileReading, Writing

Json = dict[str, Any]
Parts = Mapping[str, "FilePart | Parts"]  # by the file's names; those within others are objects

_IDENTITIES = {"id", "version_id"}  # of rows and of their locks; they mean nothing elsewhere


class LeftOut(NamedTuple):
    """Why the file leaves a column out, and what it is where the file is read.

    ``made`` is given the reading, the row as the file has it, and the row that it belongs to.
    """

    reason: str
    made: Callable[[FileReading, Json, Any], Any] | None = None


class Field(NamedTuple):
    """A column, what the file calls it, and how it names the row that the column points at."""

    name: str
    key: str
    column: Column[Any]
    link: Reference | None


@dataclass(frozen=True, eq=False, kw_only=True)
class FilePart:
    """The rows of one model. ``parent`` is the column that says where they belong."""

    model: type[Any]
    parent: str = ""
    through: str = "id"  # what of the row above the parent column holds
    place: str = ""  # the column that is the place in the list, from 1
    order: tuple[str, ...] = ("id",)
    left: Mapping[str, LeftOut] = field(default_factory=dict)
    instead: Mapping[Any, Any] = field(default_factory=dict)  # values written as others
    parts: Parts = field(default_factory=dict)
    least: int = 0
    # The file has this column's values instead of a list of objects,
    only: str = ""
    # an object with this column's values as names,
    keyed: str = ""
    # or one object or null.
    one: bool = False
    # Columns that are set once the rows beside them are there, or the rows below them.
    late: tuple[str, ...] = ()
    whole: bool = False  # each row is made with what belongs to it before the next, last of all
    first: bool = False  # made before the file's own row, which points at them
    shape: Callable[[], Json] | None = None  # the schema, where the models do not say it all

    def columns(self) -> Iterator[tuple[str, Column[Any]]]:
        """Yield what the file says of a row: everything that is not left out for a reason."""
        for name, column in inspect(self.model).columns.items():
            if name not in {*_IDENTITIES, self.parent, self.place, *self.left}:
                yield name, column


@dataclass(frozen=True, eq=False, kw_only=True)
class Format:
    """One kind of file: a row, the parts beside it in the order they are made, and the links.

    ``later`` names columns ("table.column") and parts that came after version 1, at any depth, and
    the version that brought them. They are written when they say something, so that whoever knows
    only an earlier version can read every other file.
    """

    name: str
    what: str  # in Swedish, with its article: "sammanträdet"
    title: str
    about: str
    key: str
    root: FilePart
    parts: dict[str, FilePart | Parts]
    links: Mapping[type[Any], Reference]
    lists: tuple[ListedRows, ...]
    names: Mapping[str, str] = field(default_factory=dict)
    later: dict[str, int] = field(default_factory=dict)

    @property
    def version(self) -> int:
        """Return the newest version."""
        return max([1, *self.later.values()])

    def link(self, column: Column[Any]) -> Reference | None:
        """Return how the file names the row that a column points at.

        Raises:
            LookupError: when it has no name for such rows.
        """
        table = pointed_at(column)
        if table is None:
            return None
        for model, link in self.links.items():
            if inspect(model).local_table is table:
                return link
        raise LookupError(f"{column} points at {table}, which {self.name} cannot name")

    @cache  # noqa: B019 -- formats live as long as the program
    def fields(self, part: FilePart) -> tuple[Field, ...]:
        """Return what the file says of each row of a part."""
        return tuple(
            Field(name, self._key(part, column, link), column, link)
            for name, column in part.columns()
            for link in [self.link(column)]
        )

    def _key(self, part: FilePart, column: Column[Any], link: Reference | None) -> str:
        if column.name in self.names or link is None:
            return self.names.get(column.name, column.name)
        stem = column.name.removesuffix("_id")
        return f"{stem}_{pointed_at(column)}" if stem in inspect(part.model).columns else stem

    def join(self, name: str, part: FilePart, *, since: int) -> None:
        """Let a higher capability have rows of its own in the file."""
        self.parts[name] = part
        self.later[name] = since

    def every(self) -> Iterator[FilePart]:
        """Yield each part, the root's first."""
        yield self.root
        yield from flat(self.root.parts, deep=True)
        yield from flat(self.parts, deep=True)


def flat(parts: Parts, *, deep: bool = False) -> Iterator[FilePart]:
    """Yield the parts of a table, with those of objects within it; ``deep`` also what is below."""
    for part in parts.values():
        if isinstance(part, FilePart):
            yield part
            if deep:
                yield from flat(part.parts, deep=True)
        else:
            yield from flat(part, deep=deep)


def pointed_at(column: Column[Any]) -> Table | None:
    """Return the table whose identity a column holds, through the keys of tables between."""
    for key in column.foreign_keys:
        found = pointed_at(key.column)
        if found is not None or key.column.name == "id":
            return found if found is not None else key.column.table
    return None


_WRITERS: dict[type[Any], Callable[[Any], str]] = {
    datetime: moment_text,
    date: date.isoformat,
    time: clock_text,
}
_NAMED = {datetime: "moment", date: "date", time: "clock"}
_TYPES = {str: "string", bool: "boolean", object: "object"}  # JSON
_FROM_ONE = {"number", "version"}
# Checks of the database that the file can be held against before it is asked.
_CHECK = re.compile(r"(?:COALESCE\()?(\w+)(?:, 0\))? (<> ''|>=? 0)")


def python_type(column: Column[Any]) -> type[Any]:
    """Return the Python type of a column's values."""
    enum = getattr(column.type, "enum_class", None)
    if enum is not None:
        return cast("type[Any]", enum)
    return datetime if isinstance(column.type, UTCDateTime) else column.type.python_type


def written_value(value: Any) -> Any:
    """Return a value as JSON has it."""
    if isinstance(value, Enum):
        return str(value.value)
    write = _WRITERS.get(type(value))
    return write(value) if write else value


def read_value(column: Column[Any], value: Any) -> Any:
    """Return what JSON had as the column's own type."""
    kind = python_type(column)
    if value is None or kind in _WRITERS:
        return value and kind.fromisoformat(value)
    return kind(value) if issubclass(kind, Enum) else value


def default_of(column: Column[Any]) -> Any:
    """Return what a file without the column means."""
    if column.default is None:
        return None
    given: Any = cast("Any", column.default).arg
    return written_value(given(None) if callable(given) else given)


def is_needed(column: Column[Any]) -> bool:
    """Say whether a file has to have the column: there is nothing that its absence could mean."""
    return not column.nullable and column.default is None


def described(column: Column[Any], instead: Any = ()) -> Json:
    """Return the schema of a column's values."""
    kind = python_type(column)
    if issubclass(kind, Enum):
        return _or_null(column, {"enum": [str(one.value) for one in kind if one not in instead]})
    if kind in _NAMED:
        return _or_null(column, {"$ref": f"#/$defs/{_NAMED[kind]}"})
    if column.name == "sha256":
        return {"type": "string", "pattern": "^[0-9a-f]{64}$"}
    checks = _checks(column)
    if kind is int:
        most = 2 ** (63 if isinstance(column.type, BigInteger) else 31)
        least = 1 if column.name in _FROM_ONE else {"> 0": 1, ">= 0": 0}.get(checks, -most)
        return _or_null(column, {"type": "integer", "minimum": least, "maximum": most - 1})
    # What has to be unique is a name; names are not blank.
    if checks == "<> ''" or _is_name(column):
        return _or_null(column, {"$ref": "#/$defs/words"})
    return {"type": [_TYPES[kind], "null"] if column.nullable else _TYPES[kind]}


def _or_null(column: Column[Any], found: Json) -> Json:
    return {"anyOf": [found, {"type": "null"}]} if column.nullable else found


def _checks(column: Column[Any]) -> str:
    """Return what the table's own checks ask of a column whatever the others are."""
    for constraint in column.table.constraints:
        if isinstance(constraint, CheckConstraint):
            for part in str(constraint.sqltext).split(" AND "):
                found = _CHECK.fullmatch(part.strip())
                if found and found[1] == column.name:
                    return found[2]
    return ""


def _is_name(column: Column[Any]) -> bool:
    alone = [
        constraint.columns.keys()
        for constraint in column.table.constraints
        if isinstance(constraint, UniqueConstraint)
    ]
    alone += [index.columns.keys() for index in column.table.indexes if index.unique]
    return python_type(column) is str and (bool(column.unique) or [column.name] in alone)


T = TypeVar("T")

PLACE: Json = {"$ref": "#/$defs/place"}


class FileSurvey:
    """A file that is looked through, and what has been found out about it once and for all."""

    def __init__(self, session: Session, document: Json) -> None:
        self.session = session
        self.document = document
        self._known: dict[Any, Any] = {}

    def once(self, key: Any, ask: Callable[[], T]) -> T:
        """Return what ``ask`` answered the first time."""
        if key not in self._known:
            self._known[key] = ask()
        return cast("T", self._known[key])

    def places(self, name: str, key: str) -> dict[Any, int]:
        """Return the places in one of the file's lists by what its rows say under a key."""
        rows = self.document[name]
        return self.once(
            (name, key), lambda: {one[key]: place for place, one in enumerate(rows, 1)}
        )


class Reference:
    """The way one kind of row is named; one object serves every file, and keeps nothing."""

    shape: Json = PLACE

    def written(self, file: Writing, own: Any) -> Any:
        """Return the name of the row with an id."""
        raise NotImplementedError

    def rank(self, file: Writing, own: Any) -> Any:
        """Return what a list is sorted by that is sorted by such rows."""
        return self.written(file, own)

    def fault(self, file: FileSurvey, around: Json, given: Any) -> str | None:  # noqa: ARG002
        """Say what is wrong with a name by what else is in the file; ``around`` holds its list."""
        return None

    def missing(self, file: FileSurvey, given: Any) -> str | None:  # noqa: ARG002
        """Say what is missing here that the file names."""
        return None

    def read(self, file: FileReading, given: Any, parent: Any) -> int:
        """Return the id of the row that is named, which may be made."""
        raise NotImplementedError


class ListedRows(Reference):
    """Rows that the file has in a list of their own, beside its parts."""

    name: str
    least: int = 0

    def items(self) -> Json:
        """Return the schema of one in the list."""
        raise NotImplementedError

    def all_written(self, file: Writing) -> list[Json]:
        """Return the list of those that the file has named."""
        raise NotImplementedError

    def problems(self, document: Json) -> Iterator[JsonProblem]:
        """Report what is wrong in the list itself."""
        raise NotImplementedError

    def arrive(self, file: FileReading) -> None:
        """Find or make every row of the list."""
        raise NotImplementedError


class RowLink(Reference):
    """A row of a list in the file, by its place from 1, or by a name that it has there.

    The list is one of the file's own, or with ``near`` one beside that of the row that names it.
    """

    def __init__(self, model: type[Any], name: str, *, by: str = "", near: bool = False) -> None:
        self._model, self._name, self._by, self._near = model, name, by, near
        self.shape = {"$ref": "#/$defs/words"} if by else PLACE

    def written(self, file: Writing, own: Any) -> Any:
        """Return the place, or what the row is called."""
        return file.named(self._model, own, self._by) if self._by else self.rank(file, own)

    def rank(self, file: Writing, own: Any) -> int:
        """Return the place."""
        return file.place(self._model, own)

    def fault(self, file: FileSurvey, around: Json, given: Any) -> str | None:
        """Report a place after the last, or a name that nobody in the list has."""
        if self._by:
            known = given in file.places(self._name, self._by)
            return None if known else f"väntade någon som står i $.{self._name}."
        rows = (around if self._near else file.document)[self._name]
        return None if given <= len(rows) else f"väntade högst {len(rows)}, fann {given}."

    def read(self, file: FileReading, given: Any, parent: Any) -> int:
        """Return the id of the row that was made for it."""
        rows = file.made[self._model, parent.id if self._near else None]
        if self._by:
            given = file.survey.places(self._name, self._by)[given]
        return int(rows[given - 1].id)


class Inline(Reference):
    """A row that is written out where it is named, and found again by what it says."""

    def __init__(self, part: FilePart, same: tuple[str, ...]) -> None:
        self.part, self._same = part, same
        self.shape = {"$ref": f"#/$defs/{part.model.__table__.name}"}

    def written(self, file: Writing, own: Any) -> Json:
        """Return the row."""
        return file.row(self.part, file.session.get_one(self.part.model, own))

    def read(self, file: FileReading, given: Any, parent: Any) -> int:
        """Return the id of the same row here, or of a new one."""
        model, values = self.part.model, file.values(self.part, given, parent)
        same = (getattr(model, name) == values[name] for name in self._same)
        found = file.session.scalar(select(model.id).where(*same).order_by(model.id).limit(1))
        return int(found if found is not None else file.add(model(**values)).id)


_HOUR = "([01][0-9]|2[0-3]):[0-5][0-9]"
_DAY = "[0-9]{4}-[0-9]{2}-[0-9]{2}"
DEFINITIONS: Json = {
    "clock": {"type": "string", "pattern": rf"^{_HOUR}(:[0-5][0-9](\.[0-9]{{6}})?)?$"},
    "date": {"type": "string", "format": "date", "pattern": f"^{_DAY}$"},
    "moment": {
        "type": "string",
        "format": "date-time",
        "pattern": rf"^{_DAY}T{_HOUR}:[0-5][0-9](\.[0-9]{{6}})?Z$",
    },
    "place": {
        "description": "A place in a list, from 1.",
        "type": "integer",
        "minimum": 1,
        "maximum": 2**31 - 1,
    },
    "words": {"description": "Text that is not blank.", "type": "string", "pattern": r"\S"},
}


@cache
def schema(form: Format) -> Json:
    """Return the schema; ``make docs`` writes it to ``docs``."""
    lists = {one.name: _list(one.items(), one.least) for one in form.lists}
    fields = {
        "format": {"const": form.name},
        "version": {"enum": list(range(1, form.version + 1))},
        form.key: _ref(form.root),
        **{name: _part_schema(form, part) for name, part in form.parts.items()},
        **lists,
    }
    inline = [link.part for link in form.links.values() if isinstance(link, Inline)]
    parts = {part.model.__table__.name: _row(form, part) for part in [*form.every(), *inline]}
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": form.title,
        "description": form.about,
        **closed(fields, fields.keys() - form.later.keys()),
        "$defs": dict(sorted((DEFINITIONS | parts).items())),
    }


def closed(fields: Json, needed: Iterable[str]) -> Json:
    """Return the schema of an object that has these fields and no others."""
    return {
        "type": "object",
        "additionalProperties": False,
        "required": sorted(needed),
        "properties": dict(sorted(fields.items())),
    }


def _ref(part: FilePart) -> Json:
    return {"$ref": f"#/$defs/{part.model.__table__.name}"}


def _list(items: Json, least: int) -> Json:
    return {"type": "array", "items": items} | ({"minItems": least} if least else {})


def _part_schema(form: Format, part: FilePart | Parts) -> Json:
    """Describe the list, the object or the texts that a part is in the file."""
    if not isinstance(part, FilePart):
        inside = {name: _part_schema(form, inner) for name, inner in part.items()}
        return closed(inside, inside.keys() - form.later.keys())
    if part.shape:
        return part.shape()
    if part.one:
        return {"anyOf": [_ref(part), {"type": "null"}]}
    return _list({"type": "string"} if part.only else _ref(part), part.least)


def _row(form: Format, part: FilePart) -> Json:
    fields = {one.key: _field(part, one) for one in form.fields(part)}
    needed = [one.key for one in form.fields(part) if is_needed(one.column)]
    about = (getdoc(part.model) or "").partition("\n")[0]
    below = {name: _part_schema(form, inner) for name, inner in part.parts.items()}
    needed += below.keys() - form.later.keys()
    return {"description": about, **closed(fields | below, needed)}


def _field(part: FilePart, field: Field) -> Json:
    if field.link is None:
        if "list[" in str(part.model.__annotations__.get(field.name)):
            return _list({"type": "string"}, 0)
        return described(field.column, part.instead)
    return _or_null(field.column, field.link.shape)
