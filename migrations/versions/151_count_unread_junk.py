"""count unread junk.

Revision: 151, after 150
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "151"
down_revision = "150"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("mailbox_cursor", sa.Column("unread_junk", sa.Integer(), nullable=True))


def downgrade() -> None:
    op.drop_column("mailbox_cursor", "unread_junk")
