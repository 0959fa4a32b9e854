"""Let a signed agreement's day and scan be corrected, and a commission's report be taken back.

Revision: 158, after 157
"""

from __future__ import annotations

from alembic import op

revision = "158"
down_revision = "157"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """DROP TRIGGER agreement_signed_on_kept""",
        """DROP TRIGGER agreement_signed_on_stays""",
        """DROP TRIGGER commission_reported_on_kept""",
        """DROP TRIGGER commission_reported_on_stays""",
        """DROP TRIGGER commission_reported_on_only_erased""",
        """CREATE TRIGGER agreement_signed_by_kept BEFORE UPDATE OF signed_by, state, application_id, terms, terms_blocks, file_version_id, moved_in ON agreement WHEN OLD.signed_by IS NOT NULL AND NOT OLD.moved_in AND (NEW.signed_by IS NOT OLD.signed_by OR NEW.state IS NOT OLD.state OR NEW.application_id IS NOT OLD.application_id OR NEW.terms IS NOT OLD.terms OR NEW.terms_blocks IS NOT OLD.terms_blocks OR NEW.file_version_id IS NOT OLD.file_version_id OR NEW.moved_in IS NOT OLD.moved_in) BEGIN SELECT RAISE(ABORT, 'stays once set: agreement'); END""",
        """CREATE TRIGGER agreement_signed_by_stays BEFORE DELETE ON agreement WHEN OLD.signed_by IS NOT NULL AND NOT OLD.moved_in BEGIN SELECT RAISE(ABORT, 'stays once set: agreement'); END""",
        """CREATE TRIGGER commission_record_id_kept BEFORE UPDATE OF record_id, reported_on, reported_by, what, to_words, due_on, paragraph_id ON commission WHEN OLD.record_id IS NOT NULL AND (NEW.record_id IS NOT OLD.record_id OR NEW.reported_on IS NOT OLD.reported_on OR NEW.reported_by IS NOT OLD.reported_by OR NEW.what IS NOT OLD.what OR NEW.to_words IS NOT OLD.to_words OR NEW.due_on IS NOT OLD.due_on OR NEW.paragraph_id IS NOT OLD.paragraph_id) BEGIN SELECT RAISE(ABORT, 'stays once set: commission'); END""",
        """CREATE TRIGGER commission_record_id_stays BEFORE DELETE ON commission WHEN OLD.record_id IS NOT NULL BEGIN SELECT RAISE(ABORT, 'stays once set: commission'); END""",
        """CREATE TRIGGER commission_record_id_only_erased BEFORE UPDATE OF report ON commission WHEN NOT (NOT (OLD.record_id IS NOT NULL) OR (COALESCE(CAST(NEW.report AS TEXT), '') = COALESCE(CAST(OLD.report AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'commission' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'stays once set: commission'); END""",
    ],
    "postgresql": [
        """DROP TRIGGER agreement_signed_on_kept""",
        """DROP TRIGGER agreement_signed_on_stays""",
        """DROP TRIGGER commission_reported_on_kept""",
        """DROP TRIGGER commission_reported_on_stays""",
        """DROP FUNCTION klubba_commission_reported_on_only_erased""",
        """DROP TRIGGER commission_reported_on_only_erased""",
        """CREATE TRIGGER agreement_signed_by_kept BEFORE UPDATE OF signed_by, state, application_id, terms, terms_blocks, file_version_id, moved_in ON agreement FOR EACH ROW WHEN (OLD.signed_by IS NOT NULL AND NOT OLD.moved_in AND (NEW.signed_by IS DISTINCT FROM OLD.signed_by OR NEW.state IS DISTINCT FROM OLD.state OR NEW.application_id IS DISTINCT FROM OLD.application_id OR NEW.terms IS DISTINCT FROM OLD.terms OR NEW.terms_blocks::text IS DISTINCT FROM OLD.terms_blocks::text OR NEW.file_version_id IS DISTINCT FROM OLD.file_version_id OR NEW.moved_in IS DISTINCT FROM OLD.moved_in)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER agreement_signed_by_stays BEFORE DELETE ON agreement FOR EACH ROW WHEN (OLD.signed_by IS NOT NULL AND NOT OLD.moved_in) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER commission_record_id_kept BEFORE UPDATE OF record_id, reported_on, reported_by, what, to_words, due_on, paragraph_id ON commission FOR EACH ROW WHEN (OLD.record_id IS NOT NULL AND (NEW.record_id IS DISTINCT FROM OLD.record_id OR NEW.reported_on IS DISTINCT FROM OLD.reported_on OR NEW.reported_by IS DISTINCT FROM OLD.reported_by OR NEW.what IS DISTINCT FROM OLD.what OR NEW.to_words IS DISTINCT FROM OLD.to_words OR NEW.due_on IS DISTINCT FROM OLD.due_on OR NEW.paragraph_id IS DISTINCT FROM OLD.paragraph_id)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER commission_record_id_stays BEFORE DELETE ON commission FOR EACH ROW WHEN (OLD.record_id IS NOT NULL) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_commission_record_id_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (NOT (OLD.record_id IS NOT NULL) OR (COALESCE(CAST(NEW.report AS TEXT), '') = COALESCE(CAST(OLD.report AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'commission' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'stays once set: commission'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER commission_record_id_only_erased BEFORE UPDATE OF report ON commission FOR EACH ROW EXECUTE FUNCTION klubba_commission_record_id_only_erased()""",
    ],
}


def upgrade() -> None:
    with op.batch_alter_table("initiative") as batch:
        batch.drop_constraint("fk_initiative_signed_agreement", type_="foreignkey")
        batch.create_foreign_key(
            "fk_initiative_signed_agreement",
            "agreement",
            ["agreement_id", "agreement_signed_on"],
            ["id", "signed_on"],
            onupdate="CASCADE",
        )


def downgrade() -> None:
    with op.batch_alter_table("initiative") as batch:
        batch.drop_constraint("fk_initiative_signed_agreement", type_="foreignkey")
        batch.create_foreign_key(
            "fk_initiative_signed_agreement", "agreement", ["agreement_id", "agreement_signed_on"], ["id", "signed_on"]
        )
