"""keep former owners and doubted payments.

Revision: 030, after 029
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '030'
down_revision = '029'
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table('application_collaborator', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_application_collaborator_part_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_application_collaborator_part_known'), "part IN ('submit', 'write', 'comment', 'former')")

    with op.batch_alter_table('initiative', schema=None) as batch_op:
        batch_op.add_column(sa.Column('payments_missing', sa.Boolean(), nullable=True))

    with op.batch_alter_table('payment', schema=None) as batch_op:
        batch_op.add_column(sa.Column('doubted_by_id', sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column('doubt', sa.Text(), nullable=True))

    op.execute("UPDATE payment SET doubt = '' WHERE doubt IS NULL")
    with op.batch_alter_table('payment', schema=None) as batch_op:
        batch_op.alter_column('doubt',
               existing_type=sa.Text(),
               nullable=False)
        batch_op.create_foreign_key(batch_op.f('fk_payment_doubted_by_id_person'), 'person', ['doubted_by_id'], ['id'])

    with op.batch_alter_table('search_entry', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_entry_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_entry_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'report', 'requisition', 'call', 'person', 'published', 'earliermeeting', 'earlierparagraph')")

    with op.batch_alter_table('search_filling', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_filling_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_filling_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'report', 'requisition', 'call', 'person', 'published', 'earliermeeting', 'earlierparagraph')")

    # What was due before payments were kept here may have been paid, and nobody has said so.
    op.execute(
        "UPDATE initiative SET payments_missing = TRUE WHERE state <> 'cancelled' "
        "AND id NOT IN (SELECT initiative_id FROM payment) AND agreement_id IN "
        "(SELECT agreement_id FROM agreement_payment WHERE due_on <= CURRENT_DATE)"
    )


def downgrade() -> None:
    new = "kind IN ('report', 'requisition')"
    op.execute(f"DELETE FROM search_word WHERE entry_id IN (SELECT id FROM search_entry WHERE {new})")
    op.execute(f"DELETE FROM search_entry WHERE {new}")
    op.execute(f"DELETE FROM search_filling WHERE {new}")
    op.execute("DELETE FROM application_collaborator WHERE part = 'former'")
    with op.batch_alter_table('search_filling', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_filling_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_filling_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'call', 'person', 'published', 'earliermeeting', 'earlierparagraph')")

    with op.batch_alter_table('search_entry', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_entry_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_entry_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'call', 'person', 'published', 'earliermeeting', 'earlierparagraph')")

    with op.batch_alter_table('payment', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_payment_doubted_by_id_person'), type_='foreignkey')
        batch_op.drop_column('doubt')
        batch_op.drop_column('doubted_by_id')

    with op.batch_alter_table('initiative', schema=None) as batch_op:
        batch_op.drop_column('payments_missing')

    with op.batch_alter_table('application_collaborator', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_application_collaborator_part_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_application_collaborator_part_known'), "part IN ('submit', 'write', 'comment')")
