"""keep earlier minutes and strike mistaken imports.

Revision: 029, after 028
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '029'
down_revision = '028'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER record_no_update BEFORE UPDATE OF id, case_id, serial, registered_at, registered_by, moved_in ON record BEGIN SELECT RAISE(ABORT, 'append-only: record'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER record_no_update BEFORE UPDATE OF id, case_id, serial, registered_at, registered_by, moved_in ON record FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table('earlier_minutes',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('body_id', sa.Integer(), nullable=False),
    sa.Column('case_id', sa.Integer(), nullable=False),
    sa.Column('held_on', sa.Date(), nullable=False),
    sa.Column('opened_at', sa.Time(), nullable=True),
    sa.Column('closed_at', sa.Time(), nullable=True),
    sa.Column('place', sa.Text(), nullable=False),
    sa.Column('attendance', sa.JSON(), nullable=False),
    sa.Column('attested_on', sa.Date(), nullable=True),
    sa.Column('posted_on', sa.Date(), nullable=True),
    sa.ForeignKeyConstraint(['body_id'], ['body.id'], name=op.f('fk_earlier_minutes_body_id_body')),
    sa.ForeignKeyConstraint(['case_id'], ['case_file.id'], name=op.f('fk_earlier_minutes_case_id_case_file')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_earlier_minutes')),
    sa.UniqueConstraint('case_id', name=op.f('uq_earlier_minutes_case_id'))
    )
    with op.batch_alter_table('earlier_minutes', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_earlier_minutes_held_on'), ['held_on'], unique=False)

    op.create_table('earlier_paragraph',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('minutes_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('heading', sa.Text(), nullable=False),
    sa.Column('case_number', sa.Text(), nullable=False),
    sa.Column('background', sa.Text(), nullable=False),
    sa.Column('clauses', sa.JSON(), nullable=False),
    sa.Column('plain', sa.Boolean(), nullable=False),
    sa.Column('dispatch_to', sa.JSON(), nullable=False),
    sa.Column('tables', sa.JSON(), nullable=False),
    sa.Column('withheld', sa.Boolean(), nullable=False),
    sa.ForeignKeyConstraint(['minutes_id'], ['earlier_minutes.id'], name=op.f('fk_earlier_paragraph_minutes_id_earlier_minutes')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_earlier_paragraph')),
    sa.UniqueConstraint('minutes_id', 'number', name=op.f('uq_earlier_paragraph_minutes_id_number'))
    )
    with op.batch_alter_table('earlier_paragraph', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_earlier_paragraph_case_number'), ['case_number'], unique=False)

    with op.batch_alter_table('case_file', schema=None) as batch_op:
        batch_op.add_column(sa.Column('struck_at', sa.DateTime(timezone=True), nullable=True))
        batch_op.drop_constraint(batch_op.f('uq_case_file_number'), type_='unique')
        batch_op.create_index(batch_op.f('ix_case_file_number'), ['number'], unique=False)
        batch_op.create_index('uq_case_file_standing', ['number'], unique=True, sqlite_where=sa.text('struck_at IS NULL'), postgresql_where=sa.text('struck_at IS NULL'))

    with op.batch_alter_table('record', schema=None) as batch_op:
        batch_op.add_column(sa.Column('moved_in', sa.Boolean(), nullable=True))
        batch_op.add_column(sa.Column('struck_at', sa.DateTime(timezone=True), nullable=True))

    op.execute('UPDATE record SET moved_in = false WHERE moved_in IS NULL')
    with op.batch_alter_table('record', schema=None) as batch_op:
        batch_op.alter_column('moved_in',
               existing_type=sa.Boolean(),
               nullable=False)

    with op.batch_alter_table('search_entry', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_entry_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_entry_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'call', 'person', 'published', 'earliermeeting', 'earlierparagraph')")

    with op.batch_alter_table('search_filling', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_filling_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_filling_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'call', 'person', 'published', 'earliermeeting', 'earlierparagraph')")



def downgrade() -> None:
    with op.batch_alter_table('search_filling', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_filling_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_filling_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'call', 'person', 'published')")

    with op.batch_alter_table('search_entry', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_search_entry_kind_known'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_search_entry_kind_known'), "kind IN ('meeting', 'paragraph', 'delegated', 'capsulam', 'item', 'summons', 'case', 'record', 'application', 'initiative', 'call', 'person', 'published')")

    with op.batch_alter_table('record', schema=None) as batch_op:
        batch_op.drop_column('struck_at')
        batch_op.drop_column('moved_in')

    with op.batch_alter_table('case_file', schema=None) as batch_op:
        batch_op.drop_index('uq_case_file_standing', sqlite_where=sa.text('struck_at IS NULL'), postgresql_where=sa.text('struck_at IS NULL'))
        batch_op.drop_index(batch_op.f('ix_case_file_number'))
        batch_op.create_unique_constraint(batch_op.f('uq_case_file_number'), ['number'])
        batch_op.drop_column('struck_at')

    with op.batch_alter_table('earlier_paragraph', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_earlier_paragraph_case_number'))

    op.drop_table('earlier_paragraph')
    with op.batch_alter_table('earlier_minutes', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_earlier_minutes_held_on'))

    op.drop_table('earlier_minutes')
