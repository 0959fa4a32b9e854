"""Keep when a meeting resumes, or that it does not.

Revision: 123, after 122
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "123"
down_revision = "122"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("adjournment", sa.Column("is_called_off", sa.Boolean(), nullable=False, server_default=sa.false()))
    op.add_column("meeting", sa.Column("resumes_at", sa.Time(), nullable=True))
    op.execute(
        "UPDATE meeting SET resumes_at = (SELECT max(ends_at) FROM adjournment"
        " WHERE adjournment.meeting_id = meeting.id AND adjournment.resumes_on = meeting.ends_on)"
        " WHERE ends_on IS NOT NULL"
    )


def downgrade() -> None:
    op.drop_column("meeting", "resumes_at")
    op.drop_column("adjournment", "is_called_off")
