"""store a group's amounts by year.

Revision: 090, after 089
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '090'
down_revision = '089'
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('position_year',
    sa.Column('preparation_id', sa.Integer(), nullable=False),
    sa.Column('year', sa.Integer(), nullable=False),
    sa.Column('ore', sa.BigInteger(), nullable=False),
    sa.CheckConstraint('ore >= 0', name=op.f('ck_position_year_amount_not_negative')),
    sa.ForeignKeyConstraint(['preparation_id'], ['preparation.id'], name=op.f('fk_position_year_preparation_id_preparation')),
    sa.PrimaryKeyConstraint('preparation_id', 'year', name=op.f('pk_position_year'))
    )
    op.create_table('group_report_matter',
    sa.Column('group_meeting_id', sa.Integer(), nullable=False),
    sa.Column('waiting_matter_id', sa.Integer(), nullable=False),
    sa.ForeignKeyConstraint(['group_meeting_id'], ['group_meeting.id'], name=op.f('fk_group_report_matter_group_meeting_id_group_meeting')),
    sa.ForeignKeyConstraint(['waiting_matter_id'], ['waiting_matter.id'], name=op.f('fk_group_report_matter_waiting_matter_id_waiting_matter'), ondelete='CASCADE'),
    sa.PrimaryKeyConstraint('group_meeting_id', name=op.f('pk_group_report_matter')),
    sa.UniqueConstraint('waiting_matter_id', name=op.f('uq_group_report_matter_waiting_matter_id'))
    )
    with op.batch_alter_table('preparation', schema=None) as batch_op:
        batch_op.add_column(sa.Column('chosen_stance', sa.String(length=40), nullable=True))
        batch_op.create_check_constraint(batch_op.f('ck_preparation_chosen_stance_known'), "chosen_stance IN ('grant', 'grant_in_part', 'reject', 'refer_back')")



def downgrade() -> None:
    with op.batch_alter_table('preparation', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_preparation_chosen_stance_known'), type_='check')
        batch_op.drop_column('chosen_stance')

    op.drop_table('group_report_matter')
    op.drop_table('position_year')
