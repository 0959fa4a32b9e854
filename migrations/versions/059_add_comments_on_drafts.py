"""add comments on drafts.

Revision: 059, after 058
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "059"
down_revision = "058"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER review_comment_no_update BEFORE UPDATE OF id, meeting_id, minutes_version_id, paragraph_heading, person_id, signer_id, by_office, written_by, written_at, text ON review_comment BEGIN SELECT RAISE(ABORT, 'append-only: review_comment'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER review_comment_no_update BEFORE UPDATE OF id, meeting_id, minutes_version_id, paragraph_heading, person_id, signer_id, by_office, written_by, written_at, text ON review_comment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table(
        "review_draft_request",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("sent_by_id", sa.Integer(), nullable=False),
        sa.Column("sent_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("commented_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("finished_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["meeting_id"], ["meeting.id"], name=op.f("fk_review_draft_request_meeting_id_meeting")
        ),
        sa.ForeignKeyConstraint(
            ["person_id"], ["person.id"], name=op.f("fk_review_draft_request_person_id_person")
        ),
        sa.ForeignKeyConstraint(
            ["sent_by_id"], ["person.id"], name=op.f("fk_review_draft_request_sent_by_id_person")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_review_draft_request")),
        sa.UniqueConstraint(
            "meeting_id", "person_id", name=op.f("uq_review_draft_request_meeting_id_person_id")
        ),
    )
    with op.batch_alter_table("review_comment", schema=None) as batch_op:
        batch_op.add_column(sa.Column("meeting_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("paragraph_heading", sa.Text(), nullable=True))

    op.execute("UPDATE review_comment SET paragraph_heading = '' WHERE paragraph_heading IS NULL")
    op.execute(
        "UPDATE review_comment SET meeting_id = (SELECT meeting_id FROM minutes_version "
        "WHERE minutes_version.id = review_comment.minutes_version_id)"
    )
    with op.batch_alter_table("review_comment", schema=None) as batch_op:
        batch_op.alter_column("meeting_id", existing_type=sa.Integer(), nullable=False)
        batch_op.alter_column("paragraph_heading", existing_type=sa.Text(), nullable=False)
        batch_op.alter_column("minutes_version_id", existing_type=sa.INTEGER(), nullable=True)
        batch_op.create_index(
            batch_op.f("ix_review_comment_meeting_id"), ["meeting_id"], unique=False
        )
        batch_op.create_foreign_key(
            batch_op.f("fk_review_comment_meeting_id_meeting"), "meeting", ["meeting_id"], ["id"]
        )


def downgrade() -> None:
    with op.batch_alter_table("review_comment", schema=None) as batch_op:
        batch_op.drop_constraint(
            batch_op.f("fk_review_comment_meeting_id_meeting"), type_="foreignkey"
        )
        batch_op.drop_index(batch_op.f("ix_review_comment_meeting_id"))
        batch_op.alter_column("minutes_version_id", existing_type=sa.INTEGER(), nullable=False)
        batch_op.drop_column("paragraph_heading")
        batch_op.drop_column("meeting_id")

    op.drop_table("review_draft_request")
