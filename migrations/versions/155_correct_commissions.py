"""Correct commissions.

Revision: 155, after 154
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "155"
down_revision = "154"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("commission") as batch:
        batch.add_column(sa.Column("named_person_id", sa.Integer(), nullable=True))
        batch.add_column(sa.Column("correction_id", sa.Integer(), nullable=True))
        batch.create_foreign_key("fk_commission_named_person_id_person", "person", ["named_person_id"], ["id"])
        batch.create_foreign_key("fk_commission_correction_id_correction", "correction", ["correction_id"], ["id"])


def downgrade() -> None:
    with op.batch_alter_table("commission") as batch:
        batch.drop_constraint("fk_commission_correction_id_correction", type_="foreignkey")
        batch.drop_constraint("fk_commission_named_person_id_person", type_="foreignkey")
        batch.drop_column("correction_id")
        batch.drop_column("named_person_id")
