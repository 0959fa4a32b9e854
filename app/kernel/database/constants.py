"""Speed up a reusable SQL statement by writing its constant strings into the SQL, in place of bound parameters.

SQLAlchemy otherwise rewrites the SQL for each ``IN`` list, and converts each value, every time that the statement runs.
"""

import re
from enum import StrEnum
from typing import Any, cast

from sqlalchemy import BinaryExpression, BindParameter, ClauseElement, ColumnClause, String, literal_column
from sqlalchemy.sql import visitors

_SAFE_VALUE = re.compile(r"[a-z_.]+")  # nothing that SQL or a driver would need escaped


def inline_constants[S: ClauseElement](statement: S) -> S:
    """Return a copy with constant ``IN`` lists and enum values as literals. One without such a list is unchanged."""
    constants = {}
    for part in visitors.iterate(statement):
        if isinstance(part, BinaryExpression) and isinstance(part.right, BindParameter) and _is_constant(part.right):
            constants[part.right.key] = part.right
    if not any(constant.expanding for constant in constants.values()):  # "expanding" is SQLAlchemy's word for a list
        return statement

    def to_literal(element: Any, **_: Any) -> ColumnClause[Any] | None:
        if not (isinstance(element, BindParameter) and element.key in constants):
            return None
        names = ", ".join(f"'{name}'" for name in _list_values(element))
        return literal_column(f"({names})" if element.expanding else names, element.type)

    return cast("S", visitors.replacement_traverse(cast("Any", statement), {}, to_literal))


def _is_constant(parameter: BindParameter[Any]) -> bool:
    """Return whether this is an anonymous parameter that holds an enum value or a list of strings, safe to inline."""
    is_anonymous = parameter.unique  # a named parameter gets a new value at each run
    if not (is_anonymous and parameter.value and isinstance(parameter.type, String)):
        return False
    kind = str if parameter.expanding else StrEnum
    return all(isinstance(value, kind) and _SAFE_VALUE.fullmatch(str(value)) for value in _list_values(parameter))


def _list_values(parameter: BindParameter[Any]) -> list[Any]:
    return list(parameter.value or ()) if parameter.expanding else [parameter.value]
