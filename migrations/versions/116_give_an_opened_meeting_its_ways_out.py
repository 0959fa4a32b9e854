"""Give an opened meeting its ways out.

Revision: 116, after 115
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "116"
down_revision = "115"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("adjournment", schema=None) as batch_op:
        batch_op.add_column(sa.Column("starts_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("resumes_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("planned_ends_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("is_known", sa.Boolean(), nullable=True))
        batch_op.drop_constraint(batch_op.f("ck_adjournment_takes_some_time"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_adjournment_both_days_or_none"), "(starts_on IS NULL) = (resumes_on IS NULL)"
        )
        batch_op.create_check_constraint(batch_op.f("ck_adjournment_resumes_later"), "resumes_on > starts_on")
        batch_op.create_check_constraint(
            batch_op.f("ck_adjournment_takes_some_time"), "ends_at <> starts_at OR resumes_on IS NOT NULL"
        )

    op.execute("UPDATE adjournment SET is_known = false")
    with op.batch_alter_table("adjournment", schema=None) as batch_op:
        batch_op.alter_column("is_known", existing_type=sa.Boolean(), nullable=False)

    with op.batch_alter_table("meeting", schema=None) as batch_op:
        batch_op.add_column(sa.Column("not_held_cause", sa.String(length=40), nullable=True))
        batch_op.create_check_constraint(
            batch_op.f("ck_meeting_not_held_cause_known"), "not_held_cause IN ('nobody_came', 'no_quorum', 'other')"
        )

    with op.batch_alter_table("paragraph", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_paragraph_outcome_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_paragraph_outcome_known"),
            "outcome IN ('none', 'decided', 'referred_back', 'tabled', 'withdrawn', 'filed', 'noted', 'untreated')",
        )


def downgrade() -> None:
    with op.batch_alter_table("paragraph", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_paragraph_outcome_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_paragraph_outcome_known"),
            "outcome IN ('none', 'decided', 'referred_back', 'tabled', 'withdrawn', 'filed', 'noted')",
        )

    with op.batch_alter_table("meeting", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_meeting_not_held_cause_known"), type_="check")
        batch_op.drop_column("not_held_cause")

    with op.batch_alter_table("adjournment", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_adjournment_takes_some_time"), type_="check")
        batch_op.drop_constraint(batch_op.f("ck_adjournment_resumes_later"), type_="check")
        batch_op.drop_constraint(batch_op.f("ck_adjournment_both_days_or_none"), type_="check")
        batch_op.create_check_constraint(batch_op.f("ck_adjournment_takes_some_time"), "ends_at <> starts_at")
        batch_op.drop_column("is_known")
        batch_op.drop_column("planned_ends_on")
        batch_op.drop_column("resumes_on")
        batch_op.drop_column("starts_on")
