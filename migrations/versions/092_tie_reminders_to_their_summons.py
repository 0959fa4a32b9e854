"""tie reminders to their summons, and keep one switch for them.

Revision: 092, after 091
"""

from __future__ import annotations

from alembic import op

revision = '092'
down_revision = '091'
branch_labels = None
depends_on = None

# Part 0 of a meeting is its summons; the other parts are its signers.
_SUMMONS_STOPS = "FROM stopped_reminder WHERE subject_type = 'meeting' AND part = 0"
_SUMMONS_BEFORE = (
    "FROM summons WHERE summons.meeting_id = outbox_message.subject_id AND summons.file_version_id IS NOT NULL"
    " AND summons.sent_at <= outbox_message.created_at"
)


def upgrade() -> None:
    op.execute(f"UPDATE meeting SET remind_unopened = FALSE WHERE id IN (SELECT subject_id {_SUMMONS_STOPS})")
    op.execute(f"DELETE {_SUMMONS_STOPS}")
    op.execute(
        f"UPDATE outbox_message SET subject_type = 'summons_reminder', subject_id = (SELECT max(summons.id) {_SUMMONS_BEFORE})"
        f" WHERE subject_type = 'meeting_reminder' AND EXISTS (SELECT 1 {_SUMMONS_BEFORE})"
    )


def downgrade() -> None:
    summons = "FROM summons WHERE summons.id = outbox_message.subject_id"
    op.execute(
        f"UPDATE outbox_message SET subject_type = 'meeting_reminder', subject_id = (SELECT meeting_id {summons})"
        f" WHERE subject_type = 'summons_reminder' AND EXISTS (SELECT 1 {summons})"
    )
