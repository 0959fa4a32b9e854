"""index records by date and the log by user.

Revision: 074, after 073
"""

from __future__ import annotations

from alembic import op

revision = "074"
down_revision = "073"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_record_dated_struck_at", "record", ["dated", "struck_at"])
    op.create_index("ix_audit_entry_user_id", "audit_entry", ["user_id"])


def downgrade() -> None:
    op.drop_index("ix_audit_entry_user_id", table_name="audit_entry")
    op.drop_index("ix_record_dated_struck_at", table_name="record")
