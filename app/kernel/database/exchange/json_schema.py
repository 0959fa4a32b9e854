"""Build the published JSON Schema of a format from its models' columns."""

import annotationlib
import re
from collections.abc import Iterable
from datetime import date, datetime, time
from enum import Enum
from functools import cache
from inspect import getdoc
from typing import Any

from sqlalchemy import BigInteger, CheckConstraint, Column, UniqueConstraint

from app.kernel.database.exchange import formats
from app.kernel.database.exchange.formats import Field, FilePart, Format, InlineReference, Json, Parts

_DEFINITION_NAMES = {datetime: "moment", date: "date", time: "clock"}
_JSON_TYPES = {str: "string", bool: "boolean", object: "object"}  # JSON
_ONE_BASED_COLUMNS = {"number", "version"}
# The CHECK constraints that can be expressed in the schema, and so validated before import.
_SIMPLE_CHECK = re.compile(r"(?:COALESCE\()?(\w+)(?:, 0\))? (<> ''|>=? 0)")


def column_schema(column: Column[Any], excluded: Any = ()) -> Json:
    """Return the JSON Schema of a column's values, without the ``excluded`` enum members."""
    value_type = formats.python_type(column)
    if issubclass(value_type, Enum):
        return _or_null(column, {"enum": [str(member.value) for member in value_type if member not in excluded]})
    if value_type in _DEFINITION_NAMES:
        return _or_null(column, {"$ref": f"#/$defs/{_DEFINITION_NAMES[value_type]}"})
    if column.name == "sha256":
        return {"type": "string", "pattern": "^[0-9a-f]{64}$"}
    check = _find_simple_check(column)
    if value_type is int:
        limit = 2 ** (63 if isinstance(column.type, BigInteger) else 31)
        minimum = 1 if column.name in _ONE_BASED_COLUMNS else {"> 0": 1, ">= 0": 0}.get(check, -limit)
        return _or_null(column, {"type": "integer", "minimum": minimum, "maximum": limit - 1})
    # A unique text column is a name, and names must not be blank.
    if check == "<> ''" or _is_unique_text(column):
        return _or_null(column, {"$ref": "#/$defs/words"})
    return {"type": [_JSON_TYPES[value_type], "null"] if column.nullable else _JSON_TYPES[value_type]}


def _or_null(column: Column[Any], value_schema: Json) -> Json:
    return {"anyOf": [value_schema, {"type": "null"}]} if column.nullable else value_schema


def _find_simple_check(column: Column[Any]) -> str:
    """Return the comparison, such as "> 0", that a CHECK applies to this column alone, or ""."""
    for constraint in column.table.constraints:
        if isinstance(constraint, CheckConstraint):
            for clause in str(constraint.sqltext).split(" AND "):
                match = _SIMPLE_CHECK.fullmatch(clause.strip())
                if match and match[1] == column.name:
                    return match[2]
    return ""


def _is_unique_text(column: Column[Any]) -> bool:
    unique_keys = [
        constraint.columns.keys() for constraint in column.table.constraints if isinstance(constraint, UniqueConstraint)
    ]
    unique_keys += [index.columns.keys() for index in column.table.indexes if index.unique]
    return formats.python_type(column) is str and (bool(column.unique) or [column.name] in unique_keys)


_TIME_PATTERN = "([01][0-9]|2[0-3]):[0-5][0-9]"
_DATE_PATTERN = "[0-9]{4}-[0-9]{2}-[0-9]{2}"
DEFINITIONS: Json = {
    "clock": {"type": "string", "pattern": rf"^{_TIME_PATTERN}(:[0-5][0-9](\.[0-9]{{6}})?)?$"},
    "date": {"type": "string", "format": "date", "pattern": f"^{_DATE_PATTERN}$"},
    "moment": {
        "type": "string",
        "format": "date-time",
        "pattern": rf"^{_DATE_PATTERN}T{_TIME_PATTERN}:[0-5][0-9](\.[0-9]{{6}})?Z$",
    },
    "place": {"description": "A place in a list, from 1.", "type": "integer", "minimum": 1, "maximum": 2**31 - 1},
    "words": {"description": "Text that is not blank.", "type": "string", "pattern": r"\S"},
}


@cache
def build_schema(file_format: Format) -> Json:
    """Return the format's JSON Schema. ``make docs`` writes it to ``docs``."""
    lists = {listed.name: _array_schema(listed.item_schema(), listed.least) for listed in file_format.lists}
    fields = {
        "format": {"const": file_format.name},
        "version": {"enum": list(range(1, file_format.version + 1))},
        file_format.key: _schema_ref(file_format.root),
        **{name: _part_schema(file_format, part) for name, part in file_format.parts.items()},
        **lists,
    }
    inline = [link.part for link in file_format.links.values() if isinstance(link, InlineReference)]
    parts = {part.model.__table__.name: _row_schema(file_format, part) for part in [*file_format.iter_parts(), *inline]}
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": file_format.title,
        "description": file_format.about,
        **object_schema(fields, fields.keys() - file_format.later.keys()),
        "$defs": dict(sorted((DEFINITIONS | parts).items())),
    }


def object_schema(properties: Json, required: Iterable[str]) -> Json:
    """Return the JSON Schema of an object with these properties and no others."""
    return {
        "type": "object",
        "additionalProperties": False,
        "required": sorted(required),
        "properties": dict(sorted(properties.items())),
    }


def _schema_ref(part: FilePart) -> Json:
    return {"$ref": f"#/$defs/{part.model.__table__.name}"}


def _array_schema(items: Json, min_items: int) -> Json:
    return {"type": "array", "items": items} | ({"minItems": min_items} if min_items else {})


def _part_schema(file_format: Format, part: FilePart | Parts) -> Json:
    """Return a part's JSON Schema: a list of rows or strings, or an object."""
    if not isinstance(part, FilePart):
        properties = {name: _part_schema(file_format, inner) for name, inner in part.items()}
        return object_schema(properties, properties.keys() - file_format.later.keys())
    if part.shape:
        return part.shape()
    if part.single:
        return {"anyOf": [_schema_ref(part), {"type": "null"}]}
    return _array_schema({"type": "string"} if part.only else _schema_ref(part), part.least)


def _row_schema(file_format: Format, part: FilePart) -> Json:
    fields = {row_field.key: _field_schema(part, row_field) for row_field in file_format.fields(part)}
    required = [row_field.key for row_field in file_format.fields(part) if formats.is_required(row_field.column)]
    description = (getdoc(part.model) or "").partition("\n")[0]
    children = {name: _part_schema(file_format, child) for name, child in part.parts.items()}
    required += children.keys() - file_format.later.keys()
    return {"description": description, **object_schema(fields | children, required)}


def _field_schema(part: FilePart, field: Field) -> Json:
    if field.link is None:
        if "list[" in annotationlib.get_annotations(part.model, format=annotationlib.Format.STRING).get(field.name, ""):
            return _array_schema({"type": "string"}, 0)
        return column_schema(field.column, part.instead)
    return _or_null(field.column, field.link.shape)
