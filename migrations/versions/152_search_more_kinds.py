"""search styrdokument, groups' meetings and duties.

Revision: 152, after 151
"""

from __future__ import annotations

from alembic import op

revision = "152"
down_revision = "151"
branch_labels = None
depends_on = None

OLD_KINDS = (
    "'meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', "
    "'initiative', 'report', 'requisition', 'call', 'person', 'published', 'earliermeeting', 'earlierparagraph', 'file'"
)
NEW_KINDS = "'governing', 'groupmeeting', 'duty'"
TABLES = ("search_entry", "search_filling")


def upgrade() -> None:
    """The worker indexes the new kinds, since they have no row in search_filling."""
    allow_kinds(f"{OLD_KINDS}, {NEW_KINDS}")


def downgrade() -> None:
    op.execute(f"DELETE FROM search_word WHERE entry_id IN (SELECT id FROM search_entry WHERE kind IN ({NEW_KINDS}))")
    op.execute(
        "DELETE FROM search_term WHERE word IN "
        "(SELECT word FROM search_term EXCEPT SELECT word FROM search_word EXCEPT SELECT word FROM search_file_word)"
    )
    for table in TABLES:
        op.execute(f"DELETE FROM {table} WHERE kind IN ({NEW_KINDS})")
    allow_kinds(OLD_KINDS)


def allow_kinds(kinds: str) -> None:
    for table in TABLES:
        with op.batch_alter_table(table) as batch_op:
            batch_op.drop_constraint(batch_op.f(f"ck_{table}_kind_known"), type_="check")
            batch_op.create_check_constraint(batch_op.f(f"ck_{table}_kind_known"), f"kind IN ({kinds})")
