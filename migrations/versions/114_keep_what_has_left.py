"""Keep what is secret and has left, and which decisions on applications were public without a review.

Revision: 114, after 113
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "114"
down_revision = "113"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "exposure",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("last_version_id", sa.Integer(), nullable=False),
        sa.Column("reference", sa.Text(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=True),
        sa.Column("case_id", sa.Integer(), nullable=True),
        sa.Column("on_web_from", sa.Date(), nullable=True),
        sa.Column("on_web_until", sa.Date(), nullable=True),
        sa.Column("listed_from", sa.Date(), nullable=True),
        sa.Column("listed_until", sa.Date(), nullable=True),
        sa.Column("found_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("handled_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("handled_by", sa.Text(), nullable=False),
        sa.CheckConstraint("(handled_at IS NULL) = (handled_by = '')", name=op.f("ck_exposure_handled_by_somebody")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_exposure")),
        sa.UniqueConstraint("key", "last_version_id", name=op.f("uq_exposure_key_last_version_id")),
    )
    op.create_table(
        "exposure_email",
        sa.Column("exposure_id", sa.Integer(), nullable=False),
        sa.Column("message_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["exposure_id"], ["exposure.id"], name=op.f("fk_exposure_email_exposure_id_exposure")),
        sa.ForeignKeyConstraint(
            ["message_id"],
            ["outbox_message.id"],
            name=op.f("fk_exposure_email_message_id_outbox_message"),
            ondelete="CASCADE",
        ),
        sa.PrimaryKeyConstraint("exposure_id", "message_id", name=op.f("pk_exposure_email")),
    )
    op.create_table(
        "listed_application",
        sa.Column("application_id", sa.Integer(), autoincrement=False, nullable=False),
        sa.PrimaryKeyConstraint("application_id", name=op.f("pk_listed_application")),
    )
    op.execute(
        "INSERT INTO listed_application (application_id) "
        "SELECT id FROM application WHERE decision_record_id IS NOT NULL AND NOT moved_in"
    )


def downgrade() -> None:
    op.drop_table("listed_application")
    op.drop_table("exposure_email")
    op.drop_table("exposure")
