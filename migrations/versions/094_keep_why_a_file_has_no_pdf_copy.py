"""keep why a file has no pdf copy.

Revision: 094, after 093
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '094'
down_revision = '093'
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table('pdf_copy', schema=None) as batch_op:
        batch_op.add_column(sa.Column('failure', sa.Text(), nullable=True))
        batch_op.alter_column('pdf_sha256', existing_type=sa.Text(), nullable=True)
        batch_op.create_check_constraint(batch_op.f('ck_pdf_copy_made_or_failed'), '(pdf_sha256 IS NULL) <> (failure IS NULL)')


def downgrade() -> None:
    op.execute('DELETE FROM pdf_copy WHERE pdf_sha256 IS NULL')
    with op.batch_alter_table('pdf_copy', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_pdf_copy_made_or_failed'), type_='check')
        batch_op.alter_column('pdf_sha256', existing_type=sa.Text(), nullable=False)
        batch_op.drop_column('failure')
