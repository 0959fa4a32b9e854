"""Make each own project an initiative without an application.

Budgets and books keep pointing at the activity. The period is not guessed: the office gives it.

Revision: 103, after 102
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "103"
down_revision = "102"
branch_labels = None
depends_on = None

TRIGGERS = {
    "sqlite": [
        """DROP TRIGGER initiative_direction_kept""",
        """DROP TRIGGER initiative_direction_stays""",
        """CREATE TRIGGER initiative_application_id_kept BEFORE UPDATE OF application_id, direction, moved_in ON initiative WHEN OLD.application_id IS NOT NULL AND NOT OLD.moved_in AND (NEW.application_id IS NOT OLD.application_id OR NEW.direction IS NOT OLD.direction OR NEW.moved_in IS NOT OLD.moved_in) BEGIN SELECT RAISE(ABORT, 'stays once set: initiative'); END""",
        """CREATE TRIGGER initiative_application_id_stays BEFORE DELETE ON initiative WHEN OLD.application_id IS NOT NULL AND NOT OLD.moved_in BEGIN SELECT RAISE(ABORT, 'stays once set: initiative'); END""",
    ],
    "postgresql": [
        """DROP TRIGGER initiative_direction_kept""",
        """DROP TRIGGER initiative_direction_stays""",
        """CREATE TRIGGER initiative_application_id_kept BEFORE UPDATE OF application_id, direction, moved_in ON initiative FOR EACH ROW WHEN (OLD.application_id IS NOT NULL AND NOT OLD.moved_in AND (NEW.application_id IS DISTINCT FROM OLD.application_id OR NEW.direction IS DISTINCT FROM OLD.direction OR NEW.moved_in IS DISTINCT FROM OLD.moved_in)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER initiative_application_id_stays BEFORE DELETE ON initiative FOR EACH ROW WHEN (OLD.application_id IS NOT NULL AND NOT OLD.moved_in) EXECUTE FUNCTION klubba_refuse()""",
    ],
}

OF_A_GRANT = {"application_id": sa.Integer(), "case_id": sa.Integer(), "agreement_id": sa.Integer(), "agreement_signed_on": sa.Date()}
GRANTED_OR_OWN = (
    "(activity_id IS NULL) = (application_id IS NOT NULL) "
    "AND (application_id IS NULL) = (agreement_id IS NULL) "
    "AND (application_id IS NULL) = (agreement_signed_on IS NULL) "
    "AND (application_id IS NULL OR case_id IS NOT NULL)"
)


def upgrade() -> None:
    op.add_column("initiative", sa.Column("own_answers", sa.JSON(), nullable=True))
    op.execute("UPDATE initiative SET own_answers = '{}'")
    with op.batch_alter_table("initiative") as batch_op:
        batch_op.add_column(sa.Column("activity_id", sa.Integer(), nullable=True))
        batch_op.alter_column("own_answers", existing_type=sa.JSON(), nullable=False)
        batch_op.add_column(sa.Column("first_report_year", sa.Integer(), nullable=True))
        for name, kind in OF_A_GRANT.items():
            batch_op.alter_column(name, existing_type=kind, nullable=True)
        batch_op.create_unique_constraint(batch_op.f("uq_initiative_activity_id"), ["activity_id"])
        batch_op.create_foreign_key(batch_op.f("fk_initiative_activity_id_activity"), "activity", ["activity_id"], ["id"])
        batch_op.create_check_constraint(batch_op.f("ck_initiative_granted_or_own"), GRANTED_OR_OWN)
    op.execute(
        "INSERT INTO initiative (activity_id, name, owner, direction, starts_on, ends_on, goals, state, moved_in, "
        "account_version, version_id, own_answers) "
        "SELECT id, name, '', direction, '0001-01-01', '0001-01-01', '[]', 'running', false, 0, 1, '{}' "
        "FROM activity WHERE application_id IS NULL ORDER BY id"
    )


def downgrade() -> None:
    own = "SELECT id FROM initiative WHERE application_id IS NULL"
    reports = f"SELECT id FROM progress_report WHERE initiative_id IN ({own})"  # noqa: S608
    op.execute(
        "UPDATE activity SET direction = (SELECT direction FROM initiative WHERE activity_id = activity.id) "
        "WHERE id IN (SELECT activity_id FROM initiative)"
    )
    op.execute(f"DELETE FROM report_version WHERE report_id IN ({reports})")  # noqa: S608
    op.execute(f"DELETE FROM progress_report WHERE initiative_id IN ({own})")  # noqa: S608
    op.execute(f"UPDATE survey_invitation SET initiative_id = NULL WHERE initiative_id IN ({own})")  # noqa: S608
    op.execute("DELETE FROM initiative WHERE application_id IS NULL")
    with op.batch_alter_table("initiative") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_initiative_granted_or_own"), type_="check")
        batch_op.drop_constraint(batch_op.f("fk_initiative_activity_id_activity"), type_="foreignkey")
        batch_op.drop_constraint(batch_op.f("uq_initiative_activity_id"), type_="unique")
        for name, kind in OF_A_GRANT.items():
            batch_op.alter_column(name, existing_type=kind, nullable=False)
        for name in ("first_report_year", "own_answers", "activity_id"):
            batch_op.drop_column(name)
