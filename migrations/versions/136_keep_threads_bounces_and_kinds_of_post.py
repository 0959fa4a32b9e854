"""Keep the threads of answers, bounces, and the kinds of post.

Revision: 136, after 135
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "136"
down_revision = "135"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("completion_request", sa.Column("is_answered_by_mail", sa.Boolean(), nullable=True))

    with op.batch_alter_table("inbox_message") as batch_op:
        batch_op.add_column(sa.Column("kind", sa.String(length=40), nullable=True))

    op.execute("UPDATE inbox_message SET kind = 'letter' WHERE kind IS NULL")
    with op.batch_alter_table("inbox_message") as batch_op:
        batch_op.alter_column("kind", existing_type=sa.String(length=40), nullable=False)
        batch_op.create_check_constraint(
            batch_op.f("ck_inbox_message_kind_known"), "kind IN ('letter', 'automatic', 'bounce', 'calendar_answer')"
        )

    with op.batch_alter_table("office_message") as batch_op:
        batch_op.add_column(sa.Column("answered_file_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("record_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("approval_ids", sa.JSON(), nullable=True))
        batch_op.create_index(batch_op.f("ix_office_message_answered_file_id"), ["answered_file_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_office_message_record_id"), ["record_id"], unique=False)
        batch_op.create_foreign_key(
            batch_op.f("fk_office_message_answered_file_id_file_version"), "file_version", ["answered_file_id"], ["id"]
        )
        batch_op.create_foreign_key(batch_op.f("fk_office_message_record_id_record"), "record", ["record_id"], ["id"])

    with op.batch_alter_table("outbox_message") as batch_op:
        batch_op.add_column(sa.Column("thread", sa.Text(), nullable=True))
        batch_op.add_column(sa.Column("bounced_at", sa.DateTime(timezone=True), nullable=True))


def downgrade() -> None:
    with op.batch_alter_table("completion_request") as batch_op:
        batch_op.drop_column("is_answered_by_mail")

    with op.batch_alter_table("outbox_message") as batch_op:
        batch_op.drop_column("bounced_at")
        batch_op.drop_column("thread")

    with op.batch_alter_table("office_message") as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_office_message_record_id_record"), type_="foreignkey")
        batch_op.drop_constraint(batch_op.f("fk_office_message_answered_file_id_file_version"), type_="foreignkey")
        batch_op.drop_index(batch_op.f("ix_office_message_record_id"))
        batch_op.drop_index(batch_op.f("ix_office_message_answered_file_id"))
        batch_op.drop_column("approval_ids")
        batch_op.drop_column("record_id")
        batch_op.drop_column("answered_file_id")

    with op.batch_alter_table("inbox_message") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_inbox_message_kind_known"), type_="check")
        batch_op.drop_column("kind")
