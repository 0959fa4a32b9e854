"""Point budgets and books at activities, and drop the stored totals of initiatives.

Release 2 joined rows by their names whenever it read them. This migration joins them so once.

Revision: 050, after 049
"""

from __future__ import annotations

import json
from collections import defaultdict
from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "050"
down_revision = "049"
branch_labels = None
depends_on = None

FRAME_LINES = ("individual", "structural")
POINTING = ("budget_line", "own_forecast", "book_placement")
COST_LINES = {
    *FRAME_LINES, "staff", "board", "administration", "rent", "audit", "accounting", "education",
    "other_cost",
}  # fmt: skip
NEAR_YEARS = 2  # how far from its grant a row of the same name is taken to be that initiative


def _rows(sql: str, **values: Any) -> list[Any]:
    return list(op.get_bind().execute(sa.text(sql), values))


def _run(sql: str, **values: Any) -> None:
    op.get_bind().execute(sa.text(sql), values)


def _fold(name: str) -> str:
    return " ".join(name.casefold().split())


class Activities:
    """Adds each activity when a row first needs it."""

    def __init__(self) -> None:
        self.ids: dict[int | str, int] = {}
        self.joins: dict[int, dict[int, int | None]] = defaultdict(dict)  # by project, then year
        self.initiatives = {
            row.id: row
            for row in _rows("SELECT id, application_id, name, direction FROM initiative")
        }
        signed = {row.application_id: row for row in self.initiatives.values()}
        for row in _rows("SELECT application_id, initiative_id FROM initiative_extension"):
            signed[row.application_id] = self.initiatives[row.initiative_id]
        self.grants: dict[str, list[tuple[int, int, str, str]]] = defaultdict(list)
        for row in _rows(
            "SELECT DISTINCT a.id, a.extends_id, a.name, a.direction, g.year FROM application a "
            "JOIN application_decision d ON d.application_id = a.id "
            "JOIN grant_line g ON g.decision_id = d.id "
            "WHERE (d.record_id IS NOT NULL OR d.moved_in) AND a.declined_on IS NULL "
            "AND d.kind IN ('grant', 'grant_in_part') ORDER BY a.id, g.year"
        ):
            initiative = signed.get(row.id) or signed.get(row.extends_id)
            first_id = initiative.application_id if initiative else row.extends_id or row.id
            named = initiative or row
            self.grants[_fold(named.name)].append((row.year, first_id, named.name, named.direction))

    def _add(self, application_id: int | None, name: str, direction: str | None) -> int:
        key = application_id or _fold(name)
        if key not in self.ids:
            self.ids[key] = _rows(
                "INSERT INTO activity (name, direction, application_id) "
                "VALUES (:name, :direction, :application_id) RETURNING id",
                name=name,
                direction=direction if direction in FRAME_LINES else FRAME_LINES[0],
                application_id=application_id,
            )[0].id
        return self.ids[key]

    def of_initiative(self, initiative_id: int) -> int:
        row = self.initiatives[initiative_id]
        return self._add(row.application_id, row.name, row.direction)

    def find_grant(self, name: str, year: int) -> int | None:
        near = [grant for grant in self.grants[_fold(name)] if abs(grant[0] - year) <= NEAR_YEARS]
        return self._add(*min(near, key=lambda grant: abs(grant[0] - year))[1:]) if near else None

    def of_name(self, name: str, year: int, line: str | None) -> int:
        return self.find_grant(name, year) or self._add(None, name, line)

    def join(self, row: Any) -> None:
        """Keep what the office had said that a planned row is the same as, or that it is not."""
        if self.find_grant(row.name, row.year):
            return
        project_id = self._add(None, row.name, row.line)
        if not row.same_as:
            if self.joins[project_id]:
                self.joins[project_id].setdefault(row.year, None)
        elif grant_id := self.find_grant(row.same_as, row.year):
            self.joins[project_id][row.year] = grant_id
        elif (other_id := self._add(None, row.same_as, row.line)) != project_id:
            self.joins[other_id][row.year] = project_id


def _point(table: str, row_id: int, activity_id: int | None) -> None:
    _run(
        f"UPDATE {table} SET activity_id = :activity WHERE id = :id",
        activity=activity_id,
        id=row_id,
    )  # noqa: S608


