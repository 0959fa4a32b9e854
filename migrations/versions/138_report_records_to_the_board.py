"""Report records to the board.

Revision: 138, after 137
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "138"
down_revision = "137"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("waiting_matter") as batch_op:
        batch_op.add_column(sa.Column("record_id", sa.Integer(), nullable=True))
        batch_op.create_unique_constraint(batch_op.f("uq_waiting_matter_record_id"), ["record_id"])
        batch_op.create_foreign_key(batch_op.f("fk_waiting_matter_record_id_record"), "record", ["record_id"], ["id"])


def downgrade() -> None:
    with op.batch_alter_table("waiting_matter") as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_waiting_matter_record_id_record"), type_="foreignkey")
        batch_op.drop_constraint(batch_op.f("uq_waiting_matter_record_id"), type_="unique")
        batch_op.drop_column("record_id")
