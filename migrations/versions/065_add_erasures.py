"""add erasures.

Revision: 065, after 064
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "065"
down_revision = "064"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER erasure_no_delete BEFORE DELETE ON erasure BEGIN SELECT RAISE(ABORT, 'append-only: erasure'); END""",
        """CREATE TRIGGER erasure_no_update BEFORE UPDATE OF id, erased_at, erased_by, subject, ground, reference ON erasure BEGIN SELECT RAISE(ABORT, 'append-only: erasure'); END""",
        """CREATE TRIGGER audit_entry_only_erased BEFORE UPDATE OF sentence, details ON audit_entry WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'audit_entry' AND row_id = OLD.id) AND CAST(NEW.sentence AS TEXT) IN (CAST(OLD.sentence AS TEXT), '(texten är gallrad)') AND CAST(NEW.details AS TEXT) IN (CAST(OLD.details AS TEXT), '{}')) BEGIN SELECT RAISE(ABORT, 'append-only: audit_entry'); END""",
        """CREATE TRIGGER audit_entry_no_update BEFORE UPDATE OF id, at, user_id, actor_name, action, subject_type, subject_id ON audit_entry BEGIN SELECT RAISE(ABORT, 'append-only: audit_entry'); END""",
        """CREATE TRIGGER release_only_erased BEFORE UPDATE OF found_in, reason ON release WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'release' AND row_id = OLD.id) AND CAST(NEW.found_in AS TEXT) IN (CAST(OLD.found_in AS TEXT), '(texten är gallrad)') AND CAST(NEW.reason AS TEXT) IN (CAST(OLD.reason AS TEXT), '(texten är gallrad)')) BEGIN SELECT RAISE(ABORT, 'append-only: release'); END""",
        """CREATE TRIGGER release_no_update BEFORE UPDATE OF id, key, what, decided_at, decided_by ON release BEGIN SELECT RAISE(ABORT, 'append-only: release'); END""",
        """CREATE TRIGGER erased_row_no_delete BEFORE DELETE ON erased_row BEGIN SELECT RAISE(ABORT, 'append-only: erased_row'); END""",
        """CREATE TRIGGER erased_row_no_update BEFORE UPDATE OF id, erasure_id, table_name, row_id, sha256_before, sha256_after ON erased_row BEGIN SELECT RAISE(ABORT, 'append-only: erased_row'); END""",
        """CREATE TRIGGER file_version_only_erased BEFORE UPDATE OF filename, media_type, sha256, size, data ON file_version WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'file_version' AND row_id = OLD.id) AND CAST(NEW.filename AS TEXT) IN (CAST(OLD.filename AS TEXT), 'Gallrad fil.txt') AND CAST(NEW.media_type AS TEXT) IN (CAST(OLD.media_type AS TEXT), 'text/plain')) BEGIN SELECT RAISE(ABORT, 'append-only: file_version'); END""",
        """CREATE TRIGGER file_version_no_update BEFORE UPDATE OF id, document_id, number, edited_by_hand, created_at, created_by ON file_version BEGIN SELECT RAISE(ABORT, 'append-only: file_version'); END""",
        """CREATE TRIGGER goal_only_erased BEFORE UPDATE OF result, comment ON goal WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'goal' AND row_id = OLD.id) AND CAST(NEW.result AS TEXT) IN (CAST(OLD.result AS TEXT), '(texten är gallrad)') AND CAST(NEW.comment AS TEXT) IN (CAST(OLD.comment AS TEXT), '(texten är gallrad)')) BEGIN SELECT RAISE(ABORT, 'append-only: goal'); END""",
        """CREATE TRIGGER goal_no_update BEFORE UPDATE OF id, batch_id, text, indicator, target, measure, value, whole, verdict ON goal BEGIN SELECT RAISE(ABORT, 'append-only: goal'); END""",
        """CREATE TRIGGER application_submission_only_erased BEFORE UPDATE OF content ON application_submission WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'application_submission' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'append-only: application_submission'); END""",
        """CREATE TRIGGER application_submission_no_update BEFORE UPDATE OF id, application_id, number, form_version, own_form, sha256, submitted_at, submitted_by, file_version_id ON application_submission BEGIN SELECT RAISE(ABORT, 'append-only: application_submission'); END""",
        """CREATE TRIGGER report_version_only_erased BEFORE UPDATE OF answers ON report_version WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'report_version' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'append-only: report_version'); END""",
        """CREATE TRIGGER report_version_no_update BEFORE UPDATE OF id, report_id, number, batch_id, file_version_id ON report_version BEGIN SELECT RAISE(ABORT, 'append-only: report_version'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER erasure_no_delete BEFORE DELETE ON erasure FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER erasure_no_update BEFORE UPDATE OF id, erased_at, erased_by, subject, ground, reference ON erasure FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER erasure_no_truncate BEFORE TRUNCATE ON erasure EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_audit_entry_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'audit_entry' AND row_id = OLD.id) AND CAST(NEW.sentence AS TEXT) IN (CAST(OLD.sentence AS TEXT), '(texten är gallrad)') AND CAST(NEW.details AS TEXT) IN (CAST(OLD.details AS TEXT), '{}')) THEN RAISE EXCEPTION 'append-only: audit_entry'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER audit_entry_only_erased BEFORE UPDATE OF sentence, details ON audit_entry FOR EACH ROW EXECUTE FUNCTION klubba_audit_entry_only_erased()""",
        """CREATE TRIGGER audit_entry_no_update BEFORE UPDATE OF id, at, user_id, actor_name, action, subject_type, subject_id ON audit_entry FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_release_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'release' AND row_id = OLD.id) AND CAST(NEW.found_in AS TEXT) IN (CAST(OLD.found_in AS TEXT), '(texten är gallrad)') AND CAST(NEW.reason AS TEXT) IN (CAST(OLD.reason AS TEXT), '(texten är gallrad)')) THEN RAISE EXCEPTION 'append-only: release'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER release_only_erased BEFORE UPDATE OF found_in, reason ON release FOR EACH ROW EXECUTE FUNCTION klubba_release_only_erased()""",
        """CREATE TRIGGER release_no_update BEFORE UPDATE OF id, key, what, decided_at, decided_by ON release FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER erased_row_no_delete BEFORE DELETE ON erased_row FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER erased_row_no_update BEFORE UPDATE OF id, erasure_id, table_name, row_id, sha256_before, sha256_after ON erased_row FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER erased_row_no_truncate BEFORE TRUNCATE ON erased_row EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_file_version_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'file_version' AND row_id = OLD.id) AND CAST(NEW.filename AS TEXT) IN (CAST(OLD.filename AS TEXT), 'Gallrad fil.txt') AND CAST(NEW.media_type AS TEXT) IN (CAST(OLD.media_type AS TEXT), 'text/plain')) THEN RAISE EXCEPTION 'append-only: file_version'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER file_version_only_erased BEFORE UPDATE OF filename, media_type, sha256, size, data ON file_version FOR EACH ROW EXECUTE FUNCTION klubba_file_version_only_erased()""",
        """CREATE TRIGGER file_version_no_update BEFORE UPDATE OF id, document_id, number, edited_by_hand, created_at, created_by ON file_version FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_goal_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'goal' AND row_id = OLD.id) AND CAST(NEW.result AS TEXT) IN (CAST(OLD.result AS TEXT), '(texten är gallrad)') AND CAST(NEW.comment AS TEXT) IN (CAST(OLD.comment AS TEXT), '(texten är gallrad)')) THEN RAISE EXCEPTION 'append-only: goal'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER goal_only_erased BEFORE UPDATE OF result, comment ON goal FOR EACH ROW EXECUTE FUNCTION klubba_goal_only_erased()""",
        """CREATE TRIGGER goal_no_update BEFORE UPDATE OF id, batch_id, text, indicator, target, measure, value, whole, verdict ON goal FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_application_submission_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'application_submission' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'append-only: application_submission'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER application_submission_only_erased BEFORE UPDATE OF content ON application_submission FOR EACH ROW EXECUTE FUNCTION klubba_application_submission_only_erased()""",
        """CREATE TRIGGER application_submission_no_update BEFORE UPDATE OF id, application_id, number, form_version, own_form, sha256, submitted_at, submitted_by, file_version_id ON application_submission FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_report_version_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'report_version' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'append-only: report_version'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER report_version_only_erased BEFORE UPDATE OF answers ON report_version FOR EACH ROW EXECUTE FUNCTION klubba_report_version_only_erased()""",
        """CREATE TRIGGER report_version_no_update BEFORE UPDATE OF id, report_id, number, batch_id, file_version_id ON report_version FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table(
        "erasure",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("erased_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("erased_by", sa.Text(), nullable=False),
        sa.Column("subject", sa.Text(), nullable=False),
        sa.Column("ground", sa.Text(), nullable=False),
        sa.Column("reference", sa.Text(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_erasure")),
    )
    op.create_table(
        "pending_cleanup",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("sha256", sa.Text(), nullable=True),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_pending_cleanup")),
    )
    op.create_table(
        "erased_row",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("erasure_id", sa.Integer(), nullable=False),
        sa.Column("table_name", sa.Text(), nullable=False),
        sa.Column("row_id", sa.Integer(), nullable=False),
        sa.Column("sha256_before", sa.Text(), nullable=False),
        sa.Column("sha256_after", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["erasure_id"], ["erasure.id"], name=op.f("fk_erased_row_erasure_id_erasure")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_erased_row")),
    )
    with op.batch_alter_table("erased_row", schema=None) as batch_op:
        batch_op.create_index(
            batch_op.f("ix_erased_row_table_name_row_id"), ["table_name", "row_id"], unique=False
        )

    with op.batch_alter_table("record", schema=None) as batch_op:
        batch_op.add_column(sa.Column("erased_at", sa.DateTime(timezone=True), nullable=True))


def downgrade() -> None:
    with op.batch_alter_table("record", schema=None) as batch_op:
        batch_op.drop_column("erased_at")

    with op.batch_alter_table("erased_row", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_erased_row_table_name_row_id"))

    op.drop_table("erased_row")
    op.drop_table("pending_cleanup")
    op.drop_table("erasure")
