"""Keep the criteria that an application was sent under, a call's earlier terms, and whether it is called off.

A sent application gets its criteria from the log of its call's changes. Where the log cannot tell, it gets none.

Revision: 117, after 116
"""

from __future__ import annotations

from datetime import UTC, date, datetime
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

import sqlalchemy as sa
from alembic import op

revision = "117"
down_revision = "116"
branch_labels = None
depends_on = None

_BLOCKS = sa.JSON(none_as_null=True)
_CALL = sa.table(
    "application_call",
    sa.column("id"),
    sa.column("criteria"),
    sa.column("criteria_blocks", _BLOCKS),
    sa.column("criteria_changed_on", sa.Date),
)
_APPLICATION = sa.table(
    "application",
    sa.column("id"),
    sa.column("call_id"),
    sa.column("on_paper", sa.Boolean),
    sa.column("submitted_at", sa.DateTime),
    sa.column("criteria"),
    sa.column("criteria_blocks", _BLOCKS),
)
_ENTRY = sa.table(
    "audit_entry",
    sa.column("id"),
    sa.column("at", sa.DateTime),
    sa.column("action"),
    sa.column("subject_id"),
    sa.column("details", sa.JSON),
)
_TEXT = sa.table("audit_text", sa.column("id"), sa.column("details", sa.JSON))


class _Edit(NamedTuple):
    entry_id: int
    day: date
    criteria_before: str | None  # None when the entry has been erased


def upgrade() -> None:
    op.create_table(
        "earlier_call",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("application_id", sa.Integer(), nullable=False),
        sa.Column("changed_on", sa.Date(), nullable=False),
        sa.Column("purpose", sa.Text(), nullable=False),
        sa.Column("criteria", sa.Text(), nullable=False),
        sa.Column("opens_on", sa.Date(), nullable=False),
        sa.Column("closes_on", sa.Date(), nullable=True),
        sa.Column("is_called_off", sa.Boolean(), nullable=False),
        sa.Column("is_settled", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["application_id"], ["application.id"], name=op.f("fk_earlier_call_application_id_application")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_earlier_call")),
    )
    op.create_index(op.f("ix_earlier_call_application_id"), "earlier_call", ["application_id"])
    op.add_column("application", sa.Column("criteria", sa.Text(), nullable=True))
    op.add_column("application", sa.Column("criteria_blocks", _BLOCKS, nullable=True))
    op.add_column("application_call", sa.Column("is_called_off", sa.Boolean(), nullable=True))
    op.add_column("application_call", sa.Column("criteria_changed_on", sa.Date(), nullable=True))
    op.execute("UPDATE application_call SET is_called_off = false")
    with op.batch_alter_table("application_call") as batch_op:
        batch_op.alter_column("is_called_off", existing_type=sa.Boolean(), nullable=False)
    copy_criteria(op.get_bind())


def copy_criteria(connection: sa.Connection) -> None:
    submitted = sa.select(_ENTRY.c.subject_id, _ENTRY.c.id).where(_ENTRY.c.action == "application.submit")
    entry_ids = {row.subject_id: row.id for row in connection.execute(submitted.order_by(_ENTRY.c.id))}
    for call in connection.execute(sa.select(_CALL)).all():
        edits = _list_edits(connection, call.id)
        if edits:
            connection.execute(_CALL.update().where(_CALL.c.id == call.id).values(criteria_changed_on=edits[-1].day))
        sent = sa.select(_APPLICATION).where(
            _APPLICATION.c.call_id == call.id, _APPLICATION.c.submitted_at.is_not(None)
        )
        for application in connection.execute(sent).all():
            if application.id not in entry_ids:  # it was sent in another installation
                continue
            words = _find_criteria(application, entry_ids[application.id], edits, call.criteria)
            blocks = call.criteria_blocks if words == call.criteria else None
            update = _APPLICATION.update().where(_APPLICATION.c.id == application.id)
            connection.execute(update.values(criteria=words, criteria_blocks=blocks))


def _list_edits(connection: sa.Connection, call_id: int) -> list[_Edit]:
    """List the edits of a call that may have changed its criteria, oldest first."""
    rows = connection.execute(
        sa.select(_ENTRY.c.id, _ENTRY.c.at, _ENTRY.c.details, _TEXT.c.details.label("text_details"))
        .select_from(_ENTRY.outerjoin(_TEXT, _TEXT.c.id == _ENTRY.c.id))
        .where(_ENTRY.c.action == "application.edit_call", _ENTRY.c.subject_id == call_id)
        .order_by(_ENTRY.c.id)
    )
    edits = []
    for row in rows:
        details = row.text_details or row.details
        before = details.get("before") if isinstance(details, dict) else None
        if not isinstance(before, dict):
            edits.append(_Edit(row.id, _to_day(row.at), None))
        elif "criteria" in before:
            edits.append(_Edit(row.id, _to_day(row.at), before["criteria"]))
    return edits


def _find_criteria(application: Any, entry_id: int, edits: list[_Edit], current: str) -> str | None:
    if not application.on_paper:
        return next((edit.criteria_before for edit in edits if edit.entry_id > entry_id), current)
    arrived_on = _to_day(application.submitted_at)
    if any(edit.day == arrived_on for edit in edits):
        return None
    return next((edit.criteria_before for edit in edits if edit.day > arrived_on), current)


def _to_day(moment: datetime) -> date:
    return moment.replace(tzinfo=moment.tzinfo or UTC).astimezone(ZoneInfo("Europe/Stockholm")).date()


def downgrade() -> None:
    with op.batch_alter_table("application_call") as batch_op:
        batch_op.drop_column("criteria_changed_on")
        batch_op.drop_column("is_called_off")
    with op.batch_alter_table("application") as batch_op:
        batch_op.drop_column("criteria_blocks")
        batch_op.drop_column("criteria")
    op.drop_table("earlier_call")
