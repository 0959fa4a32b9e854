"""add the item kind for a group's report.

Revision: 060, after 059
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "060"
down_revision = "059"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("agenda_item", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_agenda_item_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_agenda_item_kind_known"),
            "kind IN ('decision', 'information', 'notification', 'election', 'group_report')",
        )

    with op.batch_alter_table("paragraph", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_paragraph_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_paragraph_kind_known"),
            "kind IN ('decision', 'information', 'notification', 'election', 'group_report')",
        )

    with op.batch_alter_table("waiting_matter", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_waiting_matter_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_waiting_matter_kind_known"),
            "kind IN ('decision', 'information', 'notification', 'election', 'group_report')",
        )


def downgrade() -> None:
    with op.batch_alter_table("waiting_matter", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_waiting_matter_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_waiting_matter_kind_known"),
            "kind IN ('decision', 'information', 'notification', 'election')",
        )

    with op.batch_alter_table("paragraph", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_paragraph_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_paragraph_kind_known"),
            "kind IN ('decision', 'information', 'notification', 'election')",
        )

    with op.batch_alter_table("agenda_item", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_agenda_item_kind_known"), type_="check")
        batch_op.create_check_constraint(
            batch_op.f("ck_agenda_item_kind_known"),
            "kind IN ('decision', 'information', 'notification', 'election')",
        )
