"""add pictures to the socialt bokslut.

Revision: 102, after 101
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '102'
down_revision = '101'
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('goal_picture',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('year_id', sa.Integer(), nullable=False),
    sa.Column('area_id', sa.Integer(), nullable=True),
    sa.Column('file_id', sa.Integer(), nullable=False),
    sa.Column('width', sa.Integer(), nullable=False),
    sa.Column('height', sa.Integer(), nullable=False),
    sa.Column('alt_text', sa.Text(), nullable=False),
    sa.Column('caption', sa.Text(), nullable=False),
    sa.CheckConstraint("alt_text <> ''", name=op.f('ck_goal_picture_has_alt_text')),
    sa.ForeignKeyConstraint(['area_id'], ['goal_area.id'], name=op.f('fk_goal_picture_area_id_goal_area')),
    sa.ForeignKeyConstraint(['file_id'], ['file_version.id'], name=op.f('fk_goal_picture_file_id_file_version')),
    sa.ForeignKeyConstraint(['year_id'], ['goal_year.id'], name=op.f('fk_goal_picture_year_id_goal_year')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_goal_picture'))
    )
    with op.batch_alter_table('goal_picture', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_goal_picture_year_id'), ['year_id'], unique=False)


def downgrade() -> None:
    with op.batch_alter_table('goal_picture', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_goal_picture_year_id'))

    op.drop_table('goal_picture')
