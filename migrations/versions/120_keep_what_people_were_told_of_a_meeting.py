"""Keep what people were last told of a meeting's time and place, and which hours a reply is for.

Revision: 120, after 119
"""

from __future__ import annotations

import re
from datetime import time

import sqlalchemy as sa
from alembic import op

revision = "120"
down_revision = "119"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "told_occasion",
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("audience", sa.String(length=40), nullable=False),
        sa.Column("is_emailed", sa.Boolean(), nullable=False),
        sa.Column("day", sa.Text(), nullable=False),
        sa.Column("hours", sa.Text(), nullable=False),
        sa.Column("place", sa.Text(), nullable=False),
        sa.Column("link", sa.Text(), nullable=False),
        sa.Column("is_remote", sa.Boolean(), nullable=False),
        sa.Column("is_cancelled", sa.Boolean(), nullable=False),
        sa.CheckConstraint(
            "audience IN ('summoned', 'applicants', 'notice_boards')", name=op.f("ck_told_occasion_audience_known")
        ),
        sa.ForeignKeyConstraint(
            ["meeting_id"], ["meeting.id"], name=op.f("fk_told_occasion_meeting_id_meeting"), ondelete="CASCADE"
        ),
        sa.PrimaryKeyConstraint("meeting_id", "audience", "is_emailed", name=op.f("pk_told_occasion")),
    )
    op.add_column("reply", sa.Column("asked_starts_at", sa.Time(), nullable=True))
    op.add_column("reply", sa.Column("asked_ends_at", sa.Time(), nullable=True))
    op.add_column("reply", sa.Column("asked_ends_on", sa.Date(), nullable=True))
    op.execute(
        "UPDATE reply SET (asked_starts_at, asked_ends_at, asked_ends_on) = "
        "(SELECT starts_at, ends_at, ends_on FROM meeting WHERE meeting.id = reply.meeting_id)"
    )
    _take_hours_from_summonses()


def _take_hours_from_summonses() -> None:
    """A coming meeting's hours may have been changed since its summons. The replies are for those that were sent."""
    connection = op.get_bind()
    summonses = sa.text(
        "SELECT summons.meeting_id, file_version.data FROM summons "
        "JOIN meeting ON meeting.id = summons.meeting_id "
        "JOIN file_version ON file_version.id = summons.file_version_id "
        "WHERE meeting.state = 'summoned' ORDER BY summons.version"
    ).columns(sa.column("meeting_id"), sa.column("data", sa.JSON()))
    reply = sa.table(
        "reply", sa.column("meeting_id"), sa.column("asked_starts_at", sa.Time()), sa.column("asked_ends_at", sa.Time())
    )
    for meeting_id, context in connection.execute(summonses).all():
        hours = (context or {}).get("tid", {}).get("klockslag", "")
        times = [time(int(hour), int(minute)) for hour, minute in re.findall(r"(\d\d)\.(\d\d)", hours)]
        if times:
            of_meeting = reply.update().where(reply.c.meeting_id == meeting_id)
            connection.execute(of_meeting.values(asked_starts_at=times[0], asked_ends_at=times[-1]))


def downgrade() -> None:
    for name in ("asked_ends_on", "asked_ends_at", "asked_starts_at"):
        op.drop_column("reply", name)
    op.drop_table("told_occasion")
