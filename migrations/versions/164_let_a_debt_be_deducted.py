"""Let a debt be deducted from coming payments.

Revision: 164, after 163
"""

from __future__ import annotations

from alembic import op

revision = "164"
down_revision = "163"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("payment") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_payment_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_payment_kind_known"), "kind IN ('requested', 'earlier', 'repaid', 'rebooked', 'deducted')"
        )


def downgrade() -> None:
    with op.batch_alter_table("payment") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_payment_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_payment_kind_known"), "kind IN ('requested', 'earlier', 'repaid', 'rebooked')"
        )
