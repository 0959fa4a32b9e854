"""keep the words of the log beside it.

Revision: 086, after 085
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '086'
down_revision = '085'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER audit_text_only_erased BEFORE UPDATE OF salt, sentence, details ON audit_text WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'audit_text' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'append-only: audit_text'); END""",
        """CREATE TRIGGER audit_text_no_delete BEFORE DELETE ON audit_text BEGIN SELECT RAISE(ABORT, 'append-only: audit_text'); END""",
        """CREATE TRIGGER audit_text_no_update BEFORE UPDATE OF id ON audit_text BEGIN SELECT RAISE(ABORT, 'append-only: audit_text'); END""",
        """CREATE TRIGGER audit_entry_no_update BEFORE UPDATE OF id, at, user_id, action, subject_type, subject_id, text_sha256 ON audit_entry BEGIN SELECT RAISE(ABORT, 'append-only: audit_entry'); END""",
        """CREATE TRIGGER state_change_only_erased BEFORE UPDATE OF note ON state_change WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'state_change' AND row_id = OLD.id) AND CAST(NEW.note AS TEXT) IN (CAST(OLD.note AS TEXT), '(texten är gallrad)')) BEGIN SELECT RAISE(ABORT, 'append-only: state_change'); END""",
        """CREATE TRIGGER state_change_no_update BEFORE UPDATE OF id, at, user_id, subject_type, subject_id, source, event, target ON state_change BEGIN SELECT RAISE(ABORT, 'append-only: state_change'); END""",
    ],
    "postgresql": [
        """CREATE OR REPLACE FUNCTION klubba_audit_text_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'audit_text' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'append-only: audit_text'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER audit_text_only_erased BEFORE UPDATE OF salt, sentence, details ON audit_text FOR EACH ROW EXECUTE FUNCTION klubba_audit_text_only_erased()""",
        """CREATE TRIGGER audit_text_no_delete BEFORE DELETE ON audit_text FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER audit_text_no_update BEFORE UPDATE OF id ON audit_text FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER audit_text_no_truncate BEFORE TRUNCATE ON audit_text EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER audit_entry_no_update BEFORE UPDATE OF id, at, user_id, action, subject_type, subject_id, text_sha256 ON audit_entry FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_state_change_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'state_change' AND row_id = OLD.id) AND CAST(NEW.note AS TEXT) IN (CAST(OLD.note AS TEXT), '(texten är gallrad)')) THEN RAISE EXCEPTION 'append-only: state_change'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER state_change_only_erased BEFORE UPDATE OF note ON state_change FOR EACH ROW EXECUTE FUNCTION klubba_state_change_only_erased()""",
        """CREATE TRIGGER state_change_no_update BEFORE UPDATE OF id, at, user_id, subject_type, subject_id, source, event, target ON state_change FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table('audit_text',
    sa.Column('id', sa.Integer(), autoincrement=False, nullable=False),
    sa.Column('salt', sa.Text(), nullable=False),
    sa.Column('sentence', sa.Text(), nullable=False),
    sa.Column('details', sa.JSON(), nullable=False),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_audit_text'))
    )
    with op.batch_alter_table('audit_entry', schema=None) as batch_op:
        batch_op.add_column(sa.Column('text_sha256', sa.Text(), nullable=True))



def downgrade() -> None:
    op.execute(
        "UPDATE audit_entry SET sentence = (SELECT t.sentence FROM audit_text t WHERE t.id = audit_entry.id), "
        "details = (SELECT t.details FROM audit_text t WHERE t.id = audit_entry.id) "
        "WHERE id IN (SELECT id FROM audit_text)"
    )
    with op.batch_alter_table('audit_entry', schema=None) as batch_op:
        batch_op.drop_column('text_sha256')

    op.drop_table('audit_text')
