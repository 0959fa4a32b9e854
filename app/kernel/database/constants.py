"""Writes the fixed lists and states of a reusable statement into its SQL.

SQLAlchemy otherwise rewrites the SQL for each ``IN`` list, and converts each value, every time that it runs.
"""

import re
from enum import StrEnum
from typing import Any, TypeVar, cast

from sqlalchemy import BinaryExpression, BindParameter, ClauseElement, ColumnClause, String, literal_column
from sqlalchemy.sql import visitors

S = TypeVar("S", bound=ClauseElement)
_NAME = re.compile(r"[a-z_.]+")  # nothing that SQL or a driver would need escaped


def inline_constants(statement: S) -> S:
    """Return a copy with the names that columns are compared with written out, if it has a list of them."""
    operands = (part.right for part in visitors.iterate(statement) if isinstance(part, BinaryExpression))
    constants = {each.key: each for each in operands if isinstance(each, BindParameter) and _is_constant(each)}
    if not any(constant.expanding for constant in constants.values()):
        return statement

    def write_out(element: Any, **_: Any) -> ColumnClause[Any] | None:
        if not (isinstance(element, BindParameter) and element.key in constants):
            return None
        names = ", ".join(f"'{name}'" for name in _list_values(element))
        return literal_column(f"({names})" if element.expanding else names, element.type)

    return cast("S", visitors.replacement_traverse(cast("Any", statement), {}, write_out))


def _is_constant(parameter: BindParameter[Any]) -> bool:
    if not (parameter.unique and parameter.value and isinstance(parameter.type, String)):
        return False
    kind = str if parameter.expanding else StrEnum
    return all(isinstance(value, kind) and _NAME.fullmatch(str(value)) for value in _list_values(parameter))


def _list_values(parameter: BindParameter[Any]) -> list[Any]:
    return list(parameter.value or ()) if parameter.expanding else [parameter.value]
