"""send minutes again after a correction.

Revision: 101, after 100
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '101'
down_revision = '100'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER circulation_no_update BEFORE UPDATE OF id, minutes_version_id, audience, member_organisation_id, sent_at, correction_count ON circulation BEGIN SELECT RAISE(ABORT, 'append-only: circulation'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER circulation_no_update BEFORE UPDATE OF id, minutes_version_id, audience, member_organisation_id, sent_at, correction_count ON circulation FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}
_OF_AUDIENCE = {
    "unique": True,
    "sqlite_where": sa.text('member_organisation_id IS NULL'),
    "postgresql_where": sa.text('member_organisation_id IS NULL'),
}


def upgrade() -> None:
    op.drop_index('uq_circulation_audience', table_name='circulation')
    op.add_column('circulation', sa.Column('correction_count', sa.Integer(), nullable=True))
    op.execute("UPDATE circulation SET correction_count = 0")
    with op.batch_alter_table('circulation', schema=None) as batch_op:
        batch_op.alter_column('correction_count', existing_type=sa.Integer(), nullable=False)
        batch_op.drop_constraint(batch_op.f('uq_circulation_minutes_version_id_member_organisation_id'), type_='unique')
        batch_op.create_unique_constraint('uq_circulation_member', ['minutes_version_id', 'member_organisation_id', 'correction_count'])
    op.create_index('uq_circulation_audience', 'circulation', ['minutes_version_id', 'audience', 'correction_count'], **_OF_AUDIENCE)


def downgrade() -> None:
    op.drop_index('uq_circulation_audience', table_name='circulation')
    with op.batch_alter_table('circulation', schema=None) as batch_op:
        batch_op.drop_constraint('uq_circulation_member', type_='unique')
        batch_op.create_unique_constraint(batch_op.f('uq_circulation_minutes_version_id_member_organisation_id'), ['minutes_version_id', 'member_organisation_id'])
        batch_op.drop_column('correction_count')
    op.create_index('uq_circulation_audience', 'circulation', ['minutes_version_id', 'audience'], **_OF_AUDIENCE)
