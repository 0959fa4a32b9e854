"""Let the office add recipients of an extract to a line of the minutes.

Revision: 163, after 162
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "163"
down_revision = "162"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER dispatch_recipient_no_update BEFORE UPDATE OF id, meeting_id, minutes_version_id, paragraph_id, label, position, name, added_to_id ON dispatch_recipient BEGIN SELECT RAISE(ABORT, 'append-only: dispatch_recipient'); END"""
    ],
    "postgresql": [
        """CREATE TRIGGER dispatch_recipient_no_update BEFORE UPDATE OF id, meeting_id, minutes_version_id, paragraph_id, label, position, name, added_to_id ON dispatch_recipient FOR EACH ROW EXECUTE FUNCTION klubba_refuse()"""
    ],
}


def upgrade() -> None:
    with op.batch_alter_table("dispatch_recipient") as batch_op:
        batch_op.add_column(sa.Column("added_to_id", sa.Integer(), nullable=True))
        batch_op.create_foreign_key(
            batch_op.f("fk_dispatch_recipient_added_to_id_dispatch_recipient"),
            "dispatch_recipient",
            ["added_to_id"],
            ["id"],
        )


def downgrade() -> None:
    with op.batch_alter_table("dispatch_recipient") as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_dispatch_recipient_added_to_id_dispatch_recipient"), type_="foreignkey")
        batch_op.drop_column("added_to_id")
