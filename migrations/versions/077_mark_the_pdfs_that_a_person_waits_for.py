"""mark the PDFs that a person waits for.

Revision: 077, after 076
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '077'
down_revision = '076'
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table('pdf_export', schema=None) as batch_op:
        batch_op.add_column(sa.Column('is_awaited', sa.Boolean(), nullable=True))

    op.execute('UPDATE pdf_export SET is_awaited = false WHERE is_awaited IS NULL')
    with op.batch_alter_table('pdf_export', schema=None) as batch_op:
        batch_op.alter_column('is_awaited',
               existing_type=sa.Boolean(),
               nullable=False)



def downgrade() -> None:
    with op.batch_alter_table('pdf_export', schema=None) as batch_op:
        batch_op.drop_column('is_awaited')
