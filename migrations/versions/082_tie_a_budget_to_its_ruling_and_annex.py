"""tie a budget to its ruling and annex.

Revision: 082, after 081
"""

from __future__ import annotations

import hashlib
import json

import sqlalchemy as sa
from alembic import op

revision = '082'
down_revision = '081'
branch_labels = None
depends_on = None

_BUDGET = sa.table(
    'budget', sa.column('id'), sa.column('comment'), sa.column('reserved', sa.JSON()), sa.column('digest_at_upgrade')
)
_LINES = sa.text('SELECT line, name, ore, next_ore, last_ore FROM budget_line WHERE budget_id = :id')


def upgrade() -> None:
    with op.batch_alter_table('annex', schema=None) as batch_op:
        batch_op.add_column(sa.Column('ruling_digest', sa.Text(), nullable=True))

    with op.batch_alter_table('budget', schema=None) as batch_op:
        batch_op.add_column(sa.Column('digest_at_upgrade', sa.Text(), nullable=True))
        batch_op.add_column(sa.Column('amended_from', sa.JSON(none_as_null=True), nullable=True))

    # Stored rulings name a budget by its sums per line. That name holds until the budget is changed.
    connection = op.get_bind()
    for budget in connection.execute(sa.select(_BUDGET.c.id, _BUDGET.c.comment, _BUDGET.c.reserved)).all():
        rows = sorted(list(row) for row in connection.execute(_LINES, {'id': budget.id}) if any(row[2:]))
        content = json.dumps([rows, budget.comment, sorted(budget.reserved)])
        digest = hashlib.sha256(content.encode()).hexdigest()[:16]
        connection.execute(_BUDGET.update().where(_BUDGET.c.id == budget.id).values(digest_at_upgrade=digest))


def downgrade() -> None:
    # Not in a batch, which would copy the tables on SQLite and lose their triggers.
    op.drop_column('budget', 'amended_from')
    op.drop_column('budget', 'digest_at_upgrade')
    op.drop_column('annex', 'ruling_digest')
