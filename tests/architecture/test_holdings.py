"""Every column that can hold text declares what it holds, so that typed text can be found and erased."""

import re
from collections import defaultdict

from sqlalchemy import JSON, Column, Enum, Integer, MetaData, Table, Text

from app.kernel.database import holds
from app.kernel.database.append_only import ddl_from_models
from app.kernel.database.db import Base
from app.kernel.database.encryption import EmailBody


def list_undeclared(metadata: MetaData) -> list[str]:
    return [
        str(column)
        for table in metadata.tables.values()
        for column in table.columns
        if holds.can_hold_text(column) and holds.find_holding(column) is None
    ]


def test_every_text_and_json_column_declares_what_it_holds(app):
    assert list_undeclared(Base.metadata) == [], "See 'A text or JSON column' in docs/development/how-to.md."


def test_column_without_a_declaration_is_reported():
    metadata = MetaData()
    Table(
        "note",
        metadata,
        Column("id", Integer),
        Column("state", Enum("open", "closed")),
        Column("heading", Text, info=holds.typed("Rubrik")),
        Column("text", Text),
        Column("answers", JSON),
        Column("body", EmailBody),
    )

    assert list_undeclared(metadata) == ["note.text", "note.answers", "note.body"]


def test_declarations_refer_to_columns_that_exist(app):
    nullable = {str(column) for table in Base.metadata.tables.values() for column in table.columns if column.nullable}
    for column, holding in holds.list_holdings(Base.metadata):
        if holding.blocks_of:
            words = holds.find_holding(column.table.c[column.name.removesuffix("_blocks")])
            assert words.is_typed, f"declare the text beside {column} with holds.typed"
        if holding.once not in {"", holds.LOCKED_MINUTES}:
            assert holding.once in nullable, f'give {column} a nullable "table.column" as `once`'


def test_no_trigger_stops_an_erasure_of_text_that_is_declared_erasable(app):
    guards = defaultdict(list)
    for ddl in ddl_from_models(Base.metadata, "sqlite").values():
        if (update := re.search(r"UPDATE OF (.+?) ON (\w+)", ddl)) and "erased_row" not in ddl:
            for name in update[1].split(", "):
                guards[f"{update[2]}.{name}"].append(ddl)
    blanked = {
        str(column)
        for column, holding in holds.list_holdings(Base.metadata)
        if holding.erased is holds.Erased.BLANKED and not holding.once
    }

    assert "audit_entry.action" in guards
    assert blanked & guards.keys() == set(), (
        "name these columns as `erasable` where the trigger is declared, or declare them with holds.kept"
    )
