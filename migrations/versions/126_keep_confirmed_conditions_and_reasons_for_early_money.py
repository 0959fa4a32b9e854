"""Keep confirmed conditions, and the reasons for early money.

Revision: 126, after 125
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "126"
down_revision = "125"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("agreement", sa.Column("early_reason", sa.Text(), nullable=False, server_default=sa.text("('')")))
    op.add_column("agreement", sa.Column("confirmed_amounts", sa.JSON(), nullable=True))
    op.add_column(
        "payment_request", sa.Column("early_reason", sa.Text(), nullable=False, server_default=sa.text("('')"))
    )
    op.add_column("payment_request", sa.Column("checked_conditions", sa.JSON(), nullable=True))
    op.add_column("payment_request", sa.Column("approved_conditions", sa.JSON(), nullable=True))


def downgrade() -> None:
    op.drop_column("payment_request", "approved_conditions")
    op.drop_column("payment_request", "checked_conditions")
    op.drop_column("payment_request", "early_reason")
    op.drop_column("agreement", "confirmed_amounts")
    op.drop_column("agreement", "early_reason")
