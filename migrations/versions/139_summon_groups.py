"""summon groups and let them follow initiatives.

Revision: 139, after 138
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "139"
down_revision = "138"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "group_guest",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("email", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["meeting_id"], ["group_meeting.id"], name=op.f("fk_group_guest_meeting_id_group_meeting")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_group_guest")),
        sa.UniqueConstraint("meeting_id", "email", name=op.f("uq_group_guest_meeting_id_email")),
    )
    op.create_table(
        "group_point",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("heading", sa.Text(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.Column("note_blocks", sa.JSON(none_as_null=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["meeting_id"], ["group_meeting.id"], name=op.f("fk_group_point_meeting_id_group_meeting")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_group_point")),
    )
    with op.batch_alter_table("group_point", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_group_point_meeting_id"), ["meeting_id"], unique=False)

    op.create_table(
        "group_sending",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("kind", sa.String(length=40), nullable=False),
        sa.Column("sent_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("held_on", sa.Date(), nullable=False),
        sa.Column("file_version_id", sa.Integer(), nullable=False),
        sa.Column("fingerprint", sa.Text(), nullable=False),
        sa.CheckConstraint("kind IN ('summons', 'cancellation', 'notes')", name=op.f("ck_group_sending_kind_known")),
        sa.ForeignKeyConstraint(
            ["file_version_id"], ["file_version.id"], name=op.f("fk_group_sending_file_version_id_file_version")
        ),
        sa.ForeignKeyConstraint(
            ["meeting_id"], ["group_meeting.id"], name=op.f("fk_group_sending_meeting_id_group_meeting")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_group_sending")),
    )
    with op.batch_alter_table("group_sending", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_group_sending_file_version_id"), ["file_version_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_group_sending_meeting_id"), ["meeting_id"], unique=False)

    op.create_table(
        "group_point_file",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("point_id", sa.Integer(), nullable=False),
        sa.Column("file_version_id", sa.Integer(), nullable=False),
        sa.Column("sent_under", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["file_version_id"], ["file_version.id"], name=op.f("fk_group_point_file_file_version_id_file_version")
        ),
        sa.ForeignKeyConstraint(
            ["point_id"], ["group_point.id"], name=op.f("fk_group_point_file_point_id_group_point")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_group_point_file")),
    )
    with op.batch_alter_table("group_point_file", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_group_point_file_point_id"), ["point_id"], unique=False)

    op.create_table(
        "group_recipient",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("sending_id", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("email", sa.Text(), nullable=False),
        sa.Column("token_hash", sa.Text(), nullable=False),
        sa.Column("is_dismissed", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["sending_id"], ["group_sending.id"], name=op.f("fk_group_recipient_sending_id_group_sending")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_group_recipient")),
        sa.UniqueConstraint("token_hash", name=op.f("uq_group_recipient_token_hash")),
    )
    with op.batch_alter_table("group_recipient", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_group_recipient_sending_id"), ["sending_id"], unique=False)

    with op.batch_alter_table("group_meeting", schema=None) as batch_op:
        batch_op.add_column(sa.Column("starts_at", sa.Time(), nullable=True))
        batch_op.add_column(sa.Column("ends_at", sa.Time(), nullable=True))
        batch_op.add_column(sa.Column("digital_link", sa.Text(), nullable=True))
        batch_op.add_column(sa.Column("is_cancelled", sa.Boolean(), server_default=sa.false(), nullable=False))
        batch_op.add_column(sa.Column("case_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("calendar_uid", sa.Text(), nullable=True))
        batch_op.add_column(sa.Column("calendar_sequence", sa.Integer(), server_default="0", nullable=False))
        batch_op.add_column(sa.Column("calendar_organiser", sa.Text(), nullable=True))
        batch_op.create_index(batch_op.f("ix_group_meeting_case_id"), ["case_id"], unique=False)
        batch_op.create_foreign_key(batch_op.f("fk_group_meeting_case_id_case_file"), "case_file", ["case_id"], ["id"])

    op.execute("UPDATE group_meeting SET digital_link = '', calendar_organiser = ''")
    with op.batch_alter_table("group_meeting", schema=None) as batch_op:
        batch_op.alter_column("digital_link", existing_type=sa.Text(), nullable=False)
        batch_op.alter_column("calendar_organiser", existing_type=sa.Text(), nullable=False)

    with op.batch_alter_table("initiative", schema=None) as batch_op:
        batch_op.add_column(sa.Column("following_body_id", sa.Integer(), nullable=True))
        batch_op.create_foreign_key(
            batch_op.f("fk_initiative_following_body_id_body"), "body", ["following_body_id"], ["id"]
        )



def downgrade() -> None:
    with op.batch_alter_table("initiative", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_initiative_following_body_id_body"), type_="foreignkey")
        batch_op.drop_column("following_body_id")

    with op.batch_alter_table("group_meeting", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_group_meeting_case_id_case_file"), type_="foreignkey")
        batch_op.drop_index(batch_op.f("ix_group_meeting_case_id"))
        batch_op.drop_column("calendar_organiser")
        batch_op.drop_column("calendar_sequence")
        batch_op.drop_column("calendar_uid")
        batch_op.drop_column("case_id")
        batch_op.drop_column("is_cancelled")
        batch_op.drop_column("digital_link")
        batch_op.drop_column("ends_at")
        batch_op.drop_column("starts_at")

    with op.batch_alter_table("group_recipient", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_group_recipient_sending_id"))

    op.drop_table("group_recipient")
    with op.batch_alter_table("group_point_file", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_group_point_file_point_id"))

    op.drop_table("group_point_file")
    with op.batch_alter_table("group_sending", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_group_sending_meeting_id"))
        batch_op.drop_index(batch_op.f("ix_group_sending_file_version_id"))

    op.drop_table("group_sending")
    with op.batch_alter_table("group_point", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_group_point_meeting_id"))

    op.drop_table("group_point")
    op.drop_table("group_guest")
