"""Keep waivers, and the agreed last day of an initiative that was ended early.

Revision: 124, after 123
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "124"
down_revision = "123"
branch_labels = None
depends_on = None

TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER waiver_only_erased BEFORE UPDATE OF note ON waiver WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'waiver' AND row_id = OLD.id) AND CAST(NEW.note AS TEXT) IN (CAST(OLD.note AS TEXT), '(texten är gallrad)')) BEGIN SELECT RAISE(ABORT, 'append-only: waiver'); END""",
        """CREATE TRIGGER waiver_no_delete BEFORE DELETE ON waiver BEGIN SELECT RAISE(ABORT, 'append-only: waiver'); END""",
        """CREATE TRIGGER waiver_no_update BEFORE UPDATE OF id, initiative_id, made_on, made_by, text, year, ore ON waiver BEGIN SELECT RAISE(ABORT, 'append-only: waiver'); END""",
    ],
    "postgresql": [
        """
CREATE OR REPLACE FUNCTION klubba_waiver_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'waiver' AND row_id = OLD.id) AND CAST(NEW.note AS TEXT) IN (CAST(OLD.note AS TEXT), '(texten är gallrad)')) THEN RAISE EXCEPTION 'append-only: waiver'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$
""",
        """CREATE TRIGGER waiver_only_erased BEFORE UPDATE OF note ON waiver FOR EACH ROW EXECUTE FUNCTION klubba_waiver_only_erased()""",
        """CREATE TRIGGER waiver_no_delete BEFORE DELETE ON waiver FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER waiver_no_update BEFORE UPDATE OF id, initiative_id, made_on, made_by, text, year, ore ON waiver FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER waiver_no_truncate BEFORE TRUNCATE ON waiver EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table(
        "waiver",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("initiative_id", sa.Integer(), nullable=False),
        sa.Column("note", sa.Text(), nullable=False),
        sa.Column("made_on", sa.Date(), nullable=False),
        sa.Column("made_by", sa.Text(), nullable=False),
        sa.Column("struck_on", sa.Date(), nullable=True),
        sa.Column("text", sa.Text(), nullable=False),
        sa.Column("year", sa.Integer(), nullable=False),
        sa.Column("ore", sa.BigInteger(), nullable=False),
        sa.CheckConstraint("ore > 0", name=op.f("ck_waiver_positive")),
        sa.ForeignKeyConstraint(["initiative_id"], ["initiative.id"], name=op.f("fk_waiver_initiative_id_initiative")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_waiver")),
    )
    op.create_index(op.f("ix_waiver_initiative_id"), "waiver", ["initiative_id"])
    op.add_column("initiative", sa.Column("agreed_ends_on", sa.Date(), nullable=True))


def downgrade() -> None:
    op.drop_column("initiative", "agreed_ends_on")
    op.drop_table("waiver")
