"""finish comparisons in the worker.

Revision: 141, after 140
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "141"
down_revision = "140"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "paper_recheck",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("scan_id", sa.Integer(), nullable=False),
        sa.Column("locked_id", sa.Integer(), nullable=False),
        sa.Column("state", sa.String(length=40), nullable=False),
        sa.Column("tries", sa.Integer(), nullable=False),
        sa.Column("claimed_until", sa.DateTime(timezone=True), nullable=False),
        sa.Column("finished_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("failed_because", sa.Text(), nullable=False),
        sa.Column("trouble", sa.Text(), nullable=True),
        sa.Column("outcome", sa.String(length=40), nullable=False),
        sa.Column("paragraphs", sa.JSON(), nullable=False),
        sa.Column("differences", sa.JSON(), nullable=False),
        sa.Column("settled_by", sa.Text(), nullable=False),
        sa.CheckConstraint(
            "state IN ('queued', 'running', 'done', 'failed')", name=op.f("ck_paper_recheck_state_known")
        ),
        sa.CheckConstraint(
            "outcome IN ('same', 'differs', 'partly', 'not_compared')", name=op.f("ck_paper_recheck_outcome_known")
        ),
        sa.ForeignKeyConstraint(["scan_id"], ["file_version.id"], name=op.f("fk_paper_recheck_scan_id_file_version")),
        sa.ForeignKeyConstraint(
            ["locked_id"], ["file_version.id"], name=op.f("fk_paper_recheck_locked_id_file_version")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_paper_recheck")),
        sa.UniqueConstraint("scan_id", name=op.f("uq_paper_recheck_scan_id")),
    )


def downgrade() -> None:
    op.drop_table("paper_recheck")
