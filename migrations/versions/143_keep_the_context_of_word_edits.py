"""keep the context of Word edits.

Revision: 143, after 142
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "143"
down_revision = "142"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("review_word_edit") as batch_op:
        batch_op.add_column(sa.Column("field_text", sa.Text(), nullable=True))
        batch_op.add_column(sa.Column("replies_to", sa.Text(), nullable=True))
        batch_op.add_column(sa.Column("is_resolved_in_word", sa.Boolean(), server_default=sa.false(), nullable=False))


def downgrade() -> None:
    with op.batch_alter_table("review_word_edit") as batch_op:
        batch_op.drop_column("is_resolved_in_word")
        batch_op.drop_column("replies_to")
        batch_op.drop_column("field_text")
