"""Let the board change a grant without an application.

Revision: 169, after 168
"""

import sqlalchemy as sa
from alembic import op

revision = '169'
down_revision = '168'
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table('agreement', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_agreement_signed_by_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_agreement_signed_by_known'), "signed_by IN ('on_paper', 'elsewhere', 'letter')")

    with op.batch_alter_table('application', schema=None) as batch_op:
        batch_op.add_column(sa.Column('is_board_initiated', sa.Boolean(), server_default=sa.false(), nullable=False))
        batch_op.add_column(sa.Column('letter_suffices', sa.Boolean(), server_default=sa.false(), nullable=False))

    with op.batch_alter_table('signed_ruling', schema=None) as batch_op:
        batch_op.add_column(sa.Column('clause_positions', sa.JSON(none_as_null=True), nullable=True))
        batch_op.add_column(sa.Column('correction_count', sa.Integer(), nullable=True))
        batch_op.create_index(batch_op.f('ix_signed_ruling_paragraph_id'), ['paragraph_id'], unique=False)



def downgrade() -> None:
    with op.batch_alter_table('signed_ruling', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_signed_ruling_paragraph_id'))
        batch_op.drop_column('correction_count')
        batch_op.drop_column('clause_positions')

    with op.batch_alter_table('application', schema=None) as batch_op:
        batch_op.drop_column('letter_suffices')
        batch_op.drop_column('is_board_initiated')

    with op.batch_alter_table('agreement', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_agreement_signed_by_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_agreement_signed_by_known'), "signed_by IN ('on_paper', 'elsewhere')")

