"""Store elections and released recusals.

Revision: 121, after 120
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "121"
down_revision = "120"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "recusal_release",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("case_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("recorded_through", sa.Date(), nullable=False),
        sa.Column("ceased_on", sa.Date(), nullable=True),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("noted_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("noted_by", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["case_id"], ["case_file.id"], name=op.f("fk_recusal_release_case_id_case_file"), ondelete="CASCADE"
        ),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_recusal_release_person_id_person")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_recusal_release")),
    )
    with op.batch_alter_table("recusal_release", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_recusal_release_case_id"), ["case_id"], unique=False)

    op.create_table(
        "election_answer",
        sa.Column("paragraph_id", sa.Integer(), nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("is_entered", sa.Boolean(), nullable=False),
        sa.Column("answered_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["paragraph_id"],
            ["paragraph.id"],
            name=op.f("fk_election_answer_paragraph_id_paragraph"),
            ondelete="CASCADE",
        ),
        sa.PrimaryKeyConstraint("paragraph_id", "key", name=op.f("pk_election_answer")),
    )
    op.create_table(
        "office_election",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("paragraph_id", sa.Integer(), nullable=False),
        sa.Column("attendance_id", sa.Integer(), nullable=False),
        sa.Column("office", sa.String(length=40), nullable=False),
        sa.Column("first_day", sa.Date(), nullable=True),
        sa.Column("last_day", sa.Date(), nullable=True),
        sa.Column("has_worded_term", sa.Boolean(), nullable=False),
        sa.Column("clause_digest", sa.Text(), nullable=False),
        sa.CheckConstraint("office IN ('chair', 'vice_chair')", name=op.f("ck_office_election_office_known")),
        sa.ForeignKeyConstraint(
            ["attendance_id"],
            ["attendance.id"],
            name=op.f("fk_office_election_attendance_id_attendance"),
            ondelete="CASCADE",
        ),
        sa.ForeignKeyConstraint(
            ["paragraph_id"],
            ["paragraph.id"],
            name=op.f("fk_office_election_paragraph_id_paragraph"),
            ondelete="CASCADE",
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_office_election")),
        sa.UniqueConstraint(
            "paragraph_id", "clause_digest", name=op.f("uq_office_election_paragraph_id_clause_digest")
        ),
    )


def downgrade() -> None:
    op.drop_table("office_election")
    op.drop_table("election_answer")
    with op.batch_alter_table("recusal_release", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_recusal_release_case_id"))

    op.drop_table("recusal_release")
