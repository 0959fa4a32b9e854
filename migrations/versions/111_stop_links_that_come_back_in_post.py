"""Stop the personal links that come back in post, also in what is stored already.

Revision: 111, after 110
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "111"
down_revision = "110"
branch_labels = None
depends_on = None

# Every file that somebody has brought, and what waits in Inkommet. No personal link opens until all are looked through.
_LIST_STORED_POST = """
INSERT INTO unchecked_post (sha256, stops_links, attempts)
SELECT sha256, TRUE, 0 FROM (
    SELECT sha256 FROM inbox_message
    UNION
    SELECT file_version.sha256 FROM file_version JOIN document ON document.id = file_version.document_id
    WHERE (edited_by_hand OR data IS NULL OR CAST(data AS TEXT) = 'null')
        AND substr(media_type, 1, 6) <> 'image/'
        AND document.kind NOT IN ('handlingspaket', 'publicerat_protokoll')
) AS post
"""


def upgrade() -> None:
    op.create_table(
        "returned_link",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key_hash", sa.Text(), nullable=False),
        sa.Column("returned_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_returned_link")),
        sa.UniqueConstraint("key_hash", name=op.f("uq_returned_link_key_hash")),
    )
    op.create_table(
        "unchecked_post",
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("stops_links", sa.Boolean(), nullable=False),
        sa.Column("attempts", sa.Integer(), nullable=False),
        sa.Column("leased_until", sa.DateTime(timezone=True), nullable=True),
        sa.PrimaryKeyConstraint("sha256", name=op.f("pk_unchecked_post")),
    )
    op.execute(_LIST_STORED_POST)


def downgrade() -> None:
    op.drop_table("unchecked_post")
    op.drop_table("returned_link")
