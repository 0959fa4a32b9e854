"""look for covered text.

Revision: 150, after 149
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "150"
down_revision = "149"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Have the worker screen and index again every file that can have covered text."""
    op.add_column("file_look", sa.Column("is_stale", sa.Boolean(), nullable=True))
    op.execute(
        "UPDATE file_look SET is_stale = TRUE WHERE sha256 NOT IN "
        "(SELECT sha256 FROM file_version WHERE media_type LIKE 'image/%' OR media_type LIKE 'text/%')"
    )
    op.execute(
        "UPDATE search_file SET state = 'waiting', attempts = 0, scans_left = '[]', problem = '' "
        "WHERE id IN (SELECT id FROM file_version WHERE media_type LIKE 'application/%')"
    )


def downgrade() -> None:
    op.drop_column("file_look", "is_stale")
