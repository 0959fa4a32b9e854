"""add requests for public records.

Revision: 066, after 065
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "066"
down_revision = "065"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('record_request',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('case_id', sa.Integer(), nullable=False),
    sa.Column('record_id', sa.Integer(), nullable=False),
    sa.Column('received_on', sa.Date(), nullable=False),
    sa.Column('subject', sa.Text(), nullable=False),
    sa.Column('email', sa.Text(), nullable=False),
    sa.Column('reply_note', sa.Text(), nullable=False),
    sa.Column('outcome', sa.String(length=40), nullable=True),
    sa.Column('provision', sa.Text(), nullable=False),
    sa.Column('answered_on', sa.Date(), nullable=True),
    sa.Column('decision_asked_on', sa.Date(), nullable=True),
    sa.Column('decided_on', sa.Date(), nullable=True),
    sa.Column('court', sa.Text(), nullable=False),
    sa.Column('appealed_on', sa.Date(), nullable=True),
    sa.CheckConstraint("outcome IN ('given', 'partly_given', 'refused', 'not_held', 'withdrawn')", name=op.f('ck_record_request_outcome_known')),
    sa.ForeignKeyConstraint(['case_id'], ['case_file.id'], name=op.f('fk_record_request_case_id_case_file')),
    sa.ForeignKeyConstraint(['record_id'], ['record.id'], name=op.f('fk_record_request_record_id_record')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_record_request')),
    sa.UniqueConstraint('case_id', name=op.f('uq_record_request_case_id'))
    )
    op.create_table('requested_record',
    sa.Column('request_id', sa.Integer(), nullable=False),
    sa.Column('record_id', sa.Integer(), nullable=False),
    sa.ForeignKeyConstraint(['record_id'], ['record.id'], name=op.f('fk_requested_record_record_id_record')),
    sa.ForeignKeyConstraint(['request_id'], ['record_request.id'], name=op.f('fk_requested_record_request_id_record_request')),
    sa.PrimaryKeyConstraint('request_id', 'record_id', name=op.f('pk_requested_record'))
    )
    with op.batch_alter_table('record', schema=None) as batch_op:
        batch_op.add_column(sa.Column('is_public', sa.Boolean(), nullable=True))

    op.execute('UPDATE record SET is_public = false WHERE is_public IS NULL')
    with op.batch_alter_table('record', schema=None) as batch_op:
        batch_op.alter_column('is_public',
               existing_type=sa.Boolean(),
               nullable=False)



def downgrade() -> None:
    with op.batch_alter_table('record', schema=None) as batch_op:
        batch_op.drop_column('is_public')

    op.drop_table('requested_record')
    op.drop_table('record_request')
