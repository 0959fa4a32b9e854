"""Store appeals.

Revision: 128, after 127
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "128"
down_revision = "127"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "appeal",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("paragraph_id", sa.Integer(), nullable=True),
        sa.Column("record_id", sa.Integer(), nullable=True),
        sa.Column("case_id", sa.Integer(), nullable=True),
        sa.Column("body_id", sa.Integer(), nullable=False),
        sa.Column("label", sa.Text(), nullable=False),
        sa.Column("decided_on", sa.Date(), nullable=False),
        sa.Column("appealed_on", sa.Date(), nullable=False),
        sa.Column("court_case", sa.Text(), nullable=False),
        sa.Column("stayed_on", sa.Date(), nullable=True),
        sa.Column("stay_lifted_on", sa.Date(), nullable=True),
        sa.Column("outcome", sa.String(length=40), nullable=False),
        sa.Column("final_on", sa.Date(), nullable=True),
        sa.Column("remedied_on", sa.Date(), nullable=True),
        sa.Column("waiting_matter_id", sa.Integer(), nullable=True),
        sa.Column("version_id", sa.Integer(), nullable=False),
        sa.CheckConstraint(
            "outcome IN ('pending', 'rejected', 'withdrawn', 'annulled')", name=op.f("ck_appeal_outcome_known")
        ),
        sa.CheckConstraint("paragraph_id IS NOT NULL OR record_id IS NOT NULL", name=op.f("ck_appeal_of_a_decision")),
        sa.ForeignKeyConstraint(["body_id"], ["body.id"], name=op.f("fk_appeal_body_id_body")),
        sa.ForeignKeyConstraint(["case_id"], ["case_file.id"], name=op.f("fk_appeal_case_id_case_file")),
        sa.ForeignKeyConstraint(["paragraph_id"], ["paragraph.id"], name=op.f("fk_appeal_paragraph_id_paragraph")),
        sa.ForeignKeyConstraint(["record_id"], ["record.id"], name=op.f("fk_appeal_record_id_record")),
        sa.ForeignKeyConstraint(
            ["waiting_matter_id"],
            ["waiting_matter.id"],
            name=op.f("fk_appeal_waiting_matter_id_waiting_matter"),
            ondelete="SET NULL",
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_appeal")),
    )
    with op.batch_alter_table("appeal", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_appeal_case_id"), ["case_id"], unique=False)


def downgrade() -> None:
    with op.batch_alter_table("appeal", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_appeal_case_id"))

    op.drop_table("appeal")
