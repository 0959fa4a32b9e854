"""let a rättelse correct the first page of the minutes.

Revision: 145, after 144
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "145"
down_revision = "144"
branch_labels = None
depends_on = None

TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER correction_no_update BEFORE UPDATE OF id, meeting_id, paragraph_id, minutes_version_id, number, was, should_be, reason, made_by_id, made_by, made_at, file_version_id, sha256, assurance, first_page ON correction BEGIN SELECT RAISE(ABORT, 'append-only: correction'); END""",
        """CREATE TRIGGER correction_proposal_no_update BEFORE UPDATE OF id, paragraph_id, ruling, was, should_be, reason, sha256, first_page ON correction_proposal BEGIN SELECT RAISE(ABORT, 'append-only: correction_proposal'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER correction_no_update BEFORE UPDATE OF id, meeting_id, paragraph_id, minutes_version_id, number, was, should_be, reason, made_by_id, made_by, made_at, file_version_id, sha256, assurance, first_page ON correction FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER correction_proposal_no_update BEFORE UPDATE OF id, paragraph_id, ruling, was, should_be, reason, sha256, first_page ON correction_proposal FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    for table in ("correction", "correction_proposal"):
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.add_column(sa.Column("first_page", sa.JSON(none_as_null=True), nullable=True))


def downgrade() -> None:
    for table in ("correction", "correction_proposal"):
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.drop_column("first_page")
