"""store which annex a text refers to.

Revision: 078, after 077
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '078'
down_revision = '077'
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table('agenda_item', schema=None) as batch_op:
        batch_op.add_column(sa.Column('annex_references', sa.JSON(none_as_null=True), nullable=True))


def downgrade() -> None:
    with op.batch_alter_table('agenda_item', schema=None) as batch_op:
        batch_op.drop_column('annex_references')
