"""Index what the year's pages look up, so that they do not read every year's rows.

Revision: 109, after 108
"""

from __future__ import annotations

from alembic import op

revision = '109'
down_revision = '108'
branch_labels = None
depends_on = None

_COLUMNS = (('book_placement', 'line'), ('budget_line', 'line'), ('own_forecast', 'line'), ('figure', 'ends_on'))


def upgrade() -> None:
    for table, column in _COLUMNS:
        op.create_index(op.f(f'ix_{table}_{column}'), table, [column])


def downgrade() -> None:
    for table, column in _COLUMNS:
        op.drop_index(op.f(f'ix_{table}_{column}'), table_name=table)
