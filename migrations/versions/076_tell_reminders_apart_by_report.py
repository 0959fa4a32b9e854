"""tell reminders apart by report.

Revision: 076, after 075
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "076"
down_revision = "075"
branch_labels = None
depends_on = None

# Per table: the unique columns after the subject, and the constraint's name without and with part.
UNIQUE = {
    'reminder': (['sent_on'], 'uq_reminder_subject_type_subject_id_sent_on', 'uq_reminder_subject_type_subject_id_part_sent_on'),
    'stopped_reminder': ([], 'uq_stopped_reminder_subject_type_subject_id', 'uq_stopped_reminder_subject_type_subject_id_part'),
}
# The rows do not say which report they were about. They go on counting for the one that is owed now.
OWED_REPORT = """
    SELECT COALESCE(MIN(CASE WHEN state IN ('draft', 'returned') THEN number END), MAX(number) + 1, 1)
    FROM progress_report WHERE initiative_id = subject_id
"""


def upgrade() -> None:
    for table, (others, old_name, new_name) in UNIQUE.items():
        op.add_column(table, sa.Column('part', sa.Integer(), nullable=True))
        op.execute(f"UPDATE {table} SET part = CASE WHEN subject_type = 'initiative' THEN ({OWED_REPORT}) ELSE 0 END")
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.alter_column('part', existing_type=sa.Integer(), nullable=False)
            batch_op.drop_constraint(op.f(old_name), type_='unique')
            batch_op.create_unique_constraint(op.f(new_name), ['subject_type', 'subject_id', 'part', *others])


def downgrade() -> None:
    for table, (others, old_name, new_name) in UNIQUE.items():
        columns = ['subject_type', 'subject_id', *others]
        op.execute(f"DELETE FROM {table} WHERE id NOT IN (SELECT MAX(id) FROM {table} GROUP BY {', '.join(columns)})")
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.drop_constraint(op.f(new_name), type_='unique')
            batch_op.drop_column('part')
            batch_op.create_unique_constraint(op.f(old_name), columns)
