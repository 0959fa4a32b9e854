"""Store organisation numbers of members.

Revision: 159, after 158
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "159"
down_revision = "158"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column(
        "member_organisation",
        sa.Column("organisation_number", sa.Text(), server_default=sa.text("('')"), nullable=False),
    )


def downgrade() -> None:
    op.drop_column("member_organisation", "organisation_number")
