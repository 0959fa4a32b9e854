"""recognise a message by its id.

Revision: 104, after 103
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "104"
down_revision = "103"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("document", sa.Column("message_id_hash", sa.Text(), nullable=True))
    op.create_index(op.f("ix_document_message_id_hash"), "document", ["message_id_hash"])
    op.add_column("inbox_message", sa.Column("message_id_hash", sa.Text(), nullable=True))


def downgrade() -> None:
    op.drop_column("inbox_message", "message_id_hash")
    op.drop_index(op.f("ix_document_message_id_hash"), "document")
    op.drop_column("document", "message_id_hash")
