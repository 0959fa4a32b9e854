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
    """The migration cannot be generated as asked; the message says what to do instead."""


@comparators.dispatch_for("table")
def compare_constraints(
    _context: AutogenContext,
    altered: ops.ModifyTableOps,
    _schema: str | None,
    _name: str,
    db_table: sa.Table | None,
    model_table: sa.Table | None,
) -> None:
    """Add the CHECK and foreign key name changes that Alembic does not detect."""
    if db_table is not None and model_table is not None:
        altered.ops += [*_diff_checks(db_table, model_table), *_diff_renamed_foreign_keys(db_table, model_table)]


def _diff_checks(db_table: sa.Table, model_table: sa.Table) -> Iterator[ops.MigrateOperation]:
    before, after = _map_checks_by_name(db_table), _map_checks_by_name(model_table)
    for name, check in before.items():
        if name not in after or _format_check_sql(after[name]) != _format_check_sql(check):
            yield ops.DropConstraintOp.from_constraint(check)
    for name, check in after.items():
        if name not in before or _format_check_sql(before[name]) != _format_check_sql(check):
            yield ops.AddConstraintOp.from_constraint(check)


def _diff_renamed_foreign_keys(db_table: sa.Table, model_table: sa.Table) -> Iterator[ops.MigrateOperation]:
    """Recreate foreign keys whose name alone has changed, as after a column rename."""
    before = {_get_key_columns(key): key for key in db_table.foreign_key_constraints}
    for key in sorted(model_table.foreign_key_constraints, key=_get_key_columns):
        old_key = before.get(_get_key_columns(key))
        if old_key is not None and old_key.name != key.name:
            yield ops.DropConstraintOp.from_constraint(old_key)
            yield ops.AddConstraintOp.from_constraint(key)


def _get_key_columns(key: sa.ForeignKeyConstraint) -> tuple[tuple[str, str], ...]:
    return tuple((element.parent.name, element.target_fullname) for element in key.elements)


def _map_checks_by_name(table: sa.Table) -> dict[str, sa.CheckConstraint]:
    checks = [constraint for constraint in table.constraints if isinstance(constraint, sa.CheckConstraint)]
    return {str(check.name): check for check in sorted(checks, key=lambda constraint: str(constraint.name))}


def _format_check_sql(check: sa.CheckConstraint) -> str:
    return " ".join(str(check.sqltext.compile(dialect=sqlite.dialect())).split())


def add_backfill_steps(script: ops.MigrationScript, models: sa.MetaData) -> list[str]:
    """Backfill existing rows before a column becomes NOT NULL; return notes on the values.

    Raises:
        Undecidable: when a new column of the models has no value that suits every row.
    """
    notes: list[str] = []
    for part in (script.upgrade_ops, script.downgrade_ops):
        if part is None:
            continue
        upwards = part is script.upgrade_ops
        steps: list[ops.MigrateOperation] = []
        for step in part.ops:
            if isinstance(step, ops.ModifyTableOps):
                steps += _split_table_changes(step, models if upwards else None, notes)
            else:
                steps.append(step)
        part.ops = steps
    return notes


class Rename(NamedTuple):
    """A renamed column, which the models cannot tell from one dropped and one added."""

    table: str
    old: str
    new: str

    @classmethod
    def read(cls, spec: str) -> Self:
        """Parse "table.old:new".

        Raises:
            Undecidable: when it says something else.
        """
        if match := re.fullmatch(r"(\w+)\.(\w+):(\w+)", spec):
            return cls(*match.groups())
        raise Undecidable(f'{spec} names no column. Write renamed="table.old:new".')

    def statement(self, *, reverse: bool = False) -> str:
        """Return the rename as SQL for both databases; the column's data is kept."""
        old, new = (self.new, self.old) if reverse else (self.old, self.new)
        return f"ALTER TABLE {self.table} RENAME COLUMN {old} TO {new}"


def add_rename_steps(script: ops.MigrationScript, renames: Sequence[Rename]) -> None:
    """Rename columns first in the upgrade, and back again last in the downgrade."""
    if script.upgrade_ops and script.downgrade_ops:
        script.upgrade_ops.ops[:0] = [ops.ExecuteSQLOp(column_rename.statement()) for column_rename in renames]
        script.downgrade_ops.ops += [
            ops.ExecuteSQLOp(column_rename.statement(reverse=True)) for column_rename in reversed(renames)
        ]


def list_risks(script: ops.MigrationScript) -> Iterator[str]:
    """Yield warnings on data that the migration drops and rows that could block it."""
    steps = script.upgrade_ops.ops if script.upgrade_ops else []
    new_tables = {step.table_name for step in steps if isinstance(step, ops.CreateTableOp)}
    for step in steps:
        if isinstance(step, ops.DropTableOp):
            yield f"{step.table_name} goes, with its rows."
        if isinstance(step, ops.ModifyTableOps) and step.table_name not in new_tables:
            yield from _list_table_risks(step)


def _list_table_risks(altered: ops.ModifyTableOps) -> Iterator[str]:
    table = altered.table_name
    adds_column = any(isinstance(step, ops.AddColumnOp) for step in altered.ops)
    for step in altered.ops:
        if isinstance(step, ops.DropColumnOp):
            name = f"{table}.{step.column_name}"
            yield f"{name} goes, with what stands in it."
            if adds_column:
                yield f'  If it only has a new name, begin anew with renamed="{name}:NEW_NAME".'
        is_unique_index = isinstance(step, ops.CreateIndexOp) and step.unique
        if isinstance(step, ops.CreateUniqueConstraintOp) or is_unique_index:
            columns = ", ".join(map(str, step.columns))  # type: ignore[attr-defined]
            yield f"{table} ({columns}) must differ: rows that are alike stop the upgrade."


