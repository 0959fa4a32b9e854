"""Keep which annexes the office has withdrawn, and which attachments it has detached from applications.

Revision: 112, after 111
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "112"
down_revision = "111"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "withdrawn_annex",
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("file_version_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["file_version_id"], ["file_version.id"], name=op.f("fk_withdrawn_annex_file_version_id_file_version")
        ),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_withdrawn_annex_meeting_id_meeting")),
        sa.PrimaryKeyConstraint("meeting_id", "file_version_id", name=op.f("pk_withdrawn_annex")),
    )
    op.create_table(
        "detached_attachment",
        sa.Column("application_file_id", sa.Integer(), nullable=False),
        sa.Column("was_removed", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["application_file_id"],
            ["application_file.id"],
            name=op.f("fk_detached_attachment_application_file_id_application_file"),
            ondelete="CASCADE",
        ),
        sa.PrimaryKeyConstraint("application_file_id", name=op.f("pk_detached_attachment")),
    )


def downgrade() -> None:
    op.drop_table("detached_attachment")
    op.drop_table("withdrawn_annex")
