"""Store paper corrections and transcribed minutes.

Revision: 168, after 167
"""

import sqlalchemy as sa
from alembic import op

revision = '168'
down_revision = '167'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER minutes_version_no_update BEFORE UPDATE OF id, meeting_id, paragraph_id, number, file_version_id, sha256, frozen_at, frozen_by, is_transcript ON minutes_version BEGIN SELECT RAISE(ABORT, 'append-only: minutes_version'); END""",
        """CREATE TRIGGER correction_no_update BEFORE UPDATE OF id, meeting_id, paragraph_id, minutes_version_id, number, was, should_be, reason, made_by_id, made_by, made_at, file_version_id, sha256, assurance, first_page, scan_id, signed_on ON correction BEGIN SELECT RAISE(ABORT, 'append-only: correction'); END""",
        """CREATE TRIGGER correction_proposal_no_update BEFORE UPDATE OF id, paragraph_id, ruling, was, should_be, reason, sha256, first_page, printout_id, is_minor ON correction_proposal BEGIN SELECT RAISE(ABORT, 'append-only: correction_proposal'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER minutes_version_no_update BEFORE UPDATE OF id, meeting_id, paragraph_id, number, file_version_id, sha256, frozen_at, frozen_by, is_transcript ON minutes_version FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER correction_no_update BEFORE UPDATE OF id, meeting_id, paragraph_id, minutes_version_id, number, was, should_be, reason, made_by_id, made_by, made_at, file_version_id, sha256, assurance, first_page, scan_id, signed_on ON correction FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER correction_proposal_no_update BEFORE UPDATE OF id, paragraph_id, ruling, was, should_be, reason, sha256, first_page, printout_id, is_minor ON correction_proposal FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    with op.batch_alter_table('correction', schema=None) as batch_op:
        batch_op.add_column(sa.Column('scan_id', sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column('signed_on', sa.Date(), nullable=True))
        batch_op.create_foreign_key(batch_op.f('fk_correction_scan_id_file_version'), 'file_version', ['scan_id'], ['id'])

    with op.batch_alter_table('correction_proposal', schema=None) as batch_op:
        batch_op.add_column(sa.Column('printout_id', sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column('is_minor', sa.Boolean(), nullable=True))

    op.execute('UPDATE correction_proposal SET is_minor = false WHERE is_minor IS NULL')
    with op.batch_alter_table('correction_proposal', schema=None) as batch_op:
        batch_op.alter_column('is_minor',
               existing_type=sa.Boolean(),
               nullable=False)
        batch_op.create_foreign_key(batch_op.f('fk_correction_proposal_printout_id_file_version'), 'file_version', ['printout_id'], ['id'])

    with op.batch_alter_table('minutes_version', schema=None) as batch_op:
        batch_op.add_column(sa.Column('is_transcript', sa.Boolean(), nullable=True))

    op.execute('UPDATE minutes_version SET is_transcript = false WHERE is_transcript IS NULL')
    with op.batch_alter_table('minutes_version', schema=None) as batch_op:
        batch_op.alter_column('is_transcript',
               existing_type=sa.Boolean(),
               nullable=False)



def downgrade() -> None:
    with op.batch_alter_table('minutes_version', schema=None) as batch_op:
        batch_op.drop_column('is_transcript')

    with op.batch_alter_table('correction_proposal', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_correction_proposal_printout_id_file_version'), type_='foreignkey')
        batch_op.drop_column('is_minor')
        batch_op.drop_column('printout_id')

    with op.batch_alter_table('correction', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_correction_scan_id_file_version'), type_='foreignkey')
        batch_op.drop_column('signed_on')
        batch_op.drop_column('scan_id')

