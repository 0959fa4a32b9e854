"""Record summonses sent outside Klubba.

Revision: 055, after 054
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "055"
down_revision = "054"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER summons_no_update BEFORE UPDATE OF id, meeting_id, version, kind, sent_at, sent_by, file_version_id, late, outside_on, outside_method ON summons BEGIN SELECT RAISE(ABORT, 'append-only: summons'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER summons_no_update BEFORE UPDATE OF id, meeting_id, version, kind, sent_at, sent_by, file_version_id, late, outside_on, outside_method ON summons FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    with op.batch_alter_table('summons', schema=None) as batch_op:
        batch_op.add_column(sa.Column('outside_on', sa.Date(), nullable=True))
        batch_op.add_column(sa.Column('outside_method', sa.String(length=40), nullable=True))
        batch_op.drop_constraint(batch_op.f('ck_summons_document_unless_cancelled'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_summons_document_unless_cancelled'), "(kind = 'cancellation') = (file_version_id IS NULL) OR outside_on IS NOT NULL")
        batch_op.create_check_constraint(batch_op.f('ck_summons_outside_in_full'), '(outside_on IS NULL) = (outside_method IS NULL)')
        batch_op.create_check_constraint(batch_op.f('ck_summons_outside_method_known'), "outside_method IN ('email', 'post', 'other')")



def downgrade() -> None:
    with op.batch_alter_table('summons', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_summons_outside_method_known'), type_='check')
        batch_op.drop_constraint(batch_op.f('ck_summons_outside_in_full'), type_='check')
        batch_op.drop_constraint(batch_op.f('ck_summons_document_unless_cancelled'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_summons_document_unless_cancelled'), "(kind = 'cancellation') = (file_version_id IS NULL)")
        batch_op.drop_column('outside_method')
        batch_op.drop_column('outside_on')

