"""What a column that points at a person means when she leaves: ``mapped_column(ForeignKey(…), info=points.HISTORY)``.

*Någon slutar* must list the rows of every column that is declared ``OFFICE`` or ``AWAITED``.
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
"""It follows the office: what is still open goes to a successor."""

AWAITED: Info = {_KEY: Pointing.AWAITED}
"""It keeps history, but may wait for something that nobody can inherit, such as a signature."""

HISTORY: Info = {_KEY: Pointing.HISTORY}
"""It says who did or got something, and never changes."""

OWN: Info = {_KEY: Pointing.OWN}
"""It is the person's own: a credential, a link, a note. Nobody takes it over."""


def find_pointing(column: Column[Any]) -> Pointing | None:
    pointing: Pointing | None = column.info.get(_KEY)
    return pointing


def list_person_columns(metadata: MetaData) -> Iterator[Column[Any]]:
    """Yield every column with a foreign key to a person or an account."""
    for _, table in sorted(metadata.tables.items()):
        for column in table.columns:
            if any(key.column.table.name in _PERSON_TABLES for key in column.foreign_keys):
                yield column
