"""Lets the applications of a test process share compiled templates and SQL.

A new application would otherwise compile everything that it uses, which takes longer than its test. Neither kind of
code holds values, and both are found by their source.
"""

from typing import Any

from flask import Flask
from sqlalchemy import Connection, Engine, event
from sqlalchemy.util import LRUCache

from app.config import ROOT
from app.kernel.http import warm_up
from app.kernel.http.retries import RetryingFlask
from tests.support.undefined import UnprintableUndefined


class _SqliteStatements:
    """SQLAlchemy's key begins with the dialect, of which each engine has its own. All of SQLite's are alike."""

    def __init__(self) -> None:
        self._compiled: LRUCache[Any, Any] = LRUCache(8000)

    def get(self, key: tuple[Any, ...]) -> Any:
        return self._compiled.get(key[1:])

    def __setitem__(self, key: tuple[Any, ...], compiled: Any) -> None:
        self._compiled[key[1:]] = compiled


def share() -> None:
    templates = warm_up.create_template_cache(Flask("app", template_folder=str(ROOT / "templates")))
    RetryingFlask.jinja_options = {
        **RetryingFlask.jinja_options,
        "bytecode_cache": templates,
        "cache_size": -1,
        "undefined": UnprintableUndefined,
    }
    statements = _SqliteStatements()

    @event.listens_for(Engine, "engine_connect")
    def use_shared_statements(connection: Connection) -> None:
        if connection.dialect.name == "sqlite":
            connection.execution_options(compiled_cache=statements)
