"""Ask a group for opinions by its summons, gather its receipts, and send its report by personal link.

Revision: 160, after 159
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "160"
down_revision = "159"
branch_labels = None
depends_on = None

_FLAGS = {"group_meeting": "is_summoned_elsewhere", "preparation": "awaits_summons", "opinion": "awaits_receipt"}
_EARLIER_KINDS = "'summons', 'cancellation', 'notes'"


def upgrade() -> None:
    for table, name in _FLAGS.items():
        op.add_column(table, sa.Column(name, sa.Boolean(), server_default=sa.false(), nullable=False))
    _allow_kinds(f"{_EARLIER_KINDS}, 'report'")


def downgrade() -> None:
    op.execute("DELETE FROM group_recipient WHERE sending_id IN (SELECT id FROM group_sending WHERE kind = 'report')")
    op.execute("DELETE FROM group_sending WHERE kind = 'report'")
    _allow_kinds(_EARLIER_KINDS)
    for table, name in _FLAGS.items():
        op.drop_column(table, name)


def _allow_kinds(kinds: str) -> None:
    with op.batch_alter_table("group_sending") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_group_sending_kind_known"), type_="check")
        batch_op.create_check_constraint(batch_op.f("ck_group_sending_kind_known"), f"kind IN ({kinds})")
