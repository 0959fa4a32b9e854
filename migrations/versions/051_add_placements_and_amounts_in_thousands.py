"""Add placements and amounts in thousands.

Revision: 051, after 050
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "051"
down_revision = "050"
branch_labels = None
depends_on = None

FLAGS = {"book": "places_reviewed", "year_document": "in_thousands"}
SECTIONS = (
    "section IN ('income', 'cost', 'depreciation', 'fin_income', 'fin_cost', 'extraordinary', "
    "'closing', 'fixed_assets', 'receivables', {}'cash', 'equity', 'provisions', 'long_debt', "
    "'liabilities')"
)


def _allow_sections(condition: str) -> None:
    with op.batch_alter_table("book_line") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_book_line_section_known"), type_="check")
        batch_op.create_check_constraint(batch_op.f("ck_book_line_section_known"), condition)


def upgrade() -> None:
    _allow_sections(SECTIONS.format("'placements', "))
    for table, column in FLAGS.items():
        op.add_column(table, sa.Column(column, sa.Boolean(), nullable=True))
        op.execute(sa.table(table, sa.column(column)).update().values({column: sa.false()}))
        with op.batch_alter_table(table) as batch_op:
            batch_op.alter_column(column, existing_type=sa.Boolean(), nullable=False)


def downgrade() -> None:
    for table, column in FLAGS.items():
        with op.batch_alter_table(table) as batch_op:
            batch_op.drop_column(column)
    _allow_sections(SECTIONS.format(""))