def _point_budgets(activities: Activities) -> None:
    for table, sql in (
        (
            "budget_line",
            "SELECT l.id, l.line, l.name, l.initiative_id, l.same_as, b.year FROM budget_line l "
            "JOIN budget b ON b.id = l.budget_id ORDER BY b.year, l.id",
        ),
        (
            "own_forecast",
            "SELECT id, line, name, initiative_id, '' AS same_as, year FROM own_forecast",
        ),
    ):
        for row in _rows(sql):
            if row.initiative_id:
                _point(table, row.id, activities.of_initiative(row.initiative_id))
            elif row.name and row.line in FRAME_LINES:
                _point(table, row.id, activities.of_name(row.name, row.year, row.line))
                if table == "budget_line":
                    activities.join(row)
    for project_id, targets in activities.joins.items():
        for year, target_id in targets.items():
            _run(
                "INSERT INTO activity_join (activity_id, year, target_id) VALUES (:id, :year, :target)",
                id=project_id,
                year=year,
                target=target_id,
            )


def _is_project(key: str, own_line: str | None, account_lines: set[str]) -> bool:
    """Say whether an object that nobody has put on an initiative is one.

    A cost centre (dimension 1) must have nothing but money to initiatives. Any other object needs
    some such money, or nothing but costs of no particular kind. The rest stays administration.
    """
    if own_line in COST_LINES or (own_line or "").startswith("own-"):
        return bool(account_lines) and own_line in FRAME_LINES
    on_frame = account_lines & set(FRAME_LINES)
    if key.startswith("1:"):
        return bool(on_frame) and on_frame == account_lines
    return bool(on_frame) or account_lines == {"other_cost"}


def _point_books(activities: Activities) -> None:
    own_lines = {
        f"own-{row.id}": row
        for row in _rows("SELECT id, name FROM book_line WHERE section = 'cost'")
    }
    for book in _rows(
        "SELECT id, content, ends_on FROM book WHERE ends_on IS NOT NULL ORDER BY id"
    ):
        content = json.loads(book.content) if isinstance(book.content, str) else book.content
        year = int(str(book.ends_on)[:4])
        placements = _rows(
            "SELECT * FROM book_placement WHERE book_id = :id ORDER BY id", id=book.id
        )
        by_key = {row.key: row for row in placements}
        for row in placements:
            name = content["names"].get(row.key) or row.key.split(":", 1)[-1]
            accounts = [
                by_key[account]
                for balances in content["years"].values()
                for account in balances["parts"].get(row.key, ())
                if account in by_key
            ]
            # An account that is itself on an initiative keeps its objects.
            free = [
                account for account in accounts if not (account.initiative_id or account.planned)
            ]
            cost_lines = {a.line for a in free if a.line in COST_LINES or a.line in own_lines}
            has_own_line = (
                ":" in row.key and row.line in own_lines and own_lines[row.line].name == name
            )
            direction = (
                row.line
                if row.line in FRAME_LINES
                else min(cost_lines & set(FRAME_LINES), default=None)
            )
            if row.initiative_id:
                activity_id = activities.of_initiative(row.initiative_id)
            elif row.planned:
                activity_id = activities.of_name(row.planned, year, direction)
            elif has_own_line or (":" in row.key and _is_project(row.key, row.line, cost_lines)):
                activity_id = activities.of_name(name, year, direction)
            else:
                continue
            _point("book_placement", row.id, activity_id)
            if has_own_line:
                _point("book_line", own_lines[row.line].id, activity_id)


def _add_pointer(table: str, target: str, *, indexed: bool = True, **options: Any) -> None:
    column = f"{target}_id"
    with op.batch_alter_table(table) as batch_op:
        batch_op.add_column(sa.Column(column, sa.Integer(), nullable=True))
        if indexed:
            batch_op.create_index(batch_op.f(f"ix_{table}_{column}"), [column])
        batch_op.create_foreign_key(
            batch_op.f(f"fk_{table}_{column}_{target}"), target, [column], ["id"], **options
        )


def _drop_pointer(table: str, target: str, *others: str, indexed: bool = True) -> None:
    column = f"{target}_id"
    with op.batch_alter_table(table) as batch_op:
        batch_op.drop_constraint(batch_op.f(f"fk_{table}_{column}_{target}"), type_="foreignkey")
        if indexed:
            batch_op.drop_index(batch_op.f(f"ix_{table}_{column}"))
        for name in (column, *others):
            batch_op.drop_column(name)


