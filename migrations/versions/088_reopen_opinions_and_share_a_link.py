"""Let one link open many rounds, and reopen opinions.

Revision: 088, after 087
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "088"
down_revision = "087"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("opinion", schema=None) as batch_op:
        batch_op.add_column(sa.Column("replaced_at", sa.DateTime(timezone=True), nullable=True))
        batch_op.add_column(sa.Column("reopened_for", sa.Text(), nullable=True))
        batch_op.drop_constraint(batch_op.f("uq_opinion_preparation_id_member_organisation_id"), type_="unique")

    op.execute("UPDATE opinion SET reopened_for = '' WHERE reopened_for IS NULL")
    with op.batch_alter_table("opinion", schema=None) as batch_op:
        batch_op.alter_column("reopened_for", existing_type=sa.Text(), nullable=False)
        batch_op.create_index(
            "uq_opinion_current",
            ["preparation_id", "member_organisation_id"],
            unique=True,
            sqlite_where=sa.text("replaced_at IS NULL"),
            postgresql_where=sa.text("replaced_at IS NULL"),
        )

    with op.batch_alter_table("opinion_link", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("uq_opinion_link_token_hash"), type_="unique")
        batch_op.create_unique_constraint(
            batch_op.f("uq_opinion_link_token_hash_preparation_id"), ["token_hash", "preparation_id"]
        )


def downgrade() -> None:
    with op.batch_alter_table("opinion_link", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("uq_opinion_link_token_hash_preparation_id"), type_="unique")
        batch_op.create_unique_constraint(batch_op.f("uq_opinion_link_token_hash"), ["token_hash"])

    with op.batch_alter_table("opinion", schema=None) as batch_op:
        batch_op.drop_index(
            "uq_opinion_current",
            sqlite_where=sa.text("replaced_at IS NULL"),
            postgresql_where=sa.text("replaced_at IS NULL"),
        )
        batch_op.create_unique_constraint(
            batch_op.f("uq_opinion_preparation_id_member_organisation_id"), ["preparation_id", "member_organisation_id"]
        )
        batch_op.drop_column("reopened_for")
        batch_op.drop_column("replaced_at")
