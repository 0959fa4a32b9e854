"""Add pictures and several audit reports.

Revision: 052, after 051
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "052"
down_revision = "051"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "audit_report",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("document_id", sa.Integer(), nullable=False),
        sa.Column("auditor", sa.Text(), nullable=False),
        sa.Column("dated_on", sa.Date(), nullable=False),
        sa.Column("file_id", sa.Integer(), nullable=False),
        sa.Column("published_on", sa.Date(), nullable=True),
        sa.ForeignKeyConstraint(
            ["document_id"],
            ["year_document.id"],
            name=op.f("fk_audit_report_document_id_year_document"),
        ),
        sa.ForeignKeyConstraint(
            ["file_id"], ["file_version.id"], name=op.f("fk_audit_report_file_id_file_version")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_audit_report")),
    )
    with op.batch_alter_table("audit_report", schema=None) as batch_op:
        batch_op.create_index(
            batch_op.f("ix_audit_report_document_id"), ["document_id"], unique=False
        )

    op.create_table(
        "year_picture",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("document_id", sa.Integer(), nullable=False),
        sa.Column("section_id", sa.Integer(), nullable=True),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("file_id", sa.Integer(), nullable=False),
        sa.Column("width", sa.Integer(), nullable=False),
        sa.Column("height", sa.Integer(), nullable=False),
        sa.Column("alt_text", sa.Text(), nullable=False),
        sa.Column("caption", sa.Text(), nullable=False),
        sa.CheckConstraint("alt_text <> ''", name=op.f("ck_year_picture_has_alt_text")),
        sa.ForeignKeyConstraint(
            ["document_id"],
            ["year_document.id"],
            name=op.f("fk_year_picture_document_id_year_document"),
        ),
        sa.ForeignKeyConstraint(
            ["file_id"], ["file_version.id"], name=op.f("fk_year_picture_file_id_file_version")
        ),
        sa.ForeignKeyConstraint(
            ["section_id"],
            ["year_section.id"],
            name=op.f("fk_year_picture_section_id_year_section"),
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_year_picture")),
    )
    with op.batch_alter_table("year_picture", schema=None) as batch_op:
        batch_op.create_index(
            batch_op.f("ix_year_picture_document_id"), ["document_id"], unique=False
        )

    with op.batch_alter_table("year_document", schema=None) as batch_op:
        batch_op.add_column(sa.Column("initiative_reviews", sa.JSON(), nullable=True))

    op.execute(
        "UPDATE year_document SET initiative_reviews = '{}' WHERE initiative_reviews IS NULL"
    )
    with op.batch_alter_table("year_document", schema=None) as batch_op:
        batch_op.alter_column("initiative_reviews", existing_type=sa.JSON(), nullable=False)

    op.execute(
        "INSERT INTO audit_report (document_id, auditor, dated_on, file_id) "
        "SELECT id, COALESCE((SELECT MIN(record.counterpart) FROM record "
        "JOIN record_file ON record_file.record_id = record.id "
        "WHERE record_file.file_version_id = year_document.audit_id AND record.direction = 'in'), "
        "'Revisorerna'), audited_on, audit_id FROM year_document WHERE audit_id IS NOT NULL "
        "ORDER BY id"
    )


def downgrade() -> None:
    with op.batch_alter_table("year_document", schema=None) as batch_op:
        batch_op.drop_column("initiative_reviews")

    with op.batch_alter_table("year_picture", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_year_picture_document_id"))

    op.drop_table("year_picture")
    with op.batch_alter_table("audit_report", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_audit_report_document_id"))

    op.drop_table("audit_report")
