"""What a generated migration needs beyond Alembic's: changed CHECKs, and values for old rows."""

import json
import re
import sqlite3
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from typing import Any, NamedTuple, Self

import sqlalchemy as sa
from alembic.autogenerate import comparators
from alembic.autogenerate.api import AutogenContext
from alembic.operations import ops
from sqlalchemy.dialects import sqlite

from app.kernel.database.append_only import SEALED_TABLES
from app.kernel.database.db import Base, UTCDateTime

_LIST: object = Base.type_annotation_map[list[Any]]
_EMPTY: tuple[tuple[type[sa.types.TypeEngine[Any]], str], ...] = (
    (sa.Boolean, "false"),
    (sa.Integer, "0"),
    (sa.Numeric, "0"),
    (sa.JSON, "'{}'"),
    (UTCDateTime, "CURRENT_TIMESTAMP"),
    (sa.DateTime, "CURRENT_TIMESTAMP"),
    (sa.Date, "CURRENT_DATE"),
    (sa.Time, "'00:00:00'"),
    (sa.String, "''"),
)


class Undecidable(Exception):  # noqa: N818 -- an answer: a sentence for the one who asked
    """No value suits the existing rows; the message says what to do instead."""


@comparators.dispatch_for("table")
def compare_constraints(
    _context: AutogenContext,
    altered: ops.ModifyTableOps,
    _schema: str | None,
    _name: str,
    found: sa.Table | None,
    wanted: sa.Table | None,
) -> None:
    """Add the CHECK and foreign key name changes that Alembic does not detect."""
    if found is not None and wanted is not None:
        altered.ops += [*_changed_checks(found, wanted), *_renamed_keys(found, wanted)]


def _changed_checks(found: sa.Table, wanted: sa.Table) -> Iterator[ops.MigrateOperation]:
    before, after = _checks(found), _checks(wanted)
    for name, check in before.items():
        if name not in after or _words(after[name]) != _words(check):
            yield ops.DropConstraintOp.from_constraint(check)
    for name, check in after.items():
        if name not in before or _words(before[name]) != _words(check):
            yield ops.AddConstraintOp.from_constraint(check)


def _renamed_keys(found: sa.Table, wanted: sa.Table) -> Iterator[ops.MigrateOperation]:
    """Recreate foreign keys whose name alone has changed, as after a column rename."""
    before = {_pointing(key): key for key in found.foreign_key_constraints}
    for key in sorted(wanted.foreign_key_constraints, key=_pointing):
        was = before.get(_pointing(key))
        if was is not None and was.name != key.name:
            yield ops.DropConstraintOp.from_constraint(was)
            yield ops.AddConstraintOp.from_constraint(key)


def _pointing(key: sa.ForeignKeyConstraint) -> tuple[tuple[str, str], ...]:
    return tuple((one.parent.name, one.target_fullname) for one in key.elements)


def _checks(table: sa.Table) -> dict[str, sa.CheckConstraint]:
    found = [c for c in table.constraints if isinstance(c, sa.CheckConstraint)]
    return {str(check.name): check for check in sorted(found, key=lambda c: str(c.name))}


def _words(check: sa.CheckConstraint) -> str:
    return " ".join(str(check.sqltext.compile(dialect=sqlite.dialect())).split())


def give_values(script: ops.MigrationScript, models: sa.MetaData) -> list[str]:
    """Backfill existing rows before a column becomes NOT NULL; return notes on the values.

    Raises:
        Undecidable: when a new column of the models has no value that suits every row.
    """
    said: list[str] = []
    for part in (script.upgrade_ops, script.downgrade_ops):
        if part is None:
            continue
        upwards = part is script.upgrade_ops
        steps: list[ops.MigrateOperation] = []
        for step in part.ops:
            if isinstance(step, ops.ModifyTableOps):
                steps += _in_turn(step, models if upwards else None, said)
            else:
                steps.append(step)
        part.ops = steps
    return said


class Rename(NamedTuple):
    """A renamed column, which the models cannot tell from one dropped and one added."""

    table: str
    old: str
    new: str

    @classmethod
    def read(cls, written: str) -> Self:
        """Parse "table.old:new".

        Raises:
            Undecidable: when it says something else.
        """
        if found := re.fullmatch(r"(\w+)\.(\w+):(\w+)", written):
            return cls(*found.groups())
        raise Undecidable(f'{written} names no column. Write renamed="table.old:new".')

    def statement(self, *, back: bool = False) -> str:
        """Return the rename as SQL for both databases; the column's data is kept."""
        old, new = (self.new, self.old) if back else (self.old, self.new)
        return f"ALTER TABLE {self.table} RENAME COLUMN {old} TO {new}"


def rename(script: ops.MigrationScript, renames: Sequence[Rename]) -> None:
    """Rename columns first in the upgrade, and back again last in the downgrade."""
    if script.upgrade_ops and script.downgrade_ops:
        script.upgrade_ops.ops[:0] = [ops.ExecuteSQLOp(one.statement()) for one in renames]
        script.downgrade_ops.ops += [
            ops.ExecuteSQLOp(one.statement(back=True)) for one in reversed(renames)
        ]


def risks(script: ops.MigrationScript) -> Iterator[str]:
    """Yield warnings on data that the migration drops and rows that could block it."""
    steps = script.upgrade_ops.ops if script.upgrade_ops else []
    made = {step.table_name for step in steps if isinstance(step, ops.CreateTableOp)}
    for step in steps:
        if isinstance(step, ops.DropTableOp):
            yield f"{step.table_name} goes, with its rows."
        if isinstance(step, ops.ModifyTableOps) and step.table_name not in made:
            yield from _risks_of(step)


