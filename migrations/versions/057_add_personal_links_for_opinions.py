"""Add personal links for opinions.

Revision: 057, after 056
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "057"
down_revision = "056"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "opinion_link",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("preparation_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("email", sa.Text(), nullable=False),
        sa.Column("token_hash", sa.Text(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["person_id"], ["person.id"], name=op.f("fk_opinion_link_person_id_person")
        ),
        sa.ForeignKeyConstraint(
            ["preparation_id"],
            ["preparation.id"],
            name=op.f("fk_opinion_link_preparation_id_preparation"),
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_opinion_link")),
        sa.UniqueConstraint("token_hash", name=op.f("uq_opinion_link_token_hash")),
    )
    with op.batch_alter_table("opinion_link", schema=None) as batch_op:
        batch_op.create_index(
            batch_op.f("ix_opinion_link_preparation_id"), ["preparation_id"], unique=False
        )


def downgrade() -> None:
    with op.batch_alter_table("opinion_link", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_opinion_link_preparation_id"))

    op.drop_table("opinion_link")
