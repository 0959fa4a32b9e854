"""keep private notes on paragraphs that have no agenda item.

Revision: 144, after 143
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "144"
down_revision = "143"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("private_note", schema=None) as batch_op:
        batch_op.add_column(sa.Column("paragraph_id", sa.Integer(), nullable=True))
        batch_op.create_index(batch_op.f("ix_private_note_paragraph_id"), ["paragraph_id"], unique=False)
        batch_op.create_foreign_key(
            batch_op.f("fk_private_note_paragraph_id_paragraph"),
            "paragraph",
            ["paragraph_id"],
            ["id"],
            ondelete="SET NULL",
        )


def downgrade() -> None:
    with op.batch_alter_table("private_note", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_private_note_paragraph_id_paragraph"), type_="foreignkey")
        batch_op.drop_index(batch_op.f("ix_private_note_paragraph_id"))
        batch_op.drop_column("paragraph_id")
