"""Let somebody attest some paragraphs only.

Revision: 167, after 166
"""

from __future__ import annotations

from alembic import op

revision = '167'
down_revision = '166'
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table('attendance_change', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_attendance_change_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_attendance_change_kind_known'), "kind IN ('arrived', 'left', 'present', 'absent', 'serving', 'recused', 'chairing', 'writing', 'attesting', 'aside')")


def downgrade() -> None:
    with op.batch_alter_table('attendance_change', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_attendance_change_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_attendance_change_kind_known'), "kind IN ('arrived', 'left', 'present', 'absent', 'serving', 'recused', 'chairing', 'writing', 'aside')")
