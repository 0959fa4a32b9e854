"""Which kind of record each table belongs to, and what its columns declare about people."""

from sqlalchemy import Table

from app.kernel.database import holds
from app.kernel.database.db import Base
from app.records.retention.domain.kinds import KINDS, RecordKind

_KINDS_BY_TABLE = {table: kind for kind in KINDS for table in kind.tables}
# Rows of every kind point at these, so they say nothing about what a row is.
_SHARED = {"person", "user_account", "body", "member_organisation", "case_file", "file_version"}


def find_kind(table: Table) -> RecordKind | None:
    """Return the kind that lists the table, or else that of the first row that each of its rows must have."""
    if table.name in _KINDS_BY_TABLE:
        return _KINDS_BY_TABLE[table.name]
    required = (column for column in table.columns if not column.nullable)
    parents = (key.column.table for column in required for key in sorted(column.foreign_keys, key=str))
    kinds = (find_kind(parent) for parent in parents if parent is not table and parent.name not in _SHARED)
    return next(filter(None, kinds), None)


def list_personal_labels(kind: RecordKind) -> list[str]:
    """List, in Swedish, the kind's typed texts about people whom Klubba knows."""
    holdings = holds.list_holdings(Base.metadata)
    return sorted({h.label for column, h in holdings if h.personal and h.label and find_kind(column.table) is kind})
