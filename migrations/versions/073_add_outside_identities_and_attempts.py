"""add outside identities and attempts.

Revision: 073, after 072
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '073'
down_revision = '072'
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table('outside_attempt',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('reference_hash', sa.Text(), nullable=False),
    sa.Column('provider', sa.Text(), nullable=False),
    sa.Column('purpose', sa.String(length=40), nullable=False),
    sa.Column('user_id', sa.Integer(), nullable=True),
    sa.Column('bound_to', sa.Text(), nullable=False),
    sa.Column('statement', sa.Text(), nullable=False),
    sa.Column('salt', sa.Text(), nullable=False),
    sa.Column('verifier', sa.Text(), nullable=False),
    sa.Column('continuation', sa.Text(), nullable=False),
    sa.Column('pending_evidence', sa.Text(), nullable=False),
    sa.Column('evidence_id', sa.Integer(), nullable=True),
    sa.Column('created_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('answered_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('used_at', sa.DateTime(timezone=True), nullable=True),
    sa.CheckConstraint("(purpose = 'sign') = (length(bound_to) = 64)", name=op.f('ck_outside_attempt_signing_is_about_bytes')),
    sa.CheckConstraint("purpose IN ('login', 'account', 'invitation', 'entry_link', 'sign')", name=op.f('ck_outside_attempt_purpose_known')),
    sa.ForeignKeyConstraint(['evidence_id'], ['file_version.id'], name=op.f('fk_outside_attempt_evidence_id_file_version')),
    sa.ForeignKeyConstraint(['user_id'], ['user_account.id'], name=op.f('fk_outside_attempt_user_id_user_account')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_outside_attempt')),
    sa.UniqueConstraint('reference_hash', name=op.f('uq_outside_attempt_reference_hash'))
    )
    with op.batch_alter_table('outside_attempt', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_outside_attempt_evidence_id'), ['evidence_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_outside_attempt_user_id'), ['user_id'], unique=False)

    op.create_table('outside_identity',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('user_id', sa.Integer(), nullable=False),
    sa.Column('kind', sa.String(length=40), nullable=False),
    sa.Column('provider_name', sa.Text(), nullable=False),
    sa.Column('issuer', sa.Text(), nullable=False),
    sa.Column('subject', sa.Text(), nullable=False),
    sa.Column('name', sa.Text(), nullable=False),
    sa.Column('origin', sa.String(length=40), nullable=False),
    sa.Column('created_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('accepted_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('ended_at', sa.DateTime(timezone=True), nullable=True),
    sa.CheckConstraint("kind IN ('eid', 'entra')", name=op.f('ck_outside_identity_kind_known')),
    sa.CheckConstraint("origin IN ('login', 'account', 'invitation', 'entry_link', 'sign')", name=op.f('ck_outside_identity_origin_known')),
    sa.ForeignKeyConstraint(['user_id'], ['user_account.id'], name=op.f('fk_outside_identity_user_id_user_account')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_outside_identity'))
    )
    with op.batch_alter_table('outside_identity', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_outside_identity_issuer_subject'), ['issuer', 'subject'], unique=True, sqlite_where=sa.text('ended_at IS NULL'), postgresql_where=sa.text('ended_at IS NULL'))
        batch_op.create_index(batch_op.f('ix_outside_identity_user_id'), ['user_id'], unique=False)

    with op.batch_alter_table('login_session', schema=None) as batch_op:
        batch_op.add_column(sa.Column('opened_with', sa.String(length=40), nullable=True))
        batch_op.create_check_constraint(batch_op.f('ck_login_session_opened_with_known'), "opened_with IN ('eid', 'entra')")

    with op.batch_alter_table('pending_login', schema=None) as batch_op:
        batch_op.add_column(sa.Column('opened_with', sa.String(length=40), nullable=True))
        batch_op.create_check_constraint(batch_op.f('ck_pending_login_opened_with_known'), "opened_with IN ('eid', 'entra')")



def downgrade() -> None:
    with op.batch_alter_table('pending_login', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_pending_login_opened_with_known'), type_='check')
        batch_op.drop_column('opened_with')

    with op.batch_alter_table('login_session', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_login_session_opened_with_known'), type_='check')
        batch_op.drop_column('opened_with')

    with op.batch_alter_table('outside_identity', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_outside_identity_user_id'))
        batch_op.drop_index(batch_op.f('ix_outside_identity_issuer_subject'), sqlite_where=sa.text('ended_at IS NULL'), postgresql_where=sa.text('ended_at IS NULL'))

    op.drop_table('outside_identity')
    with op.batch_alter_table('outside_attempt', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_outside_attempt_user_id'))
        batch_op.drop_index(batch_op.f('ix_outside_attempt_evidence_id'))

    op.drop_table('outside_attempt')
