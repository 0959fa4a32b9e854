"""Store age spans, invoice details and confirmed comparison figures.

Revision: 053, after 052
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "053"
down_revision = "052"
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER payment_request_approved_by_id_kept BEFORE UPDATE OF approved_by_id, checked_by_id, payee, giro, reference, vat_ore ON payment_request WHEN OLD.approved_by_id IS NOT NULL AND (NEW.approved_by_id IS NOT OLD.approved_by_id OR NEW.checked_by_id IS NOT OLD.checked_by_id OR NEW.payee IS NOT OLD.payee OR NEW.giro IS NOT OLD.giro OR NEW.reference IS NOT OLD.reference OR NEW.vat_ore IS NOT OLD.vat_ore) BEGIN SELECT RAISE(ABORT, 'stays once set: payment_request'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER payment_request_approved_by_id_kept BEFORE UPDATE OF approved_by_id, checked_by_id, payee, giro, reference, vat_ore ON payment_request FOR EACH ROW WHEN (OLD.approved_by_id IS NOT NULL AND (NEW.approved_by_id IS DISTINCT FROM OLD.approved_by_id OR NEW.checked_by_id IS DISTINCT FROM OLD.checked_by_id OR NEW.payee IS DISTINCT FROM OLD.payee OR NEW.giro IS DISTINCT FROM OLD.giro OR NEW.reference IS DISTINCT FROM OLD.reference OR NEW.vat_ore IS DISTINCT FROM OLD.vat_ore)) EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def _confirm_years_that_were_over() -> None:
    """Keep comparison figures in use where the year was clearly over.

    That is when the file dates from 1 April or later, when the årsredovisning was due, or when
    the board has adopted that årsredovisning.
    """
    book = sa.table(
        "book",
        sa.column("id", sa.Integer),
        sa.column("content", sa.JSON),
        sa.column("ends_on", sa.Date),
        sa.column("year_index", sa.Integer),
        sa.column("previous_year_confirmed", sa.Boolean),
    )
    connection = op.get_bind()
    adopted = "SELECT year FROM year_document WHERE kind = 'annual' AND adopted_on IS NOT NULL"
    adopted_years = set(connection.scalars(sa.text(adopted)))
    dated = sa.select(book).where(book.c.ends_on.is_not(None), book.c.year_index == 0)
    for row in connection.execute(dated).all():
        year = row.ends_on.year
        latest_day = max(row.content.get("made_on") or "", row.ends_on.isoformat())
        was_over = latest_day >= f"{year}-04-01" or year - 1 in adopted_years
        if was_over and "-1" in row.content["years"]:
            update = book.update().where(book.c.id == row.id)
            connection.execute(update.values(previous_year_confirmed=True))


def upgrade() -> None:
    with op.batch_alter_table('book') as batch_op:
        batch_op.add_column(sa.Column('previous_year_confirmed', sa.Boolean(), nullable=True))

    op.execute('UPDATE book SET previous_year_confirmed = false WHERE previous_year_confirmed IS NULL')
    with op.batch_alter_table('book') as batch_op:
        batch_op.alter_column('previous_year_confirmed',
               existing_type=sa.Boolean(),
               nullable=False)

    _confirm_years_that_were_over()

    with op.batch_alter_table('equivalents_file') as batch_op:
        batch_op.add_column(sa.Column('ages', sa.Text(), nullable=True))

    op.execute("UPDATE equivalents_file SET ages = '20–64' WHERE ages IS NULL")
    with op.batch_alter_table('equivalents_file') as batch_op:
        batch_op.alter_column('ages',
               existing_type=sa.Text(),
               nullable=False)

    with op.batch_alter_table('payment_request') as batch_op:
        batch_op.add_column(sa.Column('invoice_number', sa.Text(), nullable=True))
        batch_op.add_column(sa.Column('vat_ore', sa.BigInteger(), nullable=True))
        batch_op.add_column(sa.Column('project_code', sa.Text(), nullable=True))

    op.execute("UPDATE payment_request SET invoice_number = '' WHERE invoice_number IS NULL")
    op.execute('UPDATE payment_request SET vat_ore = 0 WHERE vat_ore IS NULL')
    op.execute("UPDATE payment_request SET project_code = '' WHERE project_code IS NULL")
    with op.batch_alter_table('payment_request') as batch_op:
        batch_op.alter_column('invoice_number',
               existing_type=sa.Text(),
               nullable=False)
        batch_op.alter_column('vat_ore',
               existing_type=sa.BigInteger(),
               nullable=False)
        batch_op.alter_column('project_code',
               existing_type=sa.Text(),
               nullable=False)



def downgrade() -> None:
    with op.batch_alter_table('payment_request') as batch_op:
        batch_op.drop_column('project_code')
        batch_op.drop_column('vat_ore')
        batch_op.drop_column('invoice_number')

    with op.batch_alter_table('equivalents_file') as batch_op:
        batch_op.drop_column('ages')

    with op.batch_alter_table('book') as batch_op:
        batch_op.drop_column('previous_year_confirmed')

