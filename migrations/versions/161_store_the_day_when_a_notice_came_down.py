"""Store the day when a notice came down.

Revision: 161, after 160
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "161"
down_revision = "160"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER posting_down_on_kept BEFORE UPDATE OF down_on ON posting WHEN OLD.down_on IS NOT NULL AND (NEW.down_on IS NOT OLD.down_on) BEGIN SELECT RAISE(ABORT, 'stays once set: posting'); END""",
        """CREATE TRIGGER posting_down_on_stays BEFORE DELETE ON posting WHEN OLD.down_on IS NOT NULL BEGIN SELECT RAISE(ABORT, 'stays once set: posting'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER posting_down_on_kept BEFORE UPDATE OF down_on ON posting FOR EACH ROW WHEN (OLD.down_on IS NOT NULL AND (NEW.down_on IS DISTINCT FROM OLD.down_on)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER posting_down_on_stays BEFORE DELETE ON posting FOR EACH ROW WHEN (OLD.down_on IS NOT NULL) EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    with op.batch_alter_table("posting", schema=None) as batch_op:
        batch_op.add_column(sa.Column("down_on", sa.Date(), nullable=True))

    # Until now the day stood only in the closing proof.
    stated = "file_version.data ->> 'anslaget_togs_ned'"
    is_sqlite = op.get_bind().dialect.name == "sqlite"
    day = "json_extract(file_version.data, '$.anslaget_togs_ned')" if is_sqlite else f"CAST({stated} AS date)"
    op.execute(
        f"UPDATE posting SET down_on = (SELECT {day} FROM file_version WHERE file_version.id = closing_proof_id) "
        "WHERE closing_proof_id IS NOT NULL AND broken_at IS NULL"
    )


def downgrade() -> None:
    with op.batch_alter_table("posting", schema=None) as batch_op:
        batch_op.drop_column("down_on")
