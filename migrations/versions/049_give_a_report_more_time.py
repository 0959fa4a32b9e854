"""Give a report more time.

Revision: 049, after 048
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "049"
down_revision = "048"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("progress_report", sa.Column("extended_to", sa.Date(), nullable=True))


def downgrade() -> None:
    with op.batch_alter_table("progress_report") as batch_op:
        batch_op.drop_column("extended_to")
