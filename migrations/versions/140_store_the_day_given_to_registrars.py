"""store the last day that each registrar has been given.

Revision: 140, after 139
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "140"
down_revision = "139"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "notified_day",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("minutes_version_id", sa.Integer(), nullable=False),
        sa.Column("notice_board_id", sa.Integer(), nullable=False),
        sa.Column("last_day", sa.Date(), nullable=True),
        sa.ForeignKeyConstraint(
            ["minutes_version_id"],
            ["minutes_version.id"],
            name=op.f("fk_notified_day_minutes_version_id_minutes_version"),
        ),
        sa.ForeignKeyConstraint(
            ["notice_board_id"], ["notice_board.id"], name=op.f("fk_notified_day_notice_board_id_notice_board")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_notified_day")),
    )


def downgrade() -> None:
    op.drop_table("notified_day")
