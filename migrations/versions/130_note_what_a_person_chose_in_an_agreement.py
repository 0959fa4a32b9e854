"""note what a person chose in an agreement.

Revision: 130, after 129
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "130"
down_revision = "129"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("agreement", sa.Column("payments_chosen", sa.Boolean(), nullable=True))
    op.add_column("agreement", sa.Column("signatory_chosen", sa.Boolean(), nullable=True))


def downgrade() -> None:
    op.drop_column("agreement", "signatory_chosen")
    op.drop_column("agreement", "payments_chosen")
