"""Make the time of a dissent optional.

Revision: 162, after 161
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "162"
down_revision = "161"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("dissent") as batch_op:
        batch_op.alter_column("notified_at", existing_type=sa.Time(), nullable=True)


def downgrade() -> None:
    # Earlier releases require a time within the meeting, and never print it.
    op.execute(
        "UPDATE dissent SET notified_at = ("
        "SELECT COALESCE(minutes.opened_at, meeting.starts_at) FROM paragraph "
        "JOIN meeting ON meeting.id = paragraph.meeting_id LEFT JOIN minutes ON minutes.meeting_id = meeting.id "
        "WHERE paragraph.id = dissent.paragraph_id) WHERE notified_at IS NULL"
    )
    with op.batch_alter_table("dissent") as batch_op:
        batch_op.alter_column("notified_at", existing_type=sa.Time(), nullable=False)
