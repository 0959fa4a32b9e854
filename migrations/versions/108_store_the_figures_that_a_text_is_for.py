"""store the figures that a text is for.

Revision: 108, after 107
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "108"
down_revision = "107"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("year_document", sa.Column("confirmed_figures", sa.JSON(), nullable=True))


def downgrade() -> None:
    op.drop_column("year_document", "confirmed_figures")
