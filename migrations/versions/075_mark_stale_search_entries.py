"""mark stale search entries.

Revision: 075, after 074
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "075"
down_revision = "074"
branch_labels = None
depends_on = None

STALE = sa.text('stale_since IS NOT NULL')


def upgrade() -> None:
    op.add_column('search_entry', sa.Column('stale_since', sa.DateTime(timezone=True), nullable=True))
    op.create_index('ix_search_entry_stale', 'search_entry', ['stale_since'], sqlite_where=STALE, postgresql_where=STALE)


def downgrade() -> None:
    op.drop_index('ix_search_entry_stale', table_name='search_entry')
    op.drop_column('search_entry', 'stale_since')
