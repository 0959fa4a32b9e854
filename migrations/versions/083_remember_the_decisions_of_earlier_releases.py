"""remember the decisions of earlier releases.

Revision: 083, after 082
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '083'
down_revision = '082'
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('earlier_decision',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('file_version_id', sa.Integer(), nullable=False),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_earlier_decision')),
    sa.UniqueConstraint('file_version_id', name=op.f('uq_earlier_decision_file_version_id'))
    )
    op.execute(
        'INSERT INTO earlier_decision (file_version_id) '
        'SELECT file_version_id FROM minutes_version '
        'UNION SELECT file_version_id FROM correction '
        'UNION SELECT file_version_id FROM delegated_decision'
    )


def downgrade() -> None:
    op.drop_table('earlier_decision')
