"""Classify each foreign key to a person by what must happen to its rows when that person leaves the association.

A model declares the class as ``mapped_column(ForeignKey(…), info=points.HISTORY)``. Tests require every such column to
have one, and the handover page (*Någon slutar*) to list the rows of the ``OFFICE`` and ``AWAITED`` columns.
"""

from collections.abc import Iterator
from enum import Enum, auto
from typing import Any

from sqlalchemy import Column, MetaData

from app.kernel.database.holds import Info

_KEY = "points"
_PERSON_TABLES = frozenset({"person", "user_account"})


class Pointing(Enum):
    OFFICE = auto()
    AWAITED = auto()
    HISTORY = auto()
    OWN = auto()


OFFICE: Info = {_KEY: Pointing.OFFICE}
"""The row belongs to a position rather than to the person, so it passes to a successor if the work is still open."""

AWAITED: Info = {_KEY: Pointing.AWAITED}
"""The row is history, but may await an act that no successor can perform, such as a signature."""

HISTORY: Info = {_KEY: Pointing.HISTORY}
"""The row records who did or received something, and never changes."""

OWN: Info = {_KEY: Pointing.OWN}
"""The row is personal, such as a credential, a link or a note, and is not handed over."""


def find_pointing(column: Column[Any]) -> Pointing | None:
    pointing: Pointing | None = column.info.get(_KEY)
    return pointing


def list_person_columns(metadata: MetaData) -> Iterator[Column[Any]]:
    """Yield every column with a foreign key to a person or an account."""
    for _, table in sorted(metadata.tables.items()):
        for column in table.columns:
            if any(key.column.table.name in _PERSON_TABLES for key in column.foreign_keys):
                yield column
