"""note chosen report dates.

Revision: 146, after 145
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "146"
down_revision = "145"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("agreement", sa.Column("reports_chosen", sa.Boolean(), nullable=True))


def downgrade() -> None:
    op.drop_column("agreement", "reports_chosen")
