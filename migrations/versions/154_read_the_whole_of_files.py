"""Read the whole of files.

Revision: 154, after 153
"""

from __future__ import annotations

from alembic import op

revision = "154"
down_revision = "153"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Have the worker screen and index files again, since both now read more of them, and more exactly."""
    op.execute(
        "UPDATE file_look SET is_stale = TRUE WHERE sha256 NOT IN "
        "(SELECT sha256 FROM file_version WHERE media_type LIKE 'image/%' OR media_type LIKE 'text/%')"
    )
    op.execute(
        "UPDATE search_file SET state = 'waiting', attempts = 0, scans_left = '[]', problem = '' "
        "WHERE id IN (SELECT id FROM file_version WHERE media_type LIKE 'application/%')"
    )


def downgrade() -> None:
    """The schema is unchanged."""
