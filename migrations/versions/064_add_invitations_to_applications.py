"""add invitations to applications.

Revision: 064, after 063
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "064"
down_revision = "063"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "application_invitation",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("application_id", sa.Integer(), nullable=False),
        sa.Column("given_name", sa.Text(), nullable=False),
        sa.Column("family_name", sa.Text(), nullable=False),
        sa.Column("email", sa.Text(), nullable=False),
        sa.Column("part", sa.String(length=40), nullable=False),
        sa.Column("state", sa.String(length=40), nullable=False),
        sa.Column("token_hash", sa.Text(), nullable=False),
        sa.Column("invited_by_id", sa.Integer(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.CheckConstraint(
            "part IN ('submit', 'write', 'comment', 'former')",
            name=op.f("ck_application_invitation_part_known"),
        ),
        sa.CheckConstraint(
            "state IN ('waiting', 'accepted', 'declined', 'withdrawn')",
            name=op.f("ck_application_invitation_state_known"),
        ),
        sa.ForeignKeyConstraint(
            ["application_id"],
            ["application.id"],
            name=op.f("fk_application_invitation_application_id_application"),
        ),
        sa.ForeignKeyConstraint(
            ["invited_by_id"],
            ["person.id"],
            name=op.f("fk_application_invitation_invited_by_id_person"),
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_application_invitation")),
        sa.UniqueConstraint("token_hash", name=op.f("uq_application_invitation_token_hash")),
    )
    with op.batch_alter_table("application_invitation", schema=None) as batch_op:
        batch_op.create_index(
            batch_op.f("ix_application_invitation_application_id"), ["application_id"], unique=False
        )
        batch_op.create_index(
            batch_op.f("ix_application_invitation_created_at"), ["created_at"], unique=False
        )


def downgrade() -> None:
    with op.batch_alter_table("application_invitation", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_application_invitation_created_at"))
        batch_op.drop_index(batch_op.f("ix_application_invitation_application_id"))

    op.drop_table("application_invitation")
