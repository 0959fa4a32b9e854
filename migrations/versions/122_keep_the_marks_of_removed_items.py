"""Keep the marks of removed items and untold days.

Revision: 122, after 121
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "122"
down_revision = "121"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "left_mark",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("waiting_matter_id", sa.Integer(), nullable=True),
        sa.Column("case_id", sa.Integer(), nullable=True),
        sa.Column("annex_title", sa.Text(), nullable=True),
        sa.Column("document_id", sa.Integer(), nullable=True),
        sa.Column("provision", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["case_id"], ["case_file.id"], name=op.f("fk_left_mark_case_id_case_file"), ondelete="CASCADE"
        ),
        sa.ForeignKeyConstraint(
            ["document_id"], ["document.id"], name=op.f("fk_left_mark_document_id_document"), ondelete="SET NULL"
        ),
        sa.ForeignKeyConstraint(
            ["waiting_matter_id"],
            ["waiting_matter.id"],
            name=op.f("fk_left_mark_waiting_matter_id_waiting_matter"),
            ondelete="CASCADE",
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_left_mark")),
    )
    op.add_column(
        "preparation", sa.Column("is_due_day_untold", sa.Boolean(), nullable=False, server_default=sa.false())
    )


def downgrade() -> None:
    op.drop_column("preparation", "is_due_day_untold")
    op.drop_table("left_mark")
