"""add confirmed approvers and accounts.

Revision: 062, after 061
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '062'
down_revision = '061'
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('approver_confirmation',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('person_id', sa.Integer(), nullable=False),
    sa.Column('confirmed_by_id', sa.Integer(), nullable=True),
    sa.Column('confirmed_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('last_entry_id', sa.Integer(), nullable=False),
    sa.ForeignKeyConstraint(['confirmed_by_id'], ['person.id'], name=op.f('fk_approver_confirmation_confirmed_by_id_person')),
    sa.ForeignKeyConstraint(['person_id'], ['person.id'], name=op.f('fk_approver_confirmation_person_id_person')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_approver_confirmation'))
    )
    with op.batch_alter_table('approver_confirmation', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_approver_confirmation_person_id'), ['person_id'], unique=False)

    with op.batch_alter_table('payment_request', schema=None) as batch_op:
        batch_op.add_column(sa.Column('account_confirmed_by_id', sa.Integer(), nullable=True))
        batch_op.create_foreign_key(batch_op.f('fk_payment_request_account_confirmed_by_id_person'), 'person', ['account_confirmed_by_id'], ['id'])


    # Those who could approve before the upgrade still can.
    op.get_bind().execute(
        sa.text(
            "INSERT INTO approver_confirmation (person_id, confirmed_at, last_entry_id) "
            "SELECT person_id, created_at, (SELECT coalesce(max(id), 0) FROM audit_entry) "
            "FROM user_account WHERE password_hash IS NOT NULL AND closed_at IS NULL "
            "AND person_id IN (SELECT person_id FROM seat "
            "WHERE role IN ('director', 'administrator') OR (role IN ('chair', 'vice_chair') "
            "AND body_id IN (SELECT id FROM body WHERE kind = 'board')))"
        )
    )


def downgrade() -> None:
    with op.batch_alter_table('payment_request', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_payment_request_account_confirmed_by_id_person'), type_='foreignkey')
        batch_op.drop_column('account_confirmed_by_id')

    with op.batch_alter_table('approver_confirmation', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_approver_confirmation_person_id'))

    op.drop_table('approver_confirmation')
