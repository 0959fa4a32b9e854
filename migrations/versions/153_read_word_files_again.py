"""Read Word files again.

Revision: 153, after 152
"""

from __future__ import annotations

from alembic import op

revision = "153"
down_revision = "152"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Have the worker screen and index Word files again, since signs were dropped from their text."""
    op.execute(
        "UPDATE file_look SET is_stale = TRUE WHERE sha256 IN "
        "(SELECT sha256 FROM file_version WHERE media_type LIKE '%word%')"
    )
    op.execute(
        "UPDATE search_file SET state = 'waiting', attempts = 0, scans_left = '[]', problem = '' "
        "WHERE id IN (SELECT id FROM file_version WHERE media_type LIKE '%word%')"
    )


def downgrade() -> None:
    """The schema is unchanged."""