_REPLACED = {"budget_line": "same_as", "own_forecast": "name", "book_placement": "planned"}


def upgrade() -> None:
    op.create_table(
        "activity",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("direction", sa.String(length=40), nullable=False),
        sa.Column("application_id", sa.Integer(), nullable=True),
        sa.CheckConstraint(
            "direction IN ('individual', 'structural')", name=op.f("ck_activity_direction_known")
        ),
        sa.ForeignKeyConstraint(
            ["application_id"],
            ["application.id"],
            name=op.f("fk_activity_application_id_application"),
            ondelete="SET NULL",
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_activity")),
        sa.UniqueConstraint("application_id", name=op.f("uq_activity_application_id")),
    )
    op.create_table(
        "activity_join",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("activity_id", sa.Integer(), nullable=False),
        sa.Column("year", sa.Integer(), nullable=False),
        sa.Column("target_id", sa.Integer(), nullable=True),
        *(
            sa.ForeignKeyConstraint(
                [column], ["activity.id"], name=op.f(f"fk_activity_join_{column}_activity")
            )
            for column in ("activity_id", "target_id")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_activity_join")),
        sa.UniqueConstraint("activity_id", "year", name=op.f("uq_activity_join_activity_id_year")),
    )
    for table in POINTING:
        _add_pointer(table, "activity")
    _add_pointer("book_line", "activity", indexed=False)
    activities = Activities()
    _point_budgets(activities)
    _point_books(activities)
    for table, column in _REPLACED.items():
        _drop_pointer(table, "initiative", column)
    with op.batch_alter_table("initiative") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_initiative_granted_not_negative"), type_="check")
        batch_op.drop_column("granted_ore")
        batch_op.drop_column("unused")


def _add_required(table: str, column: str, kind: Any, value: str) -> None:
    op.add_column(table, sa.Column(column, kind, nullable=True))
    op.execute(f"UPDATE {table} SET {column} = {value}")  # noqa: S608
    with op.batch_alter_table(table) as batch_op:
        batch_op.alter_column(column, existing_type=kind, nullable=False)


def downgrade() -> None:
    granted = (
        "(SELECT coalesce(sum(a.granted_ore), 0) FROM application a "
        "WHERE a.id = initiative.application_id OR a.id IN "
        "(SELECT application_id FROM initiative_extension WHERE initiative_id = initiative.id))"
    )
    _add_required("initiative", "granted_ore", sa.BigInteger(), granted)
    _add_required("initiative", "unused", sa.JSON(), "'{}'")
    with op.batch_alter_table("initiative") as batch_op:
        batch_op.create_check_constraint(
            batch_op.f("ck_initiative_granted_not_negative"), "granted_ore >= 0"
        )
    unused: dict[int, dict[str, int]] = defaultdict(dict)
    for row in _rows(
        "SELECT initiative_id, year, sum(ore) AS ore FROM line_change "
        "WHERE target IS NULL AND struck_on IS NULL GROUP BY initiative_id, year"
    ):
        unused[row.initiative_id][str(row.year)] = int(row.ore)
    initiative = sa.table("initiative", sa.column("id"), sa.column("unused", sa.JSON()))
    for initiative_id, years in unused.items():
        op.execute(initiative.update().where(initiative.c.id == initiative_id).values(unused=years))
    for table, column in _REPLACED.items():
        _add_pointer(
            table, "initiative", ondelete=None if table == "book_placement" else "SET NULL"
        )
        op.execute(
            f"UPDATE {table} SET initiative_id = (SELECT i.id FROM initiative i JOIN activity a "  # noqa: S608
            f"ON a.application_id = i.application_id WHERE a.id = {table}.activity_id)"
        )
        name = (
            f"coalesce((SELECT name FROM activity WHERE id = {table}.activity_id "  # noqa: S608
            f"AND {table}.initiative_id IS NULL), '')"
        )
        _add_required(table, column, sa.Text(), name)
        _drop_pointer(table, "activity")
    op.execute("UPDATE budget_line SET same_as = '' WHERE same_as = name")
    _drop_pointer("book_line", "activity", indexed=False)
    op.drop_table("activity_join")
    op.drop_table("activity")
