"""add ceilings and closing counts to survey links.

Revision: 068, after 067
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "068"
down_revision = "067"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("survey_invitation", schema=None) as batch_op:
        batch_op.add_column(sa.Column("asked_by_office", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("left_out_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("counts_at_closing", sa.JSON(), nullable=True))

    op.execute("UPDATE survey_invitation SET asked_by_office = asked")


def downgrade() -> None:
    with op.batch_alter_table("survey_invitation", schema=None) as batch_op:
        batch_op.drop_column("counts_at_closing")
        batch_op.drop_column("left_out_on")
        batch_op.drop_column("asked_by_office")
