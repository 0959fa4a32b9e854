"""link text files to their sources, and let erasures reach frozen texts.

Revision: 089, after 088
"""

from __future__ import annotations

import hashlib

import sqlalchemy as sa
from alembic import op

revision = '089'
down_revision = '088'
branch_labels = None
depends_on = None


TRIGGERS = {
    "sqlite": [
        """CREATE TRIGGER file_version_only_erased BEFORE UPDATE OF filename, media_type, sha256, size, data ON file_version WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'file_version' AND row_id = OLD.id) AND CAST(NEW.media_type AS TEXT) IN (CAST(OLD.media_type AS TEXT), 'text/plain')) BEGIN SELECT RAISE(ABORT, 'append-only: file_version'); END""",
        """CREATE TRIGGER goal_only_erased BEFORE UPDATE OF result, comment, text, indicator, target, measure ON goal WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'goal' AND row_id = OLD.id) AND CAST(NEW.result AS TEXT) IN (CAST(OLD.result AS TEXT), '(texten är gallrad)') AND CAST(NEW.comment AS TEXT) IN (CAST(OLD.comment AS TEXT), '(texten är gallrad)')) BEGIN SELECT RAISE(ABORT, 'append-only: goal'); END""",
        """CREATE TRIGGER goal_no_update BEFORE UPDATE OF id, batch_id, value, whole, verdict ON goal BEGIN SELECT RAISE(ABORT, 'append-only: goal'); END""",
        """CREATE TRIGGER minutes_version_signed_by_all_holds BEFORE UPDATE OF voided_at, void_reason ON minutes_version WHEN NOT (OLD.voided_at IS NULL AND EXISTS (
    SELECT 1 FROM signer AS s LEFT JOIN attestation AS a
    ON a.minutes_version_id = s.minutes_version_id AND a.person_id = s.person_id
    WHERE s.minutes_version_id = OLD.id AND a.id IS NULL
) OR OLD.voided_at IS NOT NULL AND NEW.voided_at IS NOT NULL AND NEW.voided_at = OLD.voided_at AND EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'minutes_version' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'refused: minutes_version_signed_by_all_holds'); END""",
        """CREATE TRIGGER commission_reported_on_kept BEFORE UPDATE OF reported_on, reported_by, what, to_words, due_on, paragraph_id ON commission WHEN OLD.reported_on IS NOT NULL AND (NEW.reported_on IS NOT OLD.reported_on OR NEW.reported_by IS NOT OLD.reported_by OR NEW.what IS NOT OLD.what OR NEW.to_words IS NOT OLD.to_words OR NEW.due_on IS NOT OLD.due_on OR NEW.paragraph_id IS NOT OLD.paragraph_id) BEGIN SELECT RAISE(ABORT, 'stays once set: commission'); END""",
        """CREATE TRIGGER commission_reported_on_only_erased BEFORE UPDATE OF report ON commission WHEN NOT (NOT (OLD.reported_on IS NOT NULL) OR (COALESCE(CAST(NEW.report AS TEXT), '') = COALESCE(CAST(OLD.report AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'commission' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'stays once set: commission'); END""",
        """CREATE TRIGGER application_submission_only_erased BEFORE UPDATE OF own_form, content ON application_submission WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'application_submission' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'append-only: application_submission'); END""",
        """CREATE TRIGGER application_submission_no_update BEFORE UPDATE OF id, application_id, number, form_version, sha256, submitted_at, submitted_by, file_version_id ON application_submission BEGIN SELECT RAISE(ABORT, 'append-only: application_submission'); END""",
        """CREATE TRIGGER masking_only_erased BEFORE UPDATE OF reason ON masking WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'masking' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'append-only: masking'); END""",
        """CREATE TRIGGER masking_no_update BEFORE UPDATE OF id, minutes_version_id, key, kind, verdict, path, starts_at, ends_at, provision, decided_at, decided_by ON masking BEGIN SELECT RAISE(ABORT, 'append-only: masking'); END""",
        """CREATE TRIGGER published_version_unpublished_at_kept BEFORE UPDATE OF unpublished_at, unpublished_by ON published_version WHEN OLD.unpublished_at IS NOT NULL AND (NEW.unpublished_at IS NOT OLD.unpublished_at OR NEW.unpublished_by IS NOT OLD.unpublished_by) BEGIN SELECT RAISE(ABORT, 'stays once set: published_version'); END""",
        """CREATE TRIGGER published_version_unpublished_at_only_erased BEFORE UPDATE OF unpublish_reason ON published_version WHEN NOT (NOT (OLD.unpublished_at IS NOT NULL) OR (COALESCE(CAST(NEW.unpublish_reason AS TEXT), '') = COALESCE(CAST(OLD.unpublish_reason AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'published_version' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'stays once set: published_version'); END""",
        """CREATE TRIGGER opinion_sent_at_kept BEFORE UPDATE OF sent_at, preparation_id, member_organisation_id, state, stance, ore, given_by_id, given_by, by_office ON opinion WHEN OLD.sent_at IS NOT NULL AND NOT OLD.by_office AND (NEW.sent_at IS NOT OLD.sent_at OR NEW.preparation_id IS NOT OLD.preparation_id OR NEW.member_organisation_id IS NOT OLD.member_organisation_id OR NEW.state IS NOT OLD.state OR NEW.stance IS NOT OLD.stance OR NEW.ore IS NOT OLD.ore OR NEW.given_by_id IS NOT OLD.given_by_id OR NEW.given_by IS NOT OLD.given_by OR NEW.by_office IS NOT OLD.by_office) BEGIN SELECT RAISE(ABORT, 'stays once set: opinion'); END""",
        """CREATE TRIGGER opinion_sent_at_only_erased BEFORE UPDATE OF text, text_blocks, ground ON opinion WHEN NOT (NOT (OLD.sent_at IS NOT NULL AND NOT OLD.by_office) OR (COALESCE(CAST(NEW.text AS TEXT), '') = COALESCE(CAST(OLD.text AS TEXT), '') AND COALESCE(CAST(NEW.text_blocks AS TEXT), '') = COALESCE(CAST(OLD.text_blocks AS TEXT), '') AND COALESCE(CAST(NEW.ground AS TEXT), '') = COALESCE(CAST(OLD.ground AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'opinion' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'stays once set: opinion'); END""",
        """CREATE TRIGGER review_comment_only_erased BEFORE UPDATE OF paragraph_heading, text ON review_comment WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'review_comment' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'append-only: review_comment'); END""",
        """CREATE TRIGGER review_comment_no_update BEFORE UPDATE OF id, meeting_id, minutes_version_id, person_id, signer_id, by_office, written_by, written_at ON review_comment BEGIN SELECT RAISE(ABORT, 'append-only: review_comment'); END""",
        """CREATE TRIGGER review_refusal_only_erased BEFORE UPDATE OF reason ON review_refusal WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'review_refusal' AND row_id = OLD.id)) BEGIN SELECT RAISE(ABORT, 'append-only: review_refusal'); END""",
        """CREATE TRIGGER review_refusal_no_update BEFORE UPDATE OF id, minutes_version_id, person_id, name, refused_at ON review_refusal BEGIN SELECT RAISE(ABORT, 'append-only: review_refusal'); END""",
        """CREATE TRIGGER payment_only_erased BEFORE UPDATE OF note ON payment WHEN NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'payment' AND row_id = OLD.id) AND CAST(NEW.note AS TEXT) IN (CAST(OLD.note AS TEXT), '(texten är gallrad)')) BEGIN SELECT RAISE(ABORT, 'append-only: payment'); END""",
        """CREATE TRIGGER payment_no_update BEFORE UPDATE OF id, initiative_id, kind, request_id, claim_id, made_on, made_by ON payment BEGIN SELECT RAISE(ABORT, 'append-only: payment'); END""",
    ],
    "postgresql": [
        """CREATE OR REPLACE FUNCTION klubba_file_version_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'file_version' AND row_id = OLD.id) AND CAST(NEW.media_type AS TEXT) IN (CAST(OLD.media_type AS TEXT), 'text/plain')) THEN RAISE EXCEPTION 'append-only: file_version'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER goal_only_erased BEFORE UPDATE OF result, comment, text, indicator, target, measure ON goal FOR EACH ROW EXECUTE FUNCTION klubba_goal_only_erased()""",
        """CREATE TRIGGER goal_no_update BEFORE UPDATE OF id, batch_id, value, whole, verdict ON goal FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_minutes_version_signed_by_all_holds() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (OLD.voided_at IS NULL AND EXISTS (
    SELECT 1 FROM signer AS s LEFT JOIN attestation AS a
    ON a.minutes_version_id = s.minutes_version_id AND a.person_id = s.person_id
    WHERE s.minutes_version_id = OLD.id AND a.id IS NULL
) OR OLD.voided_at IS NOT NULL AND NEW.voided_at IS NOT NULL AND NEW.voided_at = OLD.voided_at AND EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'minutes_version' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'refused: %', TG_NAME
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER commission_reported_on_kept BEFORE UPDATE OF reported_on, reported_by, what, to_words, due_on, paragraph_id ON commission FOR EACH ROW WHEN (OLD.reported_on IS NOT NULL AND (NEW.reported_on IS DISTINCT FROM OLD.reported_on OR NEW.reported_by IS DISTINCT FROM OLD.reported_by OR NEW.what IS DISTINCT FROM OLD.what OR NEW.to_words IS DISTINCT FROM OLD.to_words OR NEW.due_on IS DISTINCT FROM OLD.due_on OR NEW.paragraph_id IS DISTINCT FROM OLD.paragraph_id)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_commission_reported_on_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (NOT (OLD.reported_on IS NOT NULL) OR (COALESCE(CAST(NEW.report AS TEXT), '') = COALESCE(CAST(OLD.report AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'commission' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'stays once set: commission'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER commission_reported_on_only_erased BEFORE UPDATE OF report ON commission FOR EACH ROW EXECUTE FUNCTION klubba_commission_reported_on_only_erased()""",
        """CREATE TRIGGER application_submission_only_erased BEFORE UPDATE OF own_form, content ON application_submission FOR EACH ROW EXECUTE FUNCTION klubba_application_submission_only_erased()""",
        """CREATE TRIGGER application_submission_no_update BEFORE UPDATE OF id, application_id, number, form_version, sha256, submitted_at, submitted_by, file_version_id ON application_submission FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_masking_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'masking' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'append-only: masking'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER masking_only_erased BEFORE UPDATE OF reason ON masking FOR EACH ROW EXECUTE FUNCTION klubba_masking_only_erased()""",
        """CREATE TRIGGER masking_no_update BEFORE UPDATE OF id, minutes_version_id, key, kind, verdict, path, starts_at, ends_at, provision, decided_at, decided_by ON masking FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE TRIGGER published_version_unpublished_at_kept BEFORE UPDATE OF unpublished_at, unpublished_by ON published_version FOR EACH ROW WHEN (OLD.unpublished_at IS NOT NULL AND (NEW.unpublished_at IS DISTINCT FROM OLD.unpublished_at OR NEW.unpublished_by IS DISTINCT FROM OLD.unpublished_by)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_published_version_unpublished_at_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (NOT (OLD.unpublished_at IS NOT NULL) OR (COALESCE(CAST(NEW.unpublish_reason AS TEXT), '') = COALESCE(CAST(OLD.unpublish_reason AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'published_version' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'stays once set: published_version'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER published_version_unpublished_at_only_erased BEFORE UPDATE OF unpublish_reason ON published_version FOR EACH ROW EXECUTE FUNCTION klubba_published_version_unpublished_at_only_erased()""",
        """CREATE TRIGGER opinion_sent_at_kept BEFORE UPDATE OF sent_at, preparation_id, member_organisation_id, state, stance, ore, given_by_id, given_by, by_office ON opinion FOR EACH ROW WHEN (OLD.sent_at IS NOT NULL AND NOT OLD.by_office AND (NEW.sent_at IS DISTINCT FROM OLD.sent_at OR NEW.preparation_id IS DISTINCT FROM OLD.preparation_id OR NEW.member_organisation_id IS DISTINCT FROM OLD.member_organisation_id OR NEW.state IS DISTINCT FROM OLD.state OR NEW.stance IS DISTINCT FROM OLD.stance OR NEW.ore IS DISTINCT FROM OLD.ore OR NEW.given_by_id IS DISTINCT FROM OLD.given_by_id OR NEW.given_by IS DISTINCT FROM OLD.given_by OR NEW.by_office IS DISTINCT FROM OLD.by_office)) EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_opinion_sent_at_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (NOT (OLD.sent_at IS NOT NULL AND NOT OLD.by_office) OR (COALESCE(CAST(NEW.text AS TEXT), '') = COALESCE(CAST(OLD.text AS TEXT), '') AND COALESCE(CAST(NEW.text_blocks AS TEXT), '') = COALESCE(CAST(OLD.text_blocks AS TEXT), '') AND COALESCE(CAST(NEW.ground AS TEXT), '') = COALESCE(CAST(OLD.ground AS TEXT), '')) OR EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'opinion' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'stays once set: opinion'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER opinion_sent_at_only_erased BEFORE UPDATE OF text, text_blocks, ground ON opinion FOR EACH ROW EXECUTE FUNCTION klubba_opinion_sent_at_only_erased()""",
        """CREATE OR REPLACE FUNCTION klubba_review_comment_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'review_comment' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'append-only: review_comment'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER review_comment_only_erased BEFORE UPDATE OF paragraph_heading, text ON review_comment FOR EACH ROW EXECUTE FUNCTION klubba_review_comment_only_erased()""",
        """CREATE TRIGGER review_comment_no_update BEFORE UPDATE OF id, meeting_id, minutes_version_id, person_id, signer_id, by_office, written_by, written_at ON review_comment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_review_refusal_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'review_refusal' AND row_id = OLD.id)) THEN RAISE EXCEPTION 'append-only: review_refusal'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER review_refusal_only_erased BEFORE UPDATE OF reason ON review_refusal FOR EACH ROW EXECUTE FUNCTION klubba_review_refusal_only_erased()""",
        """CREATE TRIGGER review_refusal_no_update BEFORE UPDATE OF id, minutes_version_id, person_id, name, refused_at ON review_refusal FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
        """CREATE OR REPLACE FUNCTION klubba_payment_only_erased() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF NOT (EXISTS (SELECT 1 FROM erased_row WHERE table_name = 'payment' AND row_id = OLD.id) AND CAST(NEW.note AS TEXT) IN (CAST(OLD.note AS TEXT), '(texten är gallrad)')) THEN RAISE EXCEPTION 'append-only: payment'
USING ERRCODE = 'restrict_violation'; END IF; RETURN NEW; END $$""",
        """CREATE TRIGGER payment_only_erased BEFORE UPDATE OF note ON payment FOR EACH ROW EXECUTE FUNCTION klubba_payment_only_erased()""",
        """CREATE TRIGGER payment_no_update BEFORE UPDATE OF id, initiative_id, kind, request_id, claim_id, made_on, made_by ON payment FOR EACH ROW EXECUTE FUNCTION klubba_refuse()""",
    ],
}


_MESSAGES = """SELECT f.id, f.sha256, d.title, min(r.case_id) FROM file_version f
JOIN document d ON d.id = f.document_id JOIN record_file x ON x.file_version_id = f.id
JOIN record r ON r.id = x.record_id WHERE d.kind = 'meddelande' GROUP BY f.id, f.sha256, d.title ORDER BY f.id"""
_OF_APPLICATION = 'JOIN application c ON c.id = x.application_id'
_OF_INITIATIVE = 'JOIN initiative c ON c.id = x.initiative_id'
_OF_BUDGET = 'JOIN consultation s ON s.id = x.consultation_id JOIN budget_year c ON c.year = s.year'
# The rows of a case that its messages were logged and e-mailed about.
_SUBJECTS = {
    'application': 'JOIN application c ON c.id = x.id',
    'initiative': 'JOIN initiative c ON c.id = x.id',
    'record_request': 'JOIN record_request c ON c.id = x.id',
    'payment_request': _OF_INITIATIVE,
    'member_view': _OF_BUDGET,
}
_STANCES = {
    'agrees': 'Tillstyrker',
    'remarks': 'Tillstyrker med synpunkter',
    'objects': 'Avstyrker',
    'abstains': 'Avstår från att yttra sig',
}
_CLAIM = 'Begäran om återbetalning'


def _read(connection: sa.Connection, table: str, join: str) -> list[sa.Row]:
    return list(connection.execute(sa.text(f'SELECT x.*, c.case_id AS in_case FROM {table} x {join} ORDER BY x.id')))


def _list_texts(connection: sa.Connection):
    """Yield (row, table, columns, the text that earlier releases filed for them)."""
    for row in _read(connection, 'application_question', _OF_APPLICATION):
        until = f'\n\nDen sökande ber om tid till och med {row.wanted_until}.' if row.wanted_until else ''
        yield row, 'application_question', ['text'], f'{row.asked_by}:\n\n{row.text}{until}'
        until = f'\n\nNy sista dag: {row.given_until}.' if row.given_until else ''
        yield row, 'application_question', ['answer'], f'{row.answered_by}:\n\n{row.answer}{until}'
    for row in _read(connection, 'completion_request', _OF_APPLICATION):
        yield row, 'completion_request', ['answer_text'], row.answer_text
    for row in _read(connection, 'payment_request', _OF_INITIATIVE):
        yield row, 'payment_request', ['remark'], row.remark
    for row in _read(connection, 'member_view', _OF_BUDGET):
        heading = f'{_STANCES.get(row.stance)}. Lämnat {row.answered_on} av {row.answered_by}.'
        yield row, 'member_view', ['text', 'answered_by'], f'{heading}\n\n{row.text}'.strip()


def _link_messages(connection: sa.Connection) -> None:
    """Link each text file to its case's rows, and to the cells whose text has the file's checksum."""
    subjects, cells, claims = {}, {}, {}
    for table, join in _SUBJECTS.items():
        for row in _read(connection, table, join):
            subjects.setdefault(row.in_case, []).append((table, row.id, ''))
    for row, table, columns, text in _list_texts(connection):
        key = row.in_case, hashlib.sha256(f'{text}\n'.encode()).hexdigest()
        cells.setdefault(key, []).append([(table, row.id, column) for column in columns])
    changes = _read(connection, 'line_change', _OF_INITIATIVE)
    for claim in _read(connection, 'repayment_claim', _OF_INITIATIVE):  # each was filed as it was made
        same = [row for row in changes if (row.initiative_id, row.note) == (claim.initiative_id, claim.note)]
        sources = [('repayment_claim', claim.id, 'note'), *(('line_change', row.id, 'note') for row in same)]
        claims.setdefault(claim.in_case, []).append(sources if claim.note else [])
    links = []
    for file_id, sha256, title, case_id in connection.execute(sa.text(_MESSAGES)).all():
        waiting = claims.get(case_id) if title == _CLAIM else cells.get((case_id, sha256))
        own = [] if not waiting else waiting.pop(0) if len(waiting) > 1 else waiting[0]
        links += [(file_id, *source) for source in (*own, *subjects.get(case_id, ()))]
    names = ('file_version_id', 'table_name', 'row_id', 'column_name')
    if links:
        connection.execute(sa.table('file_source', *map(sa.column, names)).insert(), [dict(zip(names, link)) for link in links])


def upgrade() -> None:
    op.create_table('file_source',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('file_version_id', sa.Integer(), nullable=False),
    sa.Column('table_name', sa.Text(), nullable=False),
    sa.Column('row_id', sa.Integer(), nullable=False),
    sa.Column('column_name', sa.Text(), nullable=False),
    sa.ForeignKeyConstraint(['file_version_id'], ['file_version.id'], name=op.f('fk_file_source_file_version_id_file_version')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_file_source'))
    )
    with op.batch_alter_table('file_source', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_file_source_file_version_id'), ['file_version_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_file_source_table_name_row_id'), ['table_name', 'row_id'], unique=False)

    _link_messages(op.get_bind())


def downgrade() -> None:
    with op.batch_alter_table('file_source', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_file_source_table_name_row_id'))
        batch_op.drop_index(batch_op.f('ix_file_source_file_version_id'))

    op.drop_table('file_source')
