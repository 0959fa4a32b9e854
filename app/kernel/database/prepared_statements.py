"""Statements that are built once and executed with different values.

Building a statement costs SQLAlchemy more than running it, so a page that reuses its statements is two to three
times as fast.
"""

from collections.abc import Callable
from functools import lru_cache, wraps
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy import ColumnElement, Connection, Result, Select
from sqlalchemy.orm import Session

from app.kernel.database.constants import inline_constants

Statement = Select[*tuple[Any, ...]] | sa.CompoundSelect[*tuple[Any, ...]]


class BoundStatement(NamedTuple):
    """A reusable statement with the bind parameter values for one execution."""

    statement: Statement
    values: dict[str, Any]

    def where(self, *conditions: ColumnElement[bool]) -> BoundStatement:
        """Return a copy with extra conditions, leaving the cached statement unchanged."""
        if not conditions:
            return self
        if not isinstance(self.statement, Select):
            raise TypeError("A UNION cannot take conditions. Put them in its parts.")
        return BoundStatement(self.statement.where(*conditions), self.values)


def prepared[**P](build: Callable[P, Statement]) -> Callable[P, BoundStatement]:
    """Decorate a statement builder so that it builds its statement only once.

    Keyword arguments become bind parameters: the builder can compare them with columns, but cannot
    compute with them or branch on them. Positional arguments determine the statement's shape, and
    one statement is cached for each combination of them.
    """

    @lru_cache(maxsize=128)
    def cached_statement(names: tuple[str, ...], *shape: Any) -> Statement:
        values: dict[str, Any] = {name: sa.bindparam(name) for name in names}
        # Constant IN lists become literals, so that SQLAlchemy need not expand them at each execution.
        return inline_constants(build(*shape, **values))

    @wraps(build)
    def bind(*shape: P.args, **values: P.kwargs) -> BoundStatement:
        return BoundStatement(cached_statement(tuple(values), *shape), values)

    return bind


def execute(executor: Session | Connection, statement: Statement | BoundStatement) -> Result[*tuple[Any, ...]]:
    if isinstance(statement, BoundStatement):
        return executor.execute(statement.statement, statement.values)
    return executor.execute(statement)
