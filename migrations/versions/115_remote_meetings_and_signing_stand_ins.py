"""Store that a meeting is held at a distance, and who signs in the place of another.

Revision: 115, after 114
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "115"
down_revision = "114"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER signer_no_update BEFORE UPDATE OF id, minutes_version_id, person_id, role, name, replaced_name, replaced_because ON signer BEGIN SELECT RAISE(ABORT, 'append-only: signer'); END"""
    ],
    "postgresql": [
        """CREATE TRIGGER signer_no_update BEFORE UPDATE OF id, minutes_version_id, person_id, role, name, replaced_name, replaced_because ON signer FOR EACH ROW EXECUTE FUNCTION klubba_refuse()"""
    ],
}


def upgrade() -> None:
    with op.batch_alter_table("attendance") as batch:
        batch.add_column(sa.Column("signing_stand_in_id", sa.Integer(), nullable=True))
        batch.add_column(sa.Column("unsigned_because", sa.String(length=40), nullable=True))
        batch.create_check_constraint(
            batch.f("ck_attendance_unsigned_because_known"),
            "unsigned_because IN ('prevented', 'left', 'unreachable', 'declines', 'deceased')",
        )
        batch.create_foreign_key(
            batch.f("fk_attendance_signing_stand_in_id_attendance"),
            "attendance",
            ["signing_stand_in_id"],
            ["id"],
            ondelete="SET NULL",
        )

    with op.batch_alter_table("meeting") as batch:
        batch.add_column(sa.Column("is_remote", sa.Boolean(), nullable=True))

    op.execute("UPDATE meeting SET is_remote = false WHERE is_remote IS NULL")
    with op.batch_alter_table("meeting") as batch:
        batch.alter_column("is_remote", existing_type=sa.Boolean(), nullable=False)

    with op.batch_alter_table("minutes") as batch:
        batch.add_column(sa.Column("is_link_unused", sa.Boolean(), nullable=True))
        batch.add_column(sa.Column("has_unexplained_duties", sa.Boolean(), nullable=True))

    op.execute("UPDATE minutes SET is_link_unused = false WHERE is_link_unused IS NULL")
    op.execute("UPDATE minutes SET has_unexplained_duties = false WHERE has_unexplained_duties IS NULL")
    with op.batch_alter_table("minutes") as batch:
        batch.alter_column("is_link_unused", existing_type=sa.Boolean(), nullable=False)
        batch.alter_column("has_unexplained_duties", existing_type=sa.Boolean(), nullable=False)

    with op.batch_alter_table("signer") as batch:
        batch.add_column(sa.Column("replaced_name", sa.Text(), nullable=True))
        batch.add_column(sa.Column("replaced_because", sa.String(length=40), nullable=True))

    op.execute("UPDATE signer SET replaced_name = '' WHERE replaced_name IS NULL")
    with op.batch_alter_table("signer") as batch:
        batch.alter_column("replaced_name", existing_type=sa.Text(), nullable=False)
        batch.create_check_constraint(
            batch.f("ck_signer_replaced_because_known"),
            "replaced_because IN ('prevented', 'left', 'unreachable', 'declines', 'deceased')",
        )


def downgrade() -> None:
    with op.batch_alter_table("signer") as batch:
        batch.drop_constraint(batch.f("ck_signer_replaced_because_known"), type_="check")
        batch.drop_column("replaced_because")
        batch.drop_column("replaced_name")

    with op.batch_alter_table("minutes") as batch:
        batch.drop_column("has_unexplained_duties")
        batch.drop_column("is_link_unused")

    with op.batch_alter_table("meeting") as batch:
        batch.drop_column("is_remote")

    with op.batch_alter_table("attendance") as batch:
        batch.drop_constraint(batch.f("fk_attendance_signing_stand_in_id_attendance"), type_="foreignkey")
        batch.drop_constraint(batch.f("ck_attendance_unsigned_because_known"), type_="check")
        batch.drop_column("unsigned_because")
        batch.drop_column("signing_stand_in_id")
