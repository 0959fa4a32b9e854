"""note when money became known.

Revision: 106, after 105
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "106"
down_revision = "105"
branch_labels = None
depends_on = None

TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER undone_payment_no_delete BEFORE DELETE ON undone_payment BEGIN SELECT RAISE(ABORT, 'append-only: undone_payment'); END""",
        """CREATE TRIGGER undone_payment_no_update BEFORE UPDATE OF id, payment_id, paid_on, marked_paid_on, undone_on ON undone_payment BEGIN SELECT RAISE(ABORT, 'append-only: undone_payment'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER undone_payment_no_delete BEFORE DELETE ON undone_payment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER undone_payment_no_update BEFORE UPDATE OF id, payment_id, paid_on, marked_paid_on, undone_on ON undone_payment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER undone_payment_no_truncate BEFORE TRUNCATE ON undone_payment EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table(
        "undone_payment",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("payment_id", sa.Integer(), nullable=False),
        sa.Column("paid_on", sa.Date(), nullable=False),
        sa.Column("marked_paid_on", sa.Date(), nullable=False),
        sa.Column("undone_on", sa.Date(), nullable=False),
        sa.ForeignKeyConstraint(["payment_id"], ["payment.id"], name=op.f("fk_undone_payment_payment_id_payment")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_undone_payment")),
    )
    op.create_index(op.f("ix_undone_payment_payment_id"), "undone_payment", ["payment_id"])
    op.add_column("payment", sa.Column("marked_paid_on", sa.Date(), nullable=True))
    op.add_column("line_change", sa.Column("entered_on", sa.Date(), nullable=True))
    op.add_column("initiative", sa.Column("payments_known_on", sa.Date(), nullable=True))
    op.add_column("application_decision", sa.Column("declined_on", sa.Date(), nullable=True))
    # The day of registering was not stored. The day of payment is the earliest that it can have been.
    op.execute("UPDATE payment SET marked_paid_on = paid_on WHERE request_id IS NOT NULL")


def downgrade() -> None:
    op.drop_column("application_decision", "declined_on")
    op.drop_column("initiative", "payments_known_on")
    op.drop_column("line_change", "entered_on")
    op.drop_column("payment", "marked_paid_on")
    op.drop_table("undone_payment")
