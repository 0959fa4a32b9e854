"""Record corrections of addresses, notices and delegated decisions.

Revision: 156, after 155
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "156"
down_revision = "155"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER delegated_decision_no_update BEFORE UPDATE OF id, kind, year, number, body_id, case_id, decided_on, decided_by_id, decided_by, heading, background, background_blocks, clauses, ground, urgency, file_version_id, registered_at, registered_by, replaces_id ON delegated_decision BEGIN SELECT RAISE(ABORT, 'append-only: delegated_decision'); END""",
        """CREATE TRIGGER posting_no_update BEFORE UPDATE OF id, notice_board_id, minutes_version_id, body_name, meeting_on, paragraphs, attested_on, posted_on, posted_at, posted_by, last_day, take_down_on, kept_at, reachable, corrected_on ON posting BEGIN SELECT RAISE(ABORT, 'append-only: posting'); END""",
        """CREATE TRIGGER dispatch_no_update BEFORE UPDATE OF id, extract_id, way, recipient, address, is_address_typed, made_at, made_by ON dispatch BEGIN SELECT RAISE(ABORT, 'append-only: dispatch'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER delegated_decision_no_update BEFORE UPDATE OF id, kind, year, number, body_id, case_id, decided_on, decided_by_id, decided_by, heading, background, background_blocks, clauses, ground, urgency, file_version_id, registered_at, registered_by, replaces_id ON delegated_decision FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER posting_no_update BEFORE UPDATE OF id, notice_board_id, minutes_version_id, body_name, meeting_on, paragraphs, attested_on, posted_on, posted_at, posted_by, last_day, take_down_on, kept_at, reachable, corrected_on ON posting FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER dispatch_no_update BEFORE UPDATE OF id, extract_id, way, recipient, address, is_address_typed, made_at, made_by ON dispatch FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    with op.batch_alter_table("delegated_decision", schema=None) as batch_op:
        batch_op.add_column(sa.Column("replaces_id", sa.Integer(), nullable=True))
        batch_op.create_unique_constraint(batch_op.f("uq_delegated_decision_replaces_id"), ["replaces_id"])
        batch_op.create_foreign_key(
            batch_op.f("fk_delegated_decision_replaces_id_delegated_decision"),
            "delegated_decision",
            ["replaces_id"],
            ["id"],
        )

    with op.batch_alter_table("dispatch", schema=None) as batch_op:
        batch_op.add_column(sa.Column("is_address_typed", sa.Boolean(), nullable=True))

    with op.batch_alter_table("posting", schema=None) as batch_op:
        batch_op.add_column(sa.Column("corrected_on", sa.Date(), nullable=True))


def downgrade() -> None:
    with op.batch_alter_table("posting", schema=None) as batch_op:
        batch_op.drop_column("corrected_on")

    with op.batch_alter_table("dispatch", schema=None) as batch_op:
        batch_op.drop_column("is_address_typed")

    with op.batch_alter_table("delegated_decision", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_delegated_decision_replaces_id_delegated_decision"), type_="foreignkey")
        batch_op.drop_constraint(batch_op.f("uq_delegated_decision_replaces_id"), type_="unique")
        batch_op.drop_column("replaces_id")
