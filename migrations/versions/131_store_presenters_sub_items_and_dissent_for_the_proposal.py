"""Store a §'s presenter and whether it is lettered, and a dissent in favour of the proposal.

Revision: 131, after 130
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "131"
down_revision = "130"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("paragraph", sa.Column("presented_by", sa.Text(), server_default=sa.text("('')"), nullable=False))
    op.add_column("paragraph", sa.Column("is_lettered", sa.Boolean(), server_default=sa.false(), nullable=False))
    op.add_column("dissent", sa.Column("is_for_proposal", sa.Boolean(), server_default=sa.false(), nullable=False))


def downgrade() -> None:
    op.drop_column("dissent", "is_for_proposal")
    op.drop_column("paragraph", "is_lettered")
    op.drop_column("paragraph", "presented_by")
