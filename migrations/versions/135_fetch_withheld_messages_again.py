"""Fetch withheld messages again.

Revision: 135, after 134
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "135"
down_revision = "134"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("inbox_message") as batch_op:
        batch_op.add_column(sa.Column("was_registered", sa.Boolean(), nullable=True))
        batch_op.add_column(sa.Column("newer_id", sa.Integer(), nullable=True))

    op.execute("UPDATE inbox_message SET was_registered = false WHERE was_registered IS NULL")
    with op.batch_alter_table("inbox_message") as batch_op:
        batch_op.alter_column("was_registered", existing_type=sa.Boolean(), nullable=False)
        batch_op.create_index(batch_op.f("ix_inbox_message_message_id_hash"), ["message_id_hash"], unique=False)

    with op.batch_alter_table("mailbox_cursor") as batch_op:
        batch_op.add_column(sa.Column("paused_until", sa.DateTime(timezone=True), nullable=True))
        batch_op.add_column(sa.Column("last_unsearched_uid", sa.BigInteger(), nullable=True))

    with op.batch_alter_table("taken_message") as batch_op:
        batch_op.add_column(sa.Column("is_withheld", sa.Boolean(), nullable=True))
        batch_op.add_column(sa.Column("uid", sa.BigInteger(), nullable=True))
        batch_op.add_column(sa.Column("retry_at", sa.DateTime(timezone=True), nullable=True))
        batch_op.add_column(sa.Column("retries", sa.Integer(), nullable=True))

    op.execute("UPDATE taken_message SET is_withheld = false WHERE is_withheld IS NULL")
    op.execute("UPDATE taken_message SET retries = 0 WHERE retries IS NULL")
    with op.batch_alter_table("taken_message") as batch_op:
        batch_op.alter_column("is_withheld", existing_type=sa.Boolean(), nullable=False)
        batch_op.alter_column("retries", existing_type=sa.Integer(), nullable=False)
        batch_op.create_index(batch_op.f("ix_taken_message_retry_at"), ["retry_at"], unique=False)

    # 1.0.0 kept only this sentence of a message that it gave up on, and not even that once it was registered.
    op.execute(
        "UPDATE taken_message SET is_withheld = true WHERE id IN "
        "(SELECT id FROM inbox_message WHERE problem = 'E-postservern lämnade inte ut meddelandet.')"
    )
    op.execute(
        "UPDATE mailbox_cursor SET last_unsearched_uid = "
        "CASE WHEN last_uid > last_old_uid THEN last_uid ELSE last_old_uid END"
    )


def downgrade() -> None:
    with op.batch_alter_table("taken_message") as batch_op:
        batch_op.drop_index(batch_op.f("ix_taken_message_retry_at"))
        batch_op.drop_column("retries")
        batch_op.drop_column("retry_at")
        batch_op.drop_column("uid")
        batch_op.drop_column("is_withheld")

    with op.batch_alter_table("mailbox_cursor") as batch_op:
        batch_op.drop_column("last_unsearched_uid")
        batch_op.drop_column("paused_until")

    with op.batch_alter_table("inbox_message") as batch_op:
        batch_op.drop_index(batch_op.f("ix_inbox_message_message_id_hash"))
        batch_op.drop_column("newer_id")
        batch_op.drop_column("was_registered")
