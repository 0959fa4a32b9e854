"""note VAT on claims and entered payments.

Revision: 125, after 124
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "125"
down_revision = "124"
branch_labels = None
depends_on = None

TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER payment_no_update BEFORE UPDATE OF id, initiative_id, kind, request_id, claim_id, made_on, made_by, entered_vat_ore ON payment BEGIN SELECT RAISE(ABORT, 'append-only: payment'); END""",
        """CREATE TRIGGER repayment_claim_no_update BEFORE UPDATE OF id, initiative_id, ore, giro, made_on, due_on, vat_ore ON repayment_claim BEGIN SELECT RAISE(ABORT, 'append-only: repayment_claim'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER payment_no_update BEFORE UPDATE OF id, initiative_id, kind, request_id, claim_id, made_on, made_by, entered_vat_ore ON payment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER repayment_claim_no_update BEFORE UPDATE OF id, initiative_id, ore, giro, made_on, due_on, vat_ore ON repayment_claim FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.add_column("payment", sa.Column("entered_vat_ore", sa.BigInteger(), nullable=True))
    op.add_column("repayment_claim", sa.Column("vat_ore", sa.BigInteger(), nullable=True))


def downgrade() -> None:
    op.drop_column("repayment_claim", "vat_ore")
    op.drop_column("payment", "entered_vat_ore")
