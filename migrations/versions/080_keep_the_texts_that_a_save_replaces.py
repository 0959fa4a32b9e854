"""keep the texts that a save replaces.

Revision: 080, after 079
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '080'
down_revision = '079'
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('earlier_wording',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('owner_table', sa.Text(), nullable=False),
    sa.Column('owner_id', sa.Integer(), nullable=False),
    sa.Column('part', sa.Text(), nullable=False),
    sa.Column('field', sa.Text(), nullable=False),
    sa.Column('label', sa.Text(), nullable=False),
    sa.Column('words', sa.Text(), nullable=False),
    sa.Column('tree', sa.Text(), nullable=False),
    sa.Column('replaced_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('user_id', sa.Integer(), nullable=True),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_earlier_wording'))
    )
    with op.batch_alter_table('earlier_wording', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_earlier_wording_owner_table_owner_id'), ['owner_table', 'owner_id'], unique=False)



def downgrade() -> None:
    with op.batch_alter_table('earlier_wording', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_earlier_wording_owner_table_owner_id'))

    op.drop_table('earlier_wording')
