"""list the terms of the search, and have the worker build the index again.

Revision: 097, after 096
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '097'
down_revision = '096'
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('search_term',
    sa.Column('word', sa.String().with_variant(sa.String(collation='C'), 'postgresql'), nullable=False),
    sa.PrimaryKeyConstraint('word', name=op.f('pk_search_term')),
    sqlite_with_rowid=False
    )
    # The worker writes only the words that differ, so those that stay must be listed here.
    op.execute("INSERT INTO search_term SELECT DISTINCT word FROM search_word WHERE word >= 'a' AND substr(word, 1, 1) <> '§'")
    _index_again()


def downgrade() -> None:
    op.drop_table('search_term')
    _index_again()


def _index_again() -> None:
    """The old words are found until the worker has replaced them."""
    op.execute("DELETE FROM search_filling")
    op.execute("UPDATE search_file SET state = 'waiting', attempts = 0, scans_left = '[]', problem = ''")
