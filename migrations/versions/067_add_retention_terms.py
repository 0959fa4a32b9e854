"""add retention terms.

Revision: 067, after 066
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "067"
down_revision = "066"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER audit_entry_only_erased BEFORE UPDATE OF actor_name, sentence, details ON audit_entry WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'audit_entry' AND row_id = OLD.id) AND CAST(NEW.actor_name AS TEXT) IN (CAST(OLD.actor_name AS TEXT), '(namnet är gallrat)') AND CAST(NEW.sentence AS TEXT) IN (CAST(OLD.sentence AS TEXT), '(texten är gallrad)') AND CAST(NEW.details AS TEXT) IN (CAST(OLD.details AS TEXT), '{}')) BEGIN SELECT RAISE(ABORT, 'append-only: audit_entry'); END""",
        """CREATE TRIGGER audit_entry_no_update BEFORE UPDATE OF id, at, user_id, action, subject_type, subject_id ON audit_entry BEGIN SELECT RAISE(ABORT, 'append-only: audit_entry'); END""",
    ],
    "postgresql": [
        """CREATE OR REPLACE FUNCTION klubba_audit_entry_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'audit_entry' AND row_id = OLD.id) AND CAST(NEW.actor_name AS TEXT) IN (CAST(OLD.actor_name AS TEXT), '(namnet är gallrat)') AND CAST(NEW.sentence AS TEXT) IN (CAST(OLD.sentence AS TEXT), '(texten är gallrad)') AND CAST(NEW.details AS TEXT) IN (CAST(OLD.details AS TEXT), '{}')) THEN RAISE EXCEPTION 'append-only: audit_entry'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER audit_entry_only_erased BEFORE UPDATE OF actor_name, sentence, details ON audit_entry FOR EACH ROW EXECUTE FUNCTION klubba_audit_entry_only_erased()""",
        """CREATE TRIGGER audit_entry_no_update BEFORE UPDATE OF id, at, user_id, action, subject_type, subject_id ON audit_entry FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table('retention_term',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('kind', sa.String(length=40), nullable=False),
    sa.Column('years', sa.Integer(), nullable=False),
    sa.Column('decision', sa.Text(), nullable=False),
    sa.Column('decided_on', sa.Date(), nullable=False),
    sa.CheckConstraint("kind IN ('kallelser', 'rekvisitioner', 'ovriga-arenden', 'utlamnanden', 'e-post', 'utkast')", name=op.f('ck_retention_term_kind_known')),
    sa.CheckConstraint("years > 0 AND decision <> ''", name=op.f('ck_retention_term_is_decided')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_retention_term')),
    sa.UniqueConstraint('kind', name=op.f('uq_retention_term_kind'))
    )
    with op.batch_alter_table('association', schema=None) as batch_op:
        batch_op.add_column(sa.Column('disposal_review_year', sa.Integer(), nullable=True))



def downgrade() -> None:
    with op.batch_alter_table('association', schema=None) as batch_op:
        batch_op.drop_column('disposal_review_year')

    op.drop_table('retention_term')