def _risks_of(altered: ops.ModifyTableOps) -> Iterator[str]:
    table = altered.table_name
    grows = any(isinstance(step, ops.AddColumnOp) for step in altered.ops)
    for step in altered.ops:
        if isinstance(step, ops.DropColumnOp):
            name = f"{table}.{step.column_name}"
            yield f"{name} goes, with what stands in it."
            if grows:
                yield f'  If it only has a new name, begin anew with renamed="{name}:NEW_NAME".'
        alone = isinstance(step, ops.CreateIndexOp) and step.unique
        if isinstance(step, ops.CreateUniqueConstraintOp) or alone:
            columns = ", ".join(map(str, step.columns))  # type: ignore[attr-defined]
            yield f"{table} ({columns}) must differ: rows that are alike stop the upgrade."


def _in_turn(
    altered: ops.ModifyTableOps, models: sa.MetaData | None, said: list[str]
) -> Iterator[ops.MigrateOperation]:
    """Split a table's changes into nullable columns, backfill, and then constraints."""
    table = altered.table_name
    first = [s for s in altered.ops if isinstance(s, ops.AddColumnOp | ops.DropConstraintOp)]
    rest = [step for step in altered.ops if step not in first]
    checks = [s for s in rest if isinstance(s, ops.CreateCheckConstraintOp)]
    values: list[ops.MigrateOperation] = []
    demands: list[ops.MigrateOperation] = []
    for step in altered.ops:
        if isinstance(step, ops.AddColumnOp):
            column = step.column
            if column.nullable or column.server_default is not None:
                continue
            if models is not None:
                _refuse_undecidable(models.tables[table].c[column.name])
            column.nullable = True
            demand = ops.AlterColumnOp(
                table, column.name, existing_type=column.type, modify_nullable=False
            )
            demands.append(demand)
        elif isinstance(step, ops.AlterColumnOp) and step.modify_nullable is False:
            column = (
                models.tables[table].c[step.column_name]
                if models is not None
                else sa.Column(step.column_name, step.existing_type)
            )
            if table in SEALED_TABLES and column.name in SEALED_TABLES[table][1]:
                said.append(
                    f"{table}.{column.name}: nothing, since they are sealed; none may be empty"
                )
                continue
        else:
            continue
        value = _value(column, checks)
        if value is not None:
            name = column.name
            filling = f"UPDATE {table} SET {name} = {value} WHERE {name} IS NULL"  # noqa: S608 -- a migration's text
            values.append(ops.ExecuteSQLOp(filling))
            if models is not None:
                said.append(f"{table}.{column.name}: {value}")
    if not values:
        yield altered
        return
    yield ops.ModifyTableOps(table, first)
    yield from values
    yield ops.ModifyTableOps(table, demands + rest)


def _refuse_undecidable(column: sa.Column[Any]) -> None:
    name = f"{column.table.name}.{column.name}"
    way = (
        "Let it be empty (Mapped[… | None]); fill it and forbid the empty in later migrations "
        "if it must have a value."
    )
    if column.foreign_keys:
        raise Undecidable(f"{name} must point at a row, but at which for old rows? {way}")
    alone = [
        *(c.columns for c in column.table.constraints if isinstance(c, sa.UniqueConstraint)),
        *(index.columns for index in column.table.indexes if index.unique),
    ]
    if any(list(columns) == [column] for columns in alone):
        raise Undecidable(f"{name} must differ between rows, but old rows get one value. {way}")
    value = _value(column, ())
    if value is None:
        raise Undecidable(f"{name} has a type that no value suits. {way}")
    if check := _refusing(column, value):
        raise Undecidable(f"{name} would get {value}, which {check} refuses. Give it a default=….")


def _refusing(column: sa.Column[Any], value: str) -> str | None:
    """Find a CHECK on this column alone that rejects the value."""
    with closing(sqlite3.connect(":memory:")) as database:
        for name, check in _checks(column.table).items():
            asked = f"SELECT {_words(check)} FROM (SELECT {value} AS {column.name})"  # noqa: S608 -- the models' words
            try:
                (held,) = database.execute(asked.replace("\\:", ":")).fetchone()
            except sqlite3.OperationalError:
                continue  # it is about other columns
            if held == 0:
                return name
    return None


def _value(column: sa.Column[Any], checks: Iterable[ops.CreateCheckConstraintOp]) -> str | None:
    """Return the SQL value for existing rows: the default, first allowed, or empty value."""
    default = column.default
    if default is not None and default.is_scalar:
        return _literal(column, default.arg)  # type: ignore[attr-defined]
    if isinstance(column.type, sa.Enum):
        return f"'{column.type.enums[0]}'"
    for check in checks:
        if found := re.match(rf"{column.name} IN \(('[^']*')", str(check.condition)):
            return found[1]
    if column.foreign_keys:
        return None
    if column.type is _LIST:
        return "'[]'"
    return next((empty for kind, empty in _EMPTY if isinstance(column.type, kind)), None)


def _literal(column: sa.Column[Any], value: Any) -> str:
    """Write a value in SQL as both databases take it, in a text where ":name" is a parameter."""
    if isinstance(column.type, sa.Boolean):
        return str(value).lower()
    kind: sa.types.TypeEngine[Any] = column.type
    if isinstance(kind, sa.JSON):
        value, kind = json.dumps(value, ensure_ascii=False), sa.Text()
    written = sa.literal(value, kind).compile(
        dialect=sqlite.dialect(), compile_kwargs={"literal_binds": True}
    )
    return re.sub(r"(?<![\w:]):(?=\w)", r"\:", str(written))
