"""announce on the boards of members.

Revision: 047, after 046
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '047'
down_revision = '046'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER posting_no_update BEFORE UPDATE OF id, notice_board_id, minutes_version_id, body_name, meeting_on, paragraphs, attested_on, posted_on, posted_at, posted_by, last_day, take_down_on, kept_at, reachable ON posting BEGIN SELECT RAISE(ABORT, 'append-only: posting'); END""",
        """CREATE TRIGGER required_notice_no_delete BEFORE DELETE ON required_notice BEGIN SELECT RAISE(ABORT, 'append-only: required_notice'); END""",
        """CREATE TRIGGER required_notice_no_update BEFORE UPDATE OF id, minutes_version_id, member_organisation_id, attested_on ON required_notice BEGIN SELECT RAISE(ABORT, 'append-only: required_notice'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER posting_no_update BEFORE UPDATE OF id, notice_board_id, minutes_version_id, body_name, meeting_on, paragraphs, attested_on, posted_on, posted_at, posted_by, last_day, take_down_on, kept_at, reachable ON posting FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER required_notice_no_delete BEFORE DELETE ON required_notice FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER required_notice_no_update BEFORE UPDATE OF id, minutes_version_id, member_organisation_id, attested_on ON required_notice FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER required_notice_no_truncate BEFORE TRUNCATE ON required_notice EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    op.create_table('meeting_announcement',
    sa.Column('meeting_id', sa.Integer(), nullable=False),
    sa.Column('notice_board_id', sa.Integer(), nullable=False),
    sa.Column('occasion', sa.Text(), nullable=False),
    sa.Column('posted_on', sa.Date(), nullable=True),
    sa.ForeignKeyConstraint(['meeting_id'], ['meeting.id'], name=op.f('fk_meeting_announcement_meeting_id_meeting')),
    sa.ForeignKeyConstraint(['notice_board_id'], ['notice_board.id'], name=op.f('fk_meeting_announcement_notice_board_id_notice_board')),
    sa.PrimaryKeyConstraint('meeting_id', 'notice_board_id', name=op.f('pk_meeting_announcement'))
    )
    op.create_table('required_notice',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('minutes_version_id', sa.Integer(), nullable=False),
    sa.Column('member_organisation_id', sa.Integer(), nullable=False),
    sa.Column('attested_on', sa.Date(), nullable=False),
    sa.ForeignKeyConstraint(['member_organisation_id'], ['member_organisation.id'], name=op.f('fk_required_notice_member_organisation_id_member_organisation')),
    sa.ForeignKeyConstraint(['minutes_version_id'], ['minutes_version.id'], name=op.f('fk_required_notice_minutes_version_id_minutes_version')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_required_notice')),
    sa.UniqueConstraint('minutes_version_id', 'member_organisation_id', name=op.f('uq_required_notice_minutes_version_id_member_organisation_id'))
    )
    with op.batch_alter_table('member_organisation', schema=None) as batch_op:
        batch_op.add_column(sa.Column('outside_region', sa.Boolean(), nullable=True))

    op.execute('UPDATE member_organisation SET outside_region = false WHERE outside_region IS NULL')
    with op.batch_alter_table('member_organisation', schema=None) as batch_op:
        batch_op.alter_column('outside_region',
               existing_type=sa.Boolean(),
               nullable=False)

    with op.batch_alter_table('notice_board', schema=None) as batch_op:
        batch_op.add_column(sa.Column('member_organisation_id', sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column('registrar_email', sa.Text(), nullable=True))

    op.execute("UPDATE notice_board SET registrar_email = '' WHERE registrar_email IS NULL")
    with op.batch_alter_table('notice_board', schema=None) as batch_op:
        batch_op.alter_column('registrar_email',
               existing_type=sa.Text(),
               nullable=False)
        batch_op.create_foreign_key(batch_op.f('fk_notice_board_member_organisation_id_member_organisation'), 'member_organisation', ['member_organisation_id'], ['id'])

    with op.batch_alter_table('posting', schema=None) as batch_op:
        batch_op.add_column(sa.Column('reachable', sa.Boolean(), nullable=True))

    op.execute('UPDATE posting SET reachable = true WHERE reachable IS NULL')
    with op.batch_alter_table('posting', schema=None) as batch_op:
        batch_op.alter_column('reachable',
               existing_type=sa.Boolean(),
               nullable=False)



def downgrade() -> None:
    with op.batch_alter_table('posting', schema=None) as batch_op:
        batch_op.drop_column('reachable')

    with op.batch_alter_table('notice_board', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_notice_board_member_organisation_id_member_organisation'), type_='foreignkey')
        batch_op.drop_column('registrar_email')
        batch_op.drop_column('member_organisation_id')

    with op.batch_alter_table('member_organisation', schema=None) as batch_op:
        batch_op.drop_column('outside_region')

    op.drop_table('required_notice')
    op.drop_table('meeting_announcement')
