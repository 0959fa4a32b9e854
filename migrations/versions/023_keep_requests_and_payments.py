"""keep requests and payments.

Revision: 023, after 022
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '023'
down_revision = '022'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER payment_list_no_delete BEFORE DELETE ON payment_list BEGIN SELECT RAISE(ABORT, 'append-only: payment_list'); END""",
        """CREATE TRIGGER payment_list_no_update BEFORE UPDATE OF id, number, made_on, made_by ON payment_list BEGIN SELECT RAISE(ABORT, 'append-only: payment_list'); END""",
        """CREATE TRIGGER payment_request_approved_by_id_kept BEFORE UPDATE OF approved_by_id, checked_by_id, payee, giro, reference ON payment_request WHEN OLD.approved_by_id IS NOT NULL AND (NEW.approved_by_id IS NOT OLD.approved_by_id OR NEW.checked_by_id IS NOT OLD.checked_by_id OR NEW.payee IS NOT OLD.payee OR NEW.giro IS NOT OLD.giro OR NEW.reference IS NOT OLD.reference) BEGIN SELECT RAISE(ABORT, 'stays once set: payment_request'); END""",
        """CREATE TRIGGER payment_request_approved_by_id_stays BEFORE DELETE ON payment_request WHEN OLD.approved_by_id IS NOT NULL BEGIN SELECT RAISE(ABORT, 'stays once set: payment_request'); END""",
        """CREATE TRIGGER repayment_claim_no_delete BEFORE DELETE ON repayment_claim BEGIN SELECT RAISE(ABORT, 'append-only: repayment_claim'); END""",
        """CREATE TRIGGER repayment_claim_no_update BEFORE UPDATE OF id, initiative_id, ore, giro, note, made_on, due_on ON repayment_claim BEGIN SELECT RAISE(ABORT, 'append-only: repayment_claim'); END""",
        """CREATE TRIGGER payment_no_delete BEFORE DELETE ON payment BEGIN SELECT RAISE(ABORT, 'append-only: payment'); END""",
        """CREATE TRIGGER payment_no_update BEFORE UPDATE OF id, initiative_id, kind, request_id, claim_id, note, made_on, made_by ON payment BEGIN SELECT RAISE(ABORT, 'append-only: payment'); END""",
        """CREATE TRIGGER payment_list_id_kept BEFORE UPDATE OF list_id ON payment WHEN OLD.list_id IS NOT NULL AND (NEW.list_id IS NOT OLD.list_id) BEGIN SELECT RAISE(ABORT, 'stays once set: payment'); END""",
        """CREATE TRIGGER payment_list_id_stays BEFORE DELETE ON payment WHEN OLD.list_id IS NOT NULL BEGIN SELECT RAISE(ABORT, 'stays once set: payment'); END""",
        """CREATE TRIGGER payment_part_no_delete BEFORE DELETE ON payment_part BEGIN SELECT RAISE(ABORT, 'append-only: payment_part'); END""",
        """CREATE TRIGGER payment_part_no_update BEFORE UPDATE OF id, payment_id, application_id, text, year, ore ON payment_part BEGIN SELECT RAISE(ABORT, 'append-only: payment_part'); END""",
        """CREATE TRIGGER line_change_no_delete BEFORE DELETE ON line_change BEGIN SELECT RAISE(ABORT, 'append-only: line_change'); END""",
        """CREATE TRIGGER line_change_no_update BEFORE UPDATE OF id, initiative_id, target, payment_id, note, made_on, made_by, text, year, ore ON line_change BEGIN SELECT RAISE(ABORT, 'append-only: line_change'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER payment_list_no_delete BEFORE DELETE ON payment_list FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_list_no_update BEFORE UPDATE OF id, number, made_on, made_by ON payment_list FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_list_no_truncate BEFORE TRUNCATE ON payment_list EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_request_approved_by_id_kept BEFORE UPDATE OF approved_by_id, checked_by_id, payee, giro, reference ON payment_request FOR EACH ROW WHEN (OLD.approved_by_id IS NOT NULL AND (NEW.approved_by_id IS DISTINCT FROM OLD.approved_by_id OR NEW.checked_by_id IS DISTINCT FROM OLD.checked_by_id OR NEW.payee IS DISTINCT FROM OLD.payee OR NEW.giro IS DISTINCT FROM OLD.giro OR NEW.reference IS DISTINCT FROM OLD.reference)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_request_approved_by_id_stays BEFORE DELETE ON payment_request FOR EACH ROW WHEN (OLD.approved_by_id IS NOT NULL) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER repayment_claim_no_delete BEFORE DELETE ON repayment_claim FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER repayment_claim_no_update BEFORE UPDATE OF id, initiative_id, ore, giro, note, made_on, due_on ON repayment_claim FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER repayment_claim_no_truncate BEFORE TRUNCATE ON repayment_claim EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_no_delete BEFORE DELETE ON payment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_no_update BEFORE UPDATE OF id, initiative_id, kind, request_id, claim_id, note, made_on, made_by ON payment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_no_truncate BEFORE TRUNCATE ON payment EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_list_id_kept BEFORE UPDATE OF list_id ON payment FOR EACH ROW WHEN (OLD.list_id IS NOT NULL AND (NEW.list_id IS DISTINCT FROM OLD.list_id)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_list_id_stays BEFORE DELETE ON payment FOR EACH ROW WHEN (OLD.list_id IS NOT NULL) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_part_no_delete BEFORE DELETE ON payment_part FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_part_no_update BEFORE UPDATE OF id, payment_id, application_id, text, year, ore ON payment_part FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER payment_part_no_truncate BEFORE TRUNCATE ON payment_part EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER line_change_no_delete BEFORE DELETE ON line_change FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER line_change_no_update BEFORE UPDATE OF id, initiative_id, target, payment_id, note, made_on, made_by, text, year, ore ON line_change FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER line_change_no_truncate BEFORE TRUNCATE ON line_change EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    # ### commands auto generated by Alembic - please adjust! ###
    op.create_table('payment_list',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('made_on', sa.Date(), nullable=False),
    sa.Column('made_by', sa.Text(), nullable=False),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_payment_list')),
    sa.UniqueConstraint('number', name=op.f('uq_payment_list_number'))
    )
    op.create_table('payment_request',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('initiative_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('state', sa.String(length=40), nullable=False),
    sa.Column('payee', sa.Text(), nullable=False),
    sa.Column('organisation_number', sa.Text(), nullable=False),
    sa.Column('giro', sa.Text(), nullable=False),
    sa.Column('reference', sa.Text(), nullable=False),
    sa.Column('purpose', sa.Text(), nullable=False),
    sa.Column('signatory', sa.Text(), nullable=False),
    sa.Column('written_by_id', sa.Integer(), nullable=False),
    sa.Column('sent_on', sa.Date(), nullable=True),
    sa.Column('checked_by_id', sa.Integer(), nullable=True),
    sa.Column('checked_on', sa.Date(), nullable=True),
    sa.Column('approved_by_id', sa.Integer(), nullable=True),
    sa.Column('approved_on', sa.Date(), nullable=True),
    sa.Column('remark', sa.Text(), nullable=False),
    sa.Column('returned_on', sa.Date(), nullable=True),
    sa.Column('file_version_id', sa.Integer(), nullable=True),
    sa.Column('version_id', sa.Integer(), nullable=False),
    sa.CheckConstraint("state IN ('draft', 'sent', 'checked', 'approved', 'paid', 'returned', 'refused', 'withdrawn')", name=op.f('ck_payment_request_state_known')),
    sa.CheckConstraint('approved_by_id IS NULL OR (checked_by_id IS NOT NULL AND approved_by_id <> checked_by_id AND approved_by_id <> written_by_id)', name=op.f('ck_payment_request_two_persons')),
    sa.ForeignKeyConstraint(['approved_by_id'], ['person.id'], name=op.f('fk_payment_request_approved_by_id_person')),
    sa.ForeignKeyConstraint(['checked_by_id'], ['person.id'], name=op.f('fk_payment_request_checked_by_id_person')),
    sa.ForeignKeyConstraint(['file_version_id'], ['file_version.id'], name=op.f('fk_payment_request_file_version_id_file_version')),
    sa.ForeignKeyConstraint(['initiative_id'], ['initiative.id'], name=op.f('fk_payment_request_initiative_id_initiative')),
    sa.ForeignKeyConstraint(['written_by_id'], ['person.id'], name=op.f('fk_payment_request_written_by_id_person')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_payment_request')),
    sa.UniqueConstraint('initiative_id', 'number', name=op.f('uq_payment_request_initiative_id_number'))
    )
    with op.batch_alter_table('payment_request', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_payment_request_state'), ['state'], unique=False)
        batch_op.create_index('uq_payment_request_open', ['initiative_id'], unique=True, sqlite_where=sa.text("state IN ('draft', 'returned', 'sent', 'checked')"), postgresql_where=sa.text("state IN ('draft', 'returned', 'sent', 'checked')"))

    op.create_table('repayment_claim',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('initiative_id', sa.Integer(), nullable=False),
    sa.Column('ore', sa.BigInteger(), nullable=False),
    sa.Column('giro', sa.Text(), nullable=False),
    sa.Column('note', sa.Text(), nullable=False),
    sa.Column('made_on', sa.Date(), nullable=False),
    sa.Column('due_on', sa.Date(), nullable=False),
    sa.Column('struck_on', sa.Date(), nullable=True),
    sa.CheckConstraint('ore > 0', name=op.f('ck_repayment_claim_positive')),
    sa.ForeignKeyConstraint(['initiative_id'], ['initiative.id'], name=op.f('fk_repayment_claim_initiative_id_initiative')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_repayment_claim'))
    )
    with op.batch_alter_table('repayment_claim', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_repayment_claim_initiative_id'), ['initiative_id'], unique=False)

    op.create_table('payment',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('initiative_id', sa.Integer(), nullable=False),
    sa.Column('kind', sa.String(length=40), nullable=False),
    sa.Column('request_id', sa.Integer(), nullable=True),
    sa.Column('claim_id', sa.Integer(), nullable=True),
    sa.Column('note', sa.Text(), nullable=False),
    sa.Column('made_on', sa.Date(), nullable=False),
    sa.Column('made_by', sa.Text(), nullable=False),
    sa.Column('list_id', sa.Integer(), nullable=True),
    sa.Column('paid_on', sa.Date(), nullable=True),
    sa.Column('struck_on', sa.Date(), nullable=True),
    sa.CheckConstraint("(kind = 'requested') = (request_id IS NOT NULL)", name=op.f('ck_payment_requested')),
    sa.CheckConstraint("kind IN ('requested', 'earlier', 'repaid')", name=op.f('ck_payment_kind_known')),
    sa.ForeignKeyConstraint(['claim_id'], ['repayment_claim.id'], name=op.f('fk_payment_claim_id_repayment_claim')),
    sa.ForeignKeyConstraint(['initiative_id'], ['initiative.id'], name=op.f('fk_payment_initiative_id_initiative')),
    sa.ForeignKeyConstraint(['list_id'], ['payment_list.id'], name=op.f('fk_payment_list_id_payment_list')),
    sa.ForeignKeyConstraint(['request_id'], ['payment_request.id'], name=op.f('fk_payment_request_id_payment_request')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_payment')),
    sa.UniqueConstraint('request_id', name=op.f('uq_payment_request_id'))
    )
    with op.batch_alter_table('payment', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_payment_initiative_id'), ['initiative_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_payment_list_id'), ['list_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_payment_paid_on'), ['paid_on'], unique=False)

    op.create_table('request_file',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('request_id', sa.Integer(), nullable=False),
    sa.Column('file_version_id', sa.Integer(), nullable=False),
    sa.ForeignKeyConstraint(['file_version_id'], ['file_version.id'], name=op.f('fk_request_file_file_version_id_file_version')),
    sa.ForeignKeyConstraint(['request_id'], ['payment_request.id'], name=op.f('fk_request_file_request_id_payment_request')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_request_file'))
    )
    with op.batch_alter_table('request_file', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_request_file_request_id'), ['request_id'], unique=False)

    op.create_table('request_line',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('request_id', sa.Integer(), nullable=False),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('year', sa.Integer(), nullable=False),
    sa.Column('ore', sa.BigInteger(), nullable=False),
    sa.CheckConstraint('ore > 0', name=op.f('ck_request_line_positive')),
    sa.ForeignKeyConstraint(['request_id'], ['payment_request.id'], name=op.f('fk_request_line_request_id_payment_request')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_request_line'))
    )
    with op.batch_alter_table('request_line', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_request_line_request_id'), ['request_id'], unique=False)

    op.create_table('line_change',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('initiative_id', sa.Integer(), nullable=False),
    sa.Column('target', sa.Text(), nullable=True),
    sa.Column('payment_id', sa.Integer(), nullable=True),
    sa.Column('note', sa.Text(), nullable=False),
    sa.Column('made_on', sa.Date(), nullable=False),
    sa.Column('made_by', sa.Text(), nullable=False),
    sa.Column('struck_on', sa.Date(), nullable=True),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('year', sa.Integer(), nullable=False),
    sa.Column('ore', sa.BigInteger(), nullable=False),
    sa.CheckConstraint('ore > 0', name=op.f('ck_line_change_positive')),
    sa.ForeignKeyConstraint(['initiative_id'], ['initiative.id'], name=op.f('fk_line_change_initiative_id_initiative')),
    sa.ForeignKeyConstraint(['payment_id'], ['payment.id'], name=op.f('fk_line_change_payment_id_payment')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_line_change'))
    )
    with op.batch_alter_table('line_change', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_line_change_initiative_id'), ['initiative_id'], unique=False)

    op.create_table('payment_part',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('payment_id', sa.Integer(), nullable=False),
    sa.Column('application_id', sa.Integer(), nullable=False),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('year', sa.Integer(), nullable=False),
    sa.Column('ore', sa.BigInteger(), nullable=False),
    sa.CheckConstraint('ore <> 0', name=op.f('ck_payment_part_something')),
    sa.ForeignKeyConstraint(['application_id'], ['application.id'], name=op.f('fk_payment_part_application_id_application')),
    sa.ForeignKeyConstraint(['payment_id'], ['payment.id'], name=op.f('fk_payment_part_payment_id_payment')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_payment_part'))
    )
    with op.batch_alter_table('payment_part', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_payment_part_application_id'), ['application_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_payment_part_payment_id'), ['payment_id'], unique=False)

    op.create_table('settlement',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('report_version_id', sa.Integer(), nullable=False),
    sa.Column('made_on', sa.Date(), nullable=False),
    sa.ForeignKeyConstraint(['report_version_id'], ['report_version.id'], name=op.f('fk_settlement_report_version_id_report_version')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_settlement')),
    sa.UniqueConstraint('report_version_id', name=op.f('uq_settlement_report_version_id'))
    )
    # ### end Alembic commands ###


def downgrade() -> None:
    # ### commands auto generated by Alembic - please adjust! ###
    op.drop_table('settlement')
    with op.batch_alter_table('payment_part', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_payment_part_payment_id'))
        batch_op.drop_index(batch_op.f('ix_payment_part_application_id'))

    op.drop_table('payment_part')
    with op.batch_alter_table('line_change', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_line_change_initiative_id'))

    op.drop_table('line_change')
    with op.batch_alter_table('request_line', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_request_line_request_id'))

    op.drop_table('request_line')
    with op.batch_alter_table('request_file', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_request_file_request_id'))

    op.drop_table('request_file')
    with op.batch_alter_table('payment', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_payment_paid_on'))
        batch_op.drop_index(batch_op.f('ix_payment_list_id'))
        batch_op.drop_index(batch_op.f('ix_payment_initiative_id'))

    op.drop_table('payment')
    with op.batch_alter_table('repayment_claim', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_repayment_claim_initiative_id'))

    op.drop_table('repayment_claim')
    with op.batch_alter_table('payment_request', schema=None) as batch_op:
        batch_op.drop_index('uq_payment_request_open', sqlite_where=sa.text("state IN ('draft', 'returned', 'sent', 'checked')"), postgresql_where=sa.text("state IN ('draft', 'returned', 'sent', 'checked')"))
        batch_op.drop_index(batch_op.f('ix_payment_request_state'))

    op.drop_table('payment_request')
    op.drop_table('payment_list')
    # ### end Alembic commands ###
