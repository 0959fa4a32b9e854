"""let a grant follow the budget.

Revision: 147, after 146
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "147"
down_revision = "146"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("initiative", sa.Column("budgeted_from", sa.Integer(), nullable=True))


def downgrade() -> None:
    op.drop_column("initiative", "budgeted_from")
