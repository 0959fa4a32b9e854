"""Add the confirmed numbers of the board's seats, and the request to serve in a vacant seat.

Revision: 119, after 118
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "119"
down_revision = "118"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "confirmed_board_size",
        sa.Column("valid_from", sa.Date(), nullable=False),
        sa.Column("seats", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("valid_from", name=op.f("pk_confirmed_board_size")),
    )
    op.add_column("reply", sa.Column("serves_vacancy", sa.Boolean(), nullable=False, server_default=sa.false()))


def downgrade() -> None:
    op.drop_column("reply", "serves_vacancy")
    op.drop_table("confirmed_board_size")
