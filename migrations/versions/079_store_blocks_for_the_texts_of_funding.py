"""Store the look of the texts in applications, calls and preparations.

Revision: 079, after 078
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = '079'
down_revision = '078'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER agreement_signed_on_kept BEFORE UPDATE OF signed_on, signed_by, state, application_id, terms, terms_blocks, file_version_id, signed_file_version_id, moved_in ON agreement WHEN OLD.signed_on IS NOT NULL AND NOT OLD.moved_in AND (NEW.signed_on IS NOT OLD.signed_on OR NEW.signed_by IS NOT OLD.signed_by OR NEW.state IS NOT OLD.state OR NEW.application_id IS NOT OLD.application_id OR NEW.terms IS NOT OLD.terms OR NEW.terms_blocks IS NOT OLD.terms_blocks OR NEW.file_version_id IS NOT OLD.file_version_id OR NEW.signed_file_version_id IS NOT OLD.signed_file_version_id OR NEW.moved_in IS NOT OLD.moved_in) BEGIN SELECT RAISE(ABORT, 'stays once set: agreement'); END""",
        """CREATE TRIGGER opinion_sent_at_kept BEFORE UPDATE OF sent_at, preparation_id, member_organisation_id, state, stance, ore, text, text_blocks, ground, given_by_id, given_by, by_office ON opinion WHEN OLD.sent_at IS NOT NULL AND NOT OLD.by_office AND (NEW.sent_at IS NOT OLD.sent_at OR NEW.preparation_id IS NOT OLD.preparation_id OR NEW.member_organisation_id IS NOT OLD.member_organisation_id OR NEW.state IS NOT OLD.state OR NEW.stance IS NOT OLD.stance OR NEW.ore IS NOT OLD.ore OR NEW.text IS NOT OLD.text OR NEW.text_blocks IS NOT OLD.text_blocks OR NEW.ground IS NOT OLD.ground OR NEW.given_by_id IS NOT OLD.given_by_id OR NEW.given_by IS NOT OLD.given_by OR NEW.by_office IS NOT OLD.by_office) BEGIN SELECT RAISE(ABORT, 'stays once set: opinion'); END""",
    ],
    "postgresql": [
        """CREATE TRIGGER agreement_signed_on_kept BEFORE UPDATE OF signed_on, signed_by, state, application_id, terms, terms_blocks, file_version_id, signed_file_version_id, moved_in ON agreement FOR EACH ROW WHEN (OLD.signed_on IS NOT NULL AND NOT OLD.moved_in AND (NEW.signed_on IS DISTINCT FROM OLD.signed_on OR NEW.signed_by IS DISTINCT FROM OLD.signed_by OR NEW.state IS DISTINCT FROM OLD.state OR NEW.application_id IS DISTINCT FROM OLD.application_id OR NEW.terms IS DISTINCT FROM OLD.terms OR NEW.terms_blocks::text IS DISTINCT FROM OLD.terms_blocks::text OR NEW.file_version_id IS DISTINCT FROM OLD.file_version_id OR NEW.signed_file_version_id IS DISTINCT FROM OLD.signed_file_version_id OR NEW.moved_in IS DISTINCT FROM OLD.moved_in)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER opinion_sent_at_kept BEFORE UPDATE OF sent_at, preparation_id, member_organisation_id, state, stance, ore, text, text_blocks, ground, given_by_id, given_by, by_office ON opinion FOR EACH ROW WHEN (OLD.sent_at IS NOT NULL AND NOT OLD.by_office AND (NEW.sent_at IS DISTINCT FROM OLD.sent_at OR NEW.preparation_id IS DISTINCT FROM OLD.preparation_id OR NEW.member_organisation_id IS DISTINCT FROM OLD.member_organisation_id OR NEW.state IS DISTINCT FROM OLD.state OR NEW.stance IS DISTINCT FROM OLD.stance OR NEW.ore IS DISTINCT FROM OLD.ore OR NEW.text IS DISTINCT FROM OLD.text OR NEW.text_blocks::text IS DISTINCT FROM OLD.text_blocks::text OR NEW.ground IS DISTINCT FROM OLD.ground OR NEW.given_by_id IS DISTINCT FROM OLD.given_by_id OR NEW.given_by IS DISTINCT FROM OLD.given_by OR NEW.by_office IS DISTINCT FROM OLD.by_office)) EXECUTE FUNCTION klubba_refuse()""",
    ],
}


def upgrade() -> None:
    with op.batch_alter_table('agreement', schema=None) as batch_op:
        batch_op.add_column(sa.Column('terms_blocks', sa.JSON(none_as_null=True), nullable=True))

    with op.batch_alter_table('application_call', schema=None) as batch_op:
        batch_op.add_column(sa.Column('text_blocks', sa.JSON(none_as_null=True), nullable=True))
        batch_op.add_column(sa.Column('criteria_blocks', sa.JSON(none_as_null=True), nullable=True))

    with op.batch_alter_table('completion_point', schema=None) as batch_op:
        batch_op.add_column(sa.Column('text_blocks', sa.JSON(none_as_null=True), nullable=True))

    with op.batch_alter_table('completion_request', schema=None) as batch_op:
        batch_op.add_column(sa.Column('message_blocks', sa.JSON(none_as_null=True), nullable=True))

    with op.batch_alter_table('group_meeting', schema=None) as batch_op:
        batch_op.add_column(sa.Column('other_points_blocks', sa.JSON(none_as_null=True), nullable=True))

    with op.batch_alter_table('opinion', schema=None) as batch_op:
        batch_op.add_column(sa.Column('text_blocks', sa.JSON(none_as_null=True), nullable=True))

    with op.batch_alter_table('preparation', schema=None) as batch_op:
        batch_op.add_column(sa.Column('notes_blocks', sa.JSON(none_as_null=True), nullable=True))
        batch_op.add_column(sa.Column('position_text_blocks', sa.JSON(none_as_null=True), nullable=True))



def downgrade() -> None:
    with op.batch_alter_table('preparation', schema=None) as batch_op:
        batch_op.drop_column('position_text_blocks')
        batch_op.drop_column('notes_blocks')

    with op.batch_alter_table('opinion', schema=None) as batch_op:
        batch_op.drop_column('text_blocks')

    with op.batch_alter_table('group_meeting', schema=None) as batch_op:
        batch_op.drop_column('other_points_blocks')

    with op.batch_alter_table('completion_request', schema=None) as batch_op:
        batch_op.drop_column('message_blocks')

    with op.batch_alter_table('completion_point', schema=None) as batch_op:
        batch_op.drop_column('text_blocks')

    with op.batch_alter_table('application_call', schema=None) as batch_op:
        batch_op.drop_column('criteria_blocks')
        batch_op.drop_column('text_blocks')

    with op.batch_alter_table('agreement', schema=None) as batch_op:
        batch_op.drop_column('terms_blocks')

