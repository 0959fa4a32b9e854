"""Store which features are hidden, and whether the first steps are shown.

Revision: 054, after 053
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "054"
down_revision = "053"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("association") as batch_op:
        batch_op.add_column(sa.Column("hidden_features", sa.JSON(), nullable=True))
        batch_op.add_column(sa.Column("shows_first_steps", sa.Boolean(), nullable=True))

    # Every feature stays on. The first steps used to end with the first summons: they do not return.
    op.execute(
        "UPDATE association SET hidden_features = '[]', shows_first_steps = NOT EXISTS "
        "(SELECT 1 FROM meeting WHERE state NOT IN ('planned', 'drafting', 'cancelled'))"
    )
    with op.batch_alter_table("association") as batch_op:
        batch_op.alter_column("hidden_features", existing_type=sa.JSON(), nullable=False)
        batch_op.alter_column("shows_first_steps", existing_type=sa.Boolean(), nullable=False)


def downgrade() -> None:
    with op.batch_alter_table("association") as batch_op:
        batch_op.drop_column("shows_first_steps")
        batch_op.drop_column("hidden_features")
