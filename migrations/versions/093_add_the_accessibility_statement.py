"""add the accessibility statement.

Revision: 093, after 092
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "093"
down_revision = "092"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "accessibility_statement",
        sa.Column("id", sa.Integer(), autoincrement=False, nullable=False),
        sa.Column("conformance", sa.String(length=40), nullable=False),
        sa.Column("faults", sa.Text(), nullable=False),
        sa.Column("burdens", sa.Text(), nullable=False),
        sa.Column("exemptions", sa.Text(), nullable=False),
        sa.Column("method", sa.String(length=40), nullable=False),
        sa.Column("method_note", sa.Text(), nullable=False),
        sa.Column("assessed_on", sa.Date(), nullable=False),
        sa.Column("updated_on", sa.Date(), nullable=False),
        sa.Column("version_id", sa.Integer(), nullable=False),
        sa.CheckConstraint(
            "conformance IN ('full', 'partial', 'none')", name=op.f("ck_accessibility_statement_conformance_known")
        ),
        sa.CheckConstraint(
            "method IN ('self_assessed', 'independent', 'estimated')",
            name=op.f("ck_accessibility_statement_method_known"),
        ),
        sa.CheckConstraint("id = 1", name=op.f("ck_accessibility_statement_only_one")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_accessibility_statement")),
    )


def downgrade() -> None:
    op.drop_table("accessibility_statement")
