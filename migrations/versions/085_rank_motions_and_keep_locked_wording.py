"""rank motions, and keep the wording of locked minutes.

Revision: 085, after 084
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '085'
down_revision = '084'
branch_labels = None
depends_on = None

_COLUMNS = (('motion', 'is_fallback'), ('paragraph', 'names_sides'))


def upgrade() -> None:
    for table, column in _COLUMNS:
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.add_column(sa.Column(column, sa.Boolean(), nullable=True))

        op.execute(sa.table(table, sa.column(column)).update().values({column: sa.false()}))
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.alter_column(column, existing_type=sa.Boolean(), nullable=False)


def downgrade() -> None:
    for table, column in _COLUMNS:
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.drop_column(column)
