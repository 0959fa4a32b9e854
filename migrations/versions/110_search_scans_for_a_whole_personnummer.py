"""Keep a keyed hash of each personnummer that a scan finds, and count the attempts to scan a fetched message.

The worker fills in the hashes of earlier scans.

Revision: 110, after 109
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "110"
down_revision = "109"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("file_look", sa.Column("numbers", sa.JSON(), nullable=True))
    op.add_column("file_look", sa.Column("key_id", sa.Text(), nullable=True))
    op.add_column("inbox_message", sa.Column("scan_attempts", sa.Integer(), nullable=True))
    op.execute("UPDATE inbox_message SET scan_attempts = 0")
    with op.batch_alter_table("inbox_message") as batch_op:
        batch_op.alter_column("scan_attempts", existing_type=sa.Integer(), nullable=False)


def downgrade() -> None:
    op.drop_column("inbox_message", "scan_attempts")
    op.drop_column("file_look", "key_id")
    op.drop_column("file_look", "numbers")
