"""Every column that points at a person says what becomes of it when she leaves."""

from sqlalchemy import Column, ForeignKey, Integer, MetaData, Table

from app.kernel.database import points
from app.kernel.database.db import Base


def list_undeclared(metadata: MetaData) -> list[str]:
    return [str(column) for column in points.list_person_columns(metadata) if points.find_pointing(column) is None]


def test_every_column_that_points_at_a_person_is_declared(app):
    undeclared = list_undeclared(Base.metadata)

    assert not undeclared, f"give {undeclared} info=points.OFFICE, AWAITED, HISTORY or OWN (kernel/database/points.py)"


def test_column_without_a_declaration_is_reported():
    metadata = MetaData()
    Table("person", metadata, Column("id", Integer, primary_key=True))
    Table("user_account", metadata, Column("id", Integer, primary_key=True))
    Table(
        "note",
        metadata,
        Column("id", Integer, primary_key=True),
        Column("parent_id", ForeignKey("note.id")),
        Column("written_by_id", ForeignKey("person.id"), info=points.HISTORY),
        Column("owner_id", ForeignKey("person.id")),
        Column("user_id", ForeignKey("user_account.id")),
    )

    assert list_undeclared(metadata) == ["note.owner_id", "note.user_id"]
