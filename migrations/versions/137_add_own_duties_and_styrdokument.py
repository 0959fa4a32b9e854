"""add own duties and styrdokument.

Revision: 137, after 136
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "137"
down_revision = "136"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER governing_version_record_id_kept BEFORE UPDATE OF record_id, document_id, file_version_id, applies_from, decided_on, is_correction ON governing_version WHEN OLD.record_id IS NOT NULL AND NOT OLD.is_correction AND (NEW.record_id IS NOT OLD.record_id OR NEW.document_id IS NOT OLD.document_id OR NEW.file_version_id IS NOT OLD.file_version_id OR NEW.applies_from IS NOT OLD.applies_from OR NEW.decided_on IS NOT OLD.decided_on OR NEW.is_correction IS NOT OLD.is_correction) BEGIN SELECT RAISE(ABORT, 'stays once set: governing_version'); END""",
        """CREATE TRIGGER governing_version_record_id_stays BEFORE DELETE ON governing_version WHEN OLD.record_id IS NOT NULL AND NOT OLD.is_correction BEGIN SELECT RAISE(ABORT, 'stays once set: governing_version'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER governing_version_record_id_kept BEFORE UPDATE OF record_id, document_id, file_version_id, applies_from, decided_on, is_correction ON governing_version FOR EACH ROW WHEN (OLD.record_id IS NOT NULL AND NOT OLD.is_correction AND (NEW.record_id IS DISTINCT FROM OLD.record_id OR NEW.document_id IS DISTINCT FROM OLD.document_id OR NEW.file_version_id IS DISTINCT FROM OLD.file_version_id OR NEW.applies_from IS DISTINCT FROM OLD.applies_from OR NEW.decided_on IS DISTINCT FROM OLD.decided_on OR NEW.is_correction IS DISTINCT FROM OLD.is_correction)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER governing_version_record_id_stays BEFORE DELETE ON governing_version FOR EACH ROW WHEN (OLD.record_id IS NOT NULL AND NOT OLD.is_correction) EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table(
        "own_duty",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("heading", sa.Text(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.Column("anchor_number", sa.Integer(), nullable=False),
        sa.Column("due_on", sa.Date(), nullable=False),
        sa.Column("recurrence", sa.String(length=40), nullable=False),
        sa.Column("responsible_id", sa.Integer(), nullable=True),
        sa.Column("case_id", sa.Integer(), nullable=True),
        sa.Column("body_id", sa.Integer(), nullable=True),
        sa.Column("proposal", sa.Text(), nullable=False),
        sa.Column("ended_on", sa.Date(), nullable=True),
        sa.CheckConstraint("recurrence IN ('never', 'yearly', 'each_term')", name=op.f("ck_own_duty_recurrence_known")),
        sa.ForeignKeyConstraint(["body_id"], ["body.id"], name=op.f("fk_own_duty_body_id_body")),
        sa.ForeignKeyConstraint(["case_id"], ["case_file.id"], name=op.f("fk_own_duty_case_id_case_file")),
        sa.ForeignKeyConstraint(["responsible_id"], ["person.id"], name=op.f("fk_own_duty_responsible_id_person")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_own_duty")),
    )
    with op.batch_alter_table("own_duty", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_own_duty_case_id"), ["case_id"], unique=False)

    op.create_table(
        "governing_document",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("kind", sa.String(length=40), nullable=False),
        sa.Column("case_id", sa.Integer(), nullable=False),
        sa.Column("is_public", sa.Boolean(), nullable=False),
        sa.Column("repealed_on", sa.Date(), nullable=True),
        sa.Column("repeal_reference", sa.Text(), nullable=False),
        sa.Column("proposed_file_id", sa.Integer(), nullable=True),
        sa.Column("proposed_from", sa.Date(), nullable=True),
        sa.Column("meeting_on", sa.Date(), nullable=True),
        sa.Column("awaiting_record_id", sa.Integer(), nullable=True),
        sa.Column("settled_record_id", sa.Integer(), nullable=True),
        sa.CheckConstraint("kind IN ('charter', 'delegation', 'other')", name=op.f("ck_governing_document_kind_known")),
        sa.ForeignKeyConstraint(
            ["awaiting_record_id"], ["record.id"], name=op.f("fk_governing_document_awaiting_record_id_record")
        ),
        sa.ForeignKeyConstraint(["case_id"], ["case_file.id"], name=op.f("fk_governing_document_case_id_case_file")),
        sa.ForeignKeyConstraint(
            ["proposed_file_id"], ["file_version.id"], name=op.f("fk_governing_document_proposed_file_id_file_version")
        ),
        sa.ForeignKeyConstraint(
            ["settled_record_id"], ["record.id"], name=op.f("fk_governing_document_settled_record_id_record")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_governing_document")),
        sa.UniqueConstraint("case_id", name=op.f("uq_governing_document_case_id")),
    )
    op.create_table(
        "governing_version",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("document_id", sa.Integer(), nullable=False),
        sa.Column("file_version_id", sa.Integer(), nullable=False),
        sa.Column("applies_from", sa.Date(), nullable=False),
        sa.Column("decided_on", sa.Date(), nullable=False),
        sa.Column("record_id", sa.Integer(), nullable=True),
        sa.Column("paragraph_label", sa.Text(), nullable=False),
        sa.Column("reference", sa.Text(), nullable=False),
        sa.Column("is_correction", sa.Boolean(), nullable=False),
        sa.Column("wording_check_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["wording_check_id"], ["own_duty.id"], name=op.f("fk_governing_version_wording_check_id_own_duty")
        ),
        sa.ForeignKeyConstraint(
            ["document_id"], ["governing_document.id"], name=op.f("fk_governing_version_document_id_governing_document")
        ),
        sa.ForeignKeyConstraint(
            ["file_version_id"], ["file_version.id"], name=op.f("fk_governing_version_file_version_id_file_version")
        ),
        sa.ForeignKeyConstraint(["record_id"], ["record.id"], name=op.f("fk_governing_version_record_id_record")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_governing_version")),
    )
    with op.batch_alter_table("governing_version", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_governing_version_document_id"), ["document_id"], unique=False)

    op.create_table(
        "own_duty_done",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("duty_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("due_on", sa.Date(), nullable=False),
        sa.Column("done_on", sa.Date(), nullable=False),
        sa.Column("done_by", sa.Text(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.Column("paragraph_id", sa.Integer(), nullable=True),
        sa.Column("record_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(["duty_id"], ["own_duty.id"], name=op.f("fk_own_duty_done_duty_id_own_duty")),
        sa.ForeignKeyConstraint(
            ["paragraph_id"], ["paragraph.id"], name=op.f("fk_own_duty_done_paragraph_id_paragraph")
        ),
        sa.ForeignKeyConstraint(["record_id"], ["record.id"], name=op.f("fk_own_duty_done_record_id_record")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_own_duty_done")),
        sa.UniqueConstraint("duty_id", "number", name=op.f("uq_own_duty_done_duty_id_number")),
    )
    with op.batch_alter_table("waiting_matter", schema=None) as batch_op:
        batch_op.add_column(sa.Column("own_duty_id", sa.Integer(), nullable=True))
        batch_op.create_unique_constraint(batch_op.f("uq_waiting_matter_own_duty_id_part"), ["own_duty_id", "part"])
        batch_op.create_foreign_key(
            batch_op.f("fk_waiting_matter_own_duty_id_own_duty"), "own_duty", ["own_duty_id"], ["id"]
        )



def downgrade() -> None:
    with op.batch_alter_table("waiting_matter", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_waiting_matter_own_duty_id_own_duty"), type_="foreignkey")
        batch_op.drop_constraint(batch_op.f("uq_waiting_matter_own_duty_id_part"), type_="unique")
        batch_op.drop_column("own_duty_id")

    op.drop_table("own_duty_done")
    with op.batch_alter_table("governing_version", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_governing_version_document_id"))

    op.drop_table("governing_version")
    op.drop_table("governing_document")
    with op.batch_alter_table("own_duty", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_own_duty_case_id"))

    op.drop_table("own_duty")
