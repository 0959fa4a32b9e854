"""add pledges and contingent liabilities.

Revision: 099, after 098
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "099"
down_revision = "098"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "contingency_record",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("day", sa.Date(), nullable=False),
        sa.Column("pledges", sa.BigInteger(), nullable=False),
        sa.Column("pension_obligations", sa.BigInteger(), nullable=False),
        sa.Column("other_obligations", sa.BigInteger(), nullable=False),
        sa.Column("version_id", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_contingency_record")),
        sa.UniqueConstraint("day", name=op.f("uq_contingency_record_day")),
    )


def downgrade() -> None:
    op.drop_table("contingency_record")
