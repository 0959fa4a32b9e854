"""Cancel the open requests to signing services, which nothing can finish any more.

Revision: 166, after 165
"""

from __future__ import annotations

from alembic import op

revision = "166"
down_revision = "165"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.execute(
        "UPDATE signing_request SET state = 'cancelled', finished_at = CURRENT_TIMESTAMP, trouble = '' "
        "WHERE state IN ('started', 'waiting')"
    )


def downgrade() -> None:
    """Leave them cancelled, which the earlier schema allows."""