def _split_table_changes(
    altered: ops.ModifyTableOps, models: sa.MetaData | None, notes: list[str]
) -> Iterator[ops.MigrateOperation]:
    """Split a table's changes into nullable columns, backfill and constraints; add notes."""
    table = altered.table_name
    first = [s for s in altered.ops if isinstance(s, ops.AddColumnOp | ops.DropConstraintOp)]
    rest = [step for step in altered.ops if step not in first]
    checks = [s for s in rest if isinstance(s, ops.CreateCheckConstraintOp)]
    backfills: list[ops.MigrateOperation] = []
    not_null_steps: list[ops.MigrateOperation] = []
    for step in altered.ops:
        if isinstance(step, ops.AddColumnOp):
            column = step.column
            if column.nullable or column.server_default is not None:
                continue
            if models is not None:
                _require_backfillable(models.tables[table].c[column.name])
            column.nullable = True
            demand = ops.AlterColumnOp(table, column.name, existing_type=column.type, modify_nullable=False)
            not_null_steps.append(demand)
        elif isinstance(step, ops.AlterColumnOp) and step.modify_nullable is False:
            column = (
                models.tables[table].c[step.column_name]
                if models is not None
                else sa.Column(step.column_name, step.existing_type)
            )
            if table in SEALED_TABLES and column.name in SEALED_TABLES[table][1]:
                notes.append(f"{table}.{column.name}: nothing, since they are sealed; none may be empty")
                continue
        else:
            continue
        value = _choose_backfill_value(column, checks)
        if value is not None:
            name = column.name
            backfill_sql = f"UPDATE {table} SET {name} = {value} WHERE {name} IS NULL"  # noqa: S608 -- a migration's text
            backfills.append(ops.ExecuteSQLOp(backfill_sql))
            if models is not None:
                notes.append(f"{table}.{column.name}: {value}")
    if not backfills:
        yield altered
        return
    yield ops.ModifyTableOps(table, first)
    yield from backfills
    yield ops.ModifyTableOps(table, not_null_steps + rest)


def _require_backfillable(column: sa.Column[Any]) -> None:
    """Raise Undecidable unless one value in the new column suits all existing rows."""
    name = f"{column.table.name}.{column.name}"
    advice = (
        "Let it be empty (Mapped[… | None]); fill it and forbid the empty in later migrations if it must have a value."
    )
    if column.foreign_keys:
        raise Undecidable(f"{name} must point at a row, but at which for old rows? {advice}")
    unique_column_sets = [
        *(c.columns for c in column.table.constraints if isinstance(c, sa.UniqueConstraint)),
        *(index.columns for index in column.table.indexes if index.unique),
    ]
    if any(list(columns) == [column] for columns in unique_column_sets):
        raise Undecidable(f"{name} must differ between rows, but old rows get one value. {advice}")
    value = _choose_backfill_value(column, ())
    if value is None:
        raise Undecidable(f"{name} has a type that no value suits. {advice}")
    if check := _find_rejecting_check(column, value):
        raise Undecidable(f"{name} would get {value}, which {check} refuses. Give it a default=….")


def _find_rejecting_check(column: sa.Column[Any], value: str) -> str | None:
    """Find a CHECK on this column alone that rejects the value."""
    with closing(sqlite3.connect(":memory:")) as database:
        for name, check in _map_checks_by_name(column.table).items():
            query = f"SELECT {_format_check_sql(check)} FROM (SELECT {value} AS {column.name})"  # noqa: S608 -- the models' words
            try:
                (verdict,) = database.execute(query.replace("\\:", ":")).fetchone()
            except sqlite3.OperationalError:
                continue  # it is about other columns
            if verdict == 0:
                return name
    return None


def _choose_backfill_value(column: sa.Column[Any], checks: Iterable[ops.CreateCheckConstraintOp]) -> str | None:
    """Return the SQL value for existing rows: the default, first allowed, or empty value."""
    default = column.default
    if default is not None and default.is_scalar:
        return _format_sql_literal(column, default.arg)  # type: ignore[attr-defined]
    if isinstance(column.type, sa.Enum):
        return f"'{column.type.enums[0]}'"
    for check in checks:
        if match := re.match(rf"{column.name} IN \(('[^']*')", str(check.condition)):
            return match[1]
    if column.foreign_keys:
        return None
    if column.type is _LIST:
        return "'[]'"
    return next((empty for kind, empty in _EMPTY if isinstance(column.type, kind)), None)


def _format_sql_literal(column: sa.Column[Any], value: Any) -> str:
    """Format a value as a SQL literal for both databases, escaping ":name" parameters."""
    if isinstance(column.type, sa.Boolean):
        return str(value).lower()
    kind: sa.types.TypeEngine[Any] = column.type
    if isinstance(kind, sa.JSON):
        value, kind = json.dumps(value, ensure_ascii=False), sa.Text()
    compiled = sa.literal(value, kind).compile(dialect=sqlite.dialect(), compile_kwargs={"literal_binds": True})
    return re.sub(r"(?<![\w:]):(?=\w)", r"\:", str(compiled))
