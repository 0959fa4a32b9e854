"""Note which passages of a file were recognised in a scan.

Revision: 134, after 133
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "134"
down_revision = "133"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("search_passage", sa.Column("is_scanned", sa.Boolean(), nullable=True))


def downgrade() -> None:
    op.drop_column("search_passage", "is_scanned")
