"""move records, link cases and keep attachments.

Revision: 095, after 094
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "095"
down_revision = "094"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER record_move_no_delete BEFORE DELETE ON record_move BEGIN SELECT RAISE(ABORT, 'append-only: record_move'); END""",
        """CREATE TRIGGER record_move_no_update BEFORE UPDATE OF id, from_record_id, to_record_id ON record_move BEGIN SELECT RAISE(ABORT, 'append-only: record_move'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER record_move_no_delete BEFORE DELETE ON record_move FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER record_move_no_update BEFORE UPDATE OF id, from_record_id, to_record_id ON record_move FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER record_move_no_truncate BEFORE TRUNCATE ON record_move EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table(
        "attached_file",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("message_id", sa.Integer(), nullable=False),
        sa.Column("file_version_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["file_version_id"], ["file_version.id"], name=op.f("fk_attached_file_file_version_id_file_version")
        ),
        sa.ForeignKeyConstraint(
            ["message_id"], ["file_version.id"], name=op.f("fk_attached_file_message_id_file_version")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_attached_file")),
        sa.UniqueConstraint("file_version_id", name=op.f("uq_attached_file_file_version_id")),
    )
    with op.batch_alter_table("attached_file", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_attached_file_message_id"), ["message_id"], unique=False)

    op.create_table(
        "case_link",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("first_case_id", sa.Integer(), nullable=False),
        sa.Column("second_case_id", sa.Integer(), nullable=False),
        sa.CheckConstraint("first_case_id < second_case_id", name=op.f("ck_case_link_in_order")),
        sa.ForeignKeyConstraint(["first_case_id"], ["case_file.id"], name=op.f("fk_case_link_first_case_id_case_file")),
        sa.ForeignKeyConstraint(
            ["second_case_id"], ["case_file.id"], name=op.f("fk_case_link_second_case_id_case_file")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_case_link")),
        sa.UniqueConstraint("first_case_id", "second_case_id", name=op.f("uq_case_link_first_case_id_second_case_id")),
    )
    with op.batch_alter_table("case_link", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_case_link_second_case_id"), ["second_case_id"], unique=False)

    op.create_table(
        "record_move",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("from_record_id", sa.Integer(), nullable=False),
        sa.Column("to_record_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["from_record_id"], ["record.id"], name=op.f("fk_record_move_from_record_id_record")),
        sa.ForeignKeyConstraint(["to_record_id"], ["record.id"], name=op.f("fk_record_move_to_record_id_record")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_record_move")),
        sa.UniqueConstraint("from_record_id", name=op.f("uq_record_move_from_record_id")),
        sa.UniqueConstraint("to_record_id", name=op.f("uq_record_move_to_record_id")),
    )


def downgrade() -> None:
    op.drop_table("record_move")
    with op.batch_alter_table("case_link", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_case_link_second_case_id"))

    op.drop_table("case_link")
    with op.batch_alter_table("attached_file", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_attached_file_message_id"))

    op.drop_table("attached_file")
