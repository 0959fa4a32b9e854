"""Keep an own project's name and direction only in its initiative, with the names that it has had.

Revision: 105, after 104
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "105"
down_revision = "104"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("initiative", sa.Column("former_names", sa.JSON(), nullable=True))
    op.execute("UPDATE initiative SET former_names = '[]'")
    with op.batch_alter_table("initiative") as batch_op:
        batch_op.alter_column("former_names", existing_type=sa.JSON(), nullable=False)
    with op.batch_alter_table("activity") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_activity_direction_known"), type_="check")
        batch_op.drop_column("direction")
        batch_op.drop_column("name")


def downgrade() -> None:
    op.add_column("activity", sa.Column("name", sa.Text(), nullable=True))
    op.add_column("activity", sa.Column("direction", sa.String(length=40), nullable=True))
    for column, default in (("name", ""), ("direction", "individual")):
        op.execute(
            f"UPDATE activity SET {column} = coalesce("  # noqa: S608
            f"(SELECT {column} FROM initiative WHERE activity_id = activity.id), "
            f"(SELECT {column} FROM application WHERE id = activity.application_id), '{default}')"
        )
    with op.batch_alter_table("activity") as batch_op:
        batch_op.alter_column("name", existing_type=sa.Text(), nullable=False)
        batch_op.alter_column("direction", existing_type=sa.String(length=40), nullable=False)
        batch_op.create_check_constraint(
            batch_op.f("ck_activity_direction_known"), "direction IN ('individual', 'structural')"
        )
    with op.batch_alter_table("initiative") as batch_op:
        batch_op.drop_column("former_names")
