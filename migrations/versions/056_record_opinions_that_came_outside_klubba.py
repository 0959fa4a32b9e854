"""Record opinions that came outside Klubba.

Revision: 056, after 055
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "056"
down_revision = "055"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER opinion_sent_at_kept BEFORE UPDATE OF sent_at, preparation_id, member_organisation_id, state, stance, ore, text, ground, given_by_id, given_by, by_office ON opinion WHEN OLD.sent_at IS NOT NULL AND NOT OLD.by_office AND (NEW.sent_at IS NOT OLD.sent_at OR NEW.preparation_id IS NOT OLD.preparation_id OR NEW.member_organisation_id IS NOT OLD.member_organisation_id OR NEW.state IS NOT OLD.state OR NEW.stance IS NOT OLD.stance OR NEW.ore IS NOT OLD.ore OR NEW.text IS NOT OLD.text OR NEW.ground IS NOT OLD.ground OR NEW.given_by_id IS NOT OLD.given_by_id OR NEW.given_by IS NOT OLD.given_by OR NEW.by_office IS NOT OLD.by_office) BEGIN SELECT RAISE(ABORT, 'stays once set: opinion'); END""",
        """CREATE TRIGGER opinion_sent_at_stays BEFORE DELETE ON opinion WHEN OLD.sent_at IS NOT NULL AND NOT OLD.by_office BEGIN SELECT RAISE(ABORT, 'stays once set: opinion'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER opinion_sent_at_kept BEFORE UPDATE OF sent_at, preparation_id, member_organisation_id, state, stance, ore, text, ground, given_by_id, given_by, by_office ON opinion FOR EACH ROW WHEN (OLD.sent_at IS NOT NULL AND NOT OLD.by_office AND (NEW.sent_at IS DISTINCT FROM OLD.sent_at OR NEW.preparation_id IS DISTINCT FROM OLD.preparation_id OR NEW.member_organisation_id IS DISTINCT FROM OLD.member_organisation_id OR NEW.state IS DISTINCT FROM OLD.state OR NEW.stance IS DISTINCT FROM OLD.stance OR NEW.ore IS DISTINCT FROM OLD.ore OR NEW.text IS DISTINCT FROM OLD.text OR NEW.ground IS DISTINCT FROM OLD.ground OR NEW.given_by_id IS DISTINCT FROM OLD.given_by_id OR NEW.given_by IS DISTINCT FROM OLD.given_by OR NEW.by_office IS DISTINCT FROM OLD.by_office)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER opinion_sent_at_stays BEFORE DELETE ON opinion FOR EACH ROW WHEN (OLD.sent_at IS NOT NULL AND NOT OLD.by_office) EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    with op.batch_alter_table("opinion", schema=None) as batch_op:
        batch_op.add_column(sa.Column("by_office", sa.Boolean(), nullable=True))
        batch_op.add_column(sa.Column("received_via", sa.String(length=40), nullable=True))
        batch_op.add_column(sa.Column("received_on", sa.Date(), nullable=True))

    op.execute("UPDATE opinion SET by_office = false WHERE by_office IS NULL")
    with op.batch_alter_table("opinion", schema=None) as batch_op:
        batch_op.alter_column("by_office", existing_type=sa.Boolean(), nullable=False)
        batch_op.create_check_constraint(
            batch_op.f("ck_opinion_received_via_known"),
            "received_via IN ('email', 'telephone', 'letter', 'meeting')",
        )

    with op.batch_alter_table("preparation", schema=None) as batch_op:
        batch_op.add_column(sa.Column("meeting_only", sa.Boolean(), nullable=True))

    op.execute("UPDATE preparation SET meeting_only = false WHERE meeting_only IS NULL")
    with op.batch_alter_table("preparation", schema=None) as batch_op:
        batch_op.alter_column("meeting_only", existing_type=sa.Boolean(), nullable=False)


def downgrade() -> None:
    with op.batch_alter_table("preparation", schema=None) as batch_op:
        batch_op.drop_column("meeting_only")

    with op.batch_alter_table("opinion", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_opinion_received_via_known"), type_="check")
        batch_op.drop_column("received_on")
        batch_op.drop_column("received_via")
        batch_op.drop_column("by_office")
