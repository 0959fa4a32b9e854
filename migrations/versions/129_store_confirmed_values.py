"""Store confirmed values.

Revision: 129, after 128
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "129"
down_revision = "128"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "note_confirmation",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("subject", sa.Text(), nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("digest", sa.Text(), nullable=False),
        sa.Column("confirmed_by", sa.Text(), nullable=False),
        sa.Column("confirmed_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_note_confirmation")),
        sa.UniqueConstraint("subject", "key", "digest", name=op.f("uq_note_confirmation_subject_key_digest")),
    )


def downgrade() -> None:
    op.drop_table("note_confirmation")
