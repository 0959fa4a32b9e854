"""tell reports from before the upgrade.

Revision: 024, after 023
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import sqlalchemy as sa
from alembic import op

revision = '024'
down_revision = '023'
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table('progress_report', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_progress_report_state_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_progress_report_state_known'), "state IN ('draft', 'sent', 'returned', 'accepted', 'correcting', 'waived', 'before')")

    _settle_passed_days()


def _settle_passed_days() -> None:
    """Nobody is late with what could not be sent: one row stands for all days that have passed."""
    days = sa.text(
        "SELECT i.id, i.starts_on, i.ends_on, MAX(r.due_on) AS last_on, "
        "MAX(CASE WHEN r.due_on < :today THEN r.due_on END) AS due_on "
        "FROM initiative AS i LEFT JOIN initiative_extension AS e ON e.initiative_id = i.id "
        "JOIN agreement_report AS r ON r.agreement_id IN (i.agreement_id, e.agreement_id) "
        "WHERE i.state <> 'cancelled' AND i.id NOT IN (SELECT initiative_id FROM progress_report) "
        "GROUP BY i.id, i.starts_on, i.ends_on ORDER BY i.id"
    ).bindparams(today=datetime.now(UTC).date())
    insert = sa.text(
        "INSERT INTO progress_report (initiative_id, number, starts_on, ends_on, due_on, final, "
        "state, answers, remark, version_id) "
        "VALUES (:id, 1, :starts_on, :ends_on, :due_on, :final, 'before', '{}', '', 1)"
    )
    typed = days.columns(starts_on=sa.Date, ends_on=sa.Date, last_on=sa.Date, due_on=sa.Date)
    for row in op.get_bind().execute(typed).all():
        if row.due_on is None:
            continue
        month = (row.due_on + timedelta(days=1)).replace(day=1)
        turn = month.replace(month={2: 1, 3: 1, 8: 7}.get(month.month, month.month))
        final = row.due_on == row.last_on
        ends_on = row.ends_on if final else min(turn - timedelta(days=1), row.ends_on)
        op.execute(
            insert.bindparams(
                id=row.id,
                starts_on=row.starts_on,
                ends_on=max(ends_on, row.starts_on),
                due_on=row.due_on,
                final=final,
            )
        )


def downgrade() -> None:
    op.execute("UPDATE progress_report SET state = 'waived' WHERE state = 'before'")
    with op.batch_alter_table('progress_report', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_progress_report_state_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_progress_report_state_known'), "state IN ('draft', 'sent', 'returned', 'accepted', 'correcting', 'waived')")

