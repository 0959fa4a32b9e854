"""note what a claim disallows.

Revision: 107, after 106
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "107"
down_revision = "106"
branch_labels = None
depends_on = None

TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER claim_year_no_update BEFORE UPDATE OF id, claim_id, year, ore, disallowed_ore ON claim_year BEGIN SELECT RAISE(ABORT, 'append-only: claim_year'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER claim_year_no_update BEFORE UPDATE OF id, claim_id, year, ore, disallowed_ore ON claim_year FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.add_column("claim_year", sa.Column("disallowed_ore", sa.BigInteger(), nullable=True))


def downgrade() -> None:
    op.drop_column("claim_year", "disallowed_ore")
