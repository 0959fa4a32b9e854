"""store the facts that were read from the log, the queue's origins, and each reminder's day once.

Revision: 087, after 086
"""

from __future__ import annotations

from datetime import UTC, datetime, time, timedelta
from zoneinfo import ZoneInfo

import sqlalchemy as sa
from alembic import op

revision = '087'
down_revision = '086'
branch_labels = None
depends_on = None

STOCKHOLM = ZoneInfo('Europe/Stockholm')
MOMENT = sa.DateTime(timezone=True)
LOG = sa.table(
    'audit_entry', sa.column('id'), sa.column('at', MOMENT), sa.column('action'), sa.column('subject_type'),
    sa.column('subject_id'), sa.column('details', sa.JSON),
)
ABOUT = "FROM audit_entry AS e WHERE e.subject_type = '{0}' AND e.subject_id = {0}.id AND {1}"
# Table, column, type, and what the log says.
DERIVED = (
    ('meeting', 'is_imported', sa.Boolean, "EXISTS (SELECT 1 {})", "e.action = 'minutes.import'"),
    ('initiative', 'account_version', sa.Integer, "(SELECT count(*) {})", "substr(e.action, 1, 8) = 'economy.'"),
    ('indicator_year', 'times_chosen', sa.Integer, "(SELECT count(*) {})", "e.action = 'indicators.published'"),
    ('year_document', 'times_unpublished', sa.Integer, "(SELECT count(*) {})", "e.action = 'year_document.unpublished'"),
)
# By column of the queue: the table that it points at, and what happens when that row is deleted.
ORIGINS = {
    'paragraph_id': ('paragraph', 'SET NULL'),
    'commission_id': ('commission', 'SET NULL'),
    'delegated_decision_id': ('delegated_decision', None),
    'per_capsulam_id': ('per_capsulam_decision', None),
    'correction_id': ('correction', None),
    'minutes_version_id': ('minutes_version', None),
    'wished_for_id': ('meeting', 'SET NULL'),
    'wished_by_id': ('person', None),
}
UNIQUE = (
    ('paragraph_id', 'part'), ('commission_id', 'part'), ('delegated_decision_id',), ('per_capsulam_id',),
    ('correction_id',), ('minutes_version_id',), ('wished_for_id', 'wished_by_id', 'checksum'),
)
# By the first word of a text key: the columns that its numbers go to.
KEYS = {
    'paragraph': ('paragraph_id', 'part'),
    'commission': ('commission_id', 'part'),
    'delegated_decision': ('delegated_decision_id',),
    'per_capsulam': ('per_capsulam_id',),
    'correction': ('correction_id',),
    'committee': ('minutes_version_id',),
    'wish': ('wished_for_id', 'wished_by_id', 'checksum'),
}
REMINDED = {'completion_request': 'Påminnelse om komplettering', 'per_capsulam_decision': 'Påminnelse om svar per capsulam'}


def upgrade() -> None:
    for table, column, kind, value, condition in DERIVED:
        op.add_column(table, sa.Column(column, kind(), nullable=True))
        op.execute(f"UPDATE {table} SET {column} = {value.format(ABOUT.format(table, condition))}")
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.alter_column(column, existing_type=kind(), nullable=False)

    op.add_column('application', sa.Column('begun_by_user_id', sa.Integer(), nullable=True))
    op.create_index(op.f('ix_application_begun_by_user_id'), 'application', ['begun_by_user_id'])
    # SQLite may have given it the id of a deleted draft.
    begun = ABOUT.format('application', "e.action = 'application.draft_created' AND e.at >= application.created_at")
    op.execute(f"UPDATE application SET begun_by_user_id = (SELECT e.user_id {begun} ORDER BY e.id DESC LIMIT 1)")

    _add_former_days()
    _add_former_collaborators()
    _add_request_writers()
    _add_origins()
    _add_requeued_matters()
    _link_reminders_to_messages()
    _move_reminders()


def _points_at(table: str, column: str, target: str, **options: str) -> tuple[sa.Column, sa.ForeignKeyConstraint]:
    name = op.f(f'fk_{table}_{column}_{target}')
    return sa.Column(column, sa.Integer(), nullable=False), sa.ForeignKeyConstraint([column], [f'{target}.id'], name=name, **options)


def _list_entries(subject_type: str, action: str) -> list[sa.Row]:
    """List the entries of an action whose subject still exists, oldest first."""
    subjects = sa.select(sa.column('id')).select_from(sa.table(subject_type))
    about = (LOG.c.subject_type == subject_type, LOG.c.action == action, LOG.c.subject_id.in_(subjects))
    return list(op.get_bind().execute(sa.select(LOG).where(*about).order_by(LOG.c.id)))


def _get_ids(table: str, condition: str = '1 = 1') -> set[int]:
    return set(op.get_bind().scalars(sa.text(f'SELECT id FROM {table} WHERE {condition}')))


def _add_former_days() -> None:
    table = op.create_table('former_meeting_day',
    sa.Column('id', sa.Integer(), nullable=False),
    *_points_at('former_meeting_day', 'meeting_id', 'meeting'),
    sa.Column('day', sa.String(), nullable=False),
    sa.Column('was_shared', sa.Boolean(), nullable=False),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_former_meeting_day'))
    )
    op.create_index(op.f('ix_former_meeting_day_meeting_id'), 'former_meeting_day', ['meeting_id'])
    for entry in _list_entries('meeting', 'meeting.edited'):
        if held_on := entry.details.get('before', {}).get('held_on'):
            day, was_shared = entry.details.get('address', held_on), entry.details.get('told', True)
            op.execute(table.insert().values(meeting_id=entry.subject_id, day=day, was_shared=was_shared))


def _add_former_collaborators() -> None:
    table = op.create_table('former_collaborator',
    *_points_at('former_collaborator', 'application_id', 'application'),
    *_points_at('former_collaborator', 'person_id', 'person'),
    sa.Column('removed_at', MOMENT, nullable=False),
    sa.PrimaryKeyConstraint('application_id', 'person_id', name=op.f('pk_former_collaborator'))
    )
    people = _get_ids('person')
    entries = _list_entries('application', 'application.remove_collaborator')
    latest = {(entry.subject_id, entry.details.get('person_id')): entry.at for entry in entries}
    op.bulk_insert(table, [
        {'application_id': application_id, 'person_id': person_id, 'removed_at': at}
        for (application_id, person_id), at in latest.items() if person_id in people
    ])


def _add_request_writers() -> None:
    op.create_table('request_writer',
    *_points_at('request_writer', 'request_id', 'payment_request'),
    *_points_at('request_writer', 'person_id', 'person'),
    sa.PrimaryKeyConstraint('request_id', 'person_id', name=op.f('pk_request_writer'))
    )
    op.execute("""
        INSERT INTO request_writer (request_id, person_id)
        SELECT DISTINCT r.id, u.person_id FROM payment_request AS r
        JOIN audit_entry AS e ON e.subject_type = 'payment_request' AND e.subject_id = r.id
        JOIN user_account AS u ON u.id = e.user_id
        WHERE e.action IN ('payment_request.saved', 'payment_request.send')
    """)


def _add_origins() -> None:
    for column in (*ORIGINS, 'part'):
        op.add_column('waiting_matter', sa.Column(column, sa.Integer(), nullable=True))
    op.add_column('waiting_matter', sa.Column('checksum', sa.BigInteger(), nullable=True))
    op.execute('UPDATE waiting_matter SET part = 1')
    queue = sa.table('waiting_matter', *map(sa.column, ('id', 'source', 'part', 'checksum', *ORIGINS)))
    for matter_id, source in op.get_bind().execute(sa.select(queue.c.id, queue.c.source).where(queue.c.source != '')).all():
        word, *numbers = source.replace(':report', ':2').split(':')
        if values := dict(zip(KEYS.get(word, ()), map(int, numbers))):
            op.execute(queue.update().where(queue.c.id == matter_id).values(values))
    for column, (target, _) in ORIGINS.items():
        op.execute(f'UPDATE waiting_matter SET {column} = NULL WHERE {column} NOT IN (SELECT id FROM {target})')
    with op.batch_alter_table('waiting_matter', schema=None) as batch_op:
        batch_op.alter_column('part', existing_type=sa.Integer(), nullable=False)
        for columns in UNIQUE:
            batch_op.create_unique_constraint(batch_op.f(f'uq_waiting_matter_{"_".join(columns)}'), list(columns))
        for column, (target, ondelete) in ORIGINS.items():
            batch_op.create_foreign_key(batch_op.f(f'fk_waiting_matter_{column}_{target}'), target, [column], ['id'], ondelete=ondelete)


def _add_requeued_matters() -> None:
    table = op.create_table('requeued_matter',
    *_points_at('requeued_matter', 'agenda_item_id', 'agenda_item', ondelete='CASCADE'),
    *_points_at('requeued_matter', 'waiting_matter_id', 'waiting_matter'),
    sa.PrimaryKeyConstraint('agenda_item_id', 'waiting_matter_id', name=op.f('pk_requeued_matter'))
    )
    cancelled, items, matters = _get_ids('meeting', "state = 'cancelled'"), _get_ids('agenda_item'), _get_ids('waiting_matter')
    latest = {entry.subject_id: entry.details.get('matters', ()) for entry in _list_entries('meeting', 'meeting.cancel')}
    op.bulk_insert(table, [
        {'agenda_item_id': item_id, 'waiting_matter_id': matter_id}
        for meeting_id in sorted(cancelled) for matter_id, item_id in latest.get(meeting_id, ())
        if item_id in items and matter_id in matters
    ])


def _link_reminders_to_messages() -> None:
    """A reminder was stored right after its e-mails, with their subject."""
    table = op.create_table('reminder_message',
    *_points_at('reminder_message', 'message_id', 'outbox_message', ondelete='CASCADE'),
    *_points_at('reminder_message', 'reminder_id', 'reminder'),
    sa.PrimaryKeyConstraint('message_id', name=op.f('pk_reminder_message'))
    )
    op.create_index(op.f('ix_reminder_message_reminder_id'), 'reminder_message', ['reminder_id'])
    pairs = sa.text("""
        SELECT m.id AS message_id, r.id AS reminder_id, m.created_at, r.sent_at FROM reminder AS r
        JOIN outbox_message AS m ON m.heading = r.heading AND m.created_at <= r.sent_at ORDER BY r.id DESC
    """)
    rows = op.get_bind().execute(pairs.columns(created_at=MOMENT, sent_at=MOMENT))
    nearest = {row.message_id: row.reminder_id for row in rows if row.sent_at - row.created_at < timedelta(minutes=1)}
    op.bulk_insert(table, [{'message_id': message_id, 'reminder_id': reminder_id} for message_id, reminder_id in nearest.items()])


def _move_reminders() -> None:
    """Give ``reminder`` the days that only the other places have: those from before it was used for them."""
    connection = op.get_bind()
    key = [sa.column('subject_type'), sa.column('subject_id'), sa.column('part'), sa.column('sent_on', sa.Date)]
    table = sa.table('reminder', *key, sa.column('sent_at', MOMENT), *map(sa.column, ('sent_by', 'people', 'heading', 'text')))
    known = {tuple(row) for row in connection.execute(sa.select(*key))}

    def add(subject_type: str, subject_id: int, part: int, at: datetime, heading: str, people: str = '') -> None:
        day = at.astimezone(STOCKHOLM).date()
        if (subject_type, subject_id, part, day) not in known:
            op.execute(table.insert().values(
                subject_type=subject_type, subject_id=subject_id, part=part, sent_on=day, sent_at=at.astimezone(UTC),
                sent_by='Klubba', people=people, heading=heading, text='',
            ))

    for name, heading in REMINDED.items():
        reminded = sa.text(f'SELECT id, reminded_at FROM {name} WHERE reminded_at IS NOT NULL ORDER BY id')
        for row_id, at in connection.execute(reminded.columns(reminded_at=MOMENT)).all():
            add(name, row_id, 0, at if at.tzinfo else at.replace(tzinfo=UTC), heading)
        with op.batch_alter_table(name, schema=None) as batch_op:
            batch_op.drop_column('reminded_at')

    signers = sa.text("""
        SELECT v.meeting_id, s.id, s.name, r.sent_on FROM review_reminder AS r
        JOIN signer AS s ON s.minutes_version_id = r.minutes_version_id AND s.person_id = r.person_id
        JOIN minutes_version AS v ON v.id = r.minutes_version_id ORDER BY r.id
    """)
    for meeting_id, signer_id, name, day in connection.execute(signers.columns(sent_on=sa.Date)).all():
        add('meeting', meeting_id, signer_id, datetime.combine(day, time(), STOCKHOLM), 'Påminnelse om justering', name)


def downgrade() -> None:
    for name in REMINDED:
        op.add_column(name, sa.Column('reminded_at', MOMENT, nullable=True))
        op.execute(f"UPDATE {name} SET reminded_at = (SELECT max(e.sent_at) FROM reminder AS e WHERE e.subject_type = '{name}' AND e.subject_id = {name}.id)")
    for table in ('reminder_message', 'requeued_matter', 'request_writer', 'former_collaborator', 'former_meeting_day'):
        op.drop_table(table)

    queue = sa.table('waiting_matter', *map(sa.column, ('id', 'source', 'part', 'checksum', *ORIGINS)))
    for word, columns in KEYS.items():
        for row in op.get_bind().execute(sa.select(queue).where(queue.c.source.is_(None), queue.c[columns[0]].is_not(None))).mappings().all():
            numbers = [str(row[column]) for column in columns if (column, row[column]) != ('part', 1)]
            source = ':'.join([word, numbers[0], 'report'] if word == 'commission' and row['part'] > 1 else [word, *numbers])
            op.execute(queue.update().where(queue.c.id == row['id']).values(source=source))
    with op.batch_alter_table('waiting_matter', schema=None) as batch_op:
        for column, (target, _) in ORIGINS.items():
            batch_op.drop_constraint(batch_op.f(f'fk_waiting_matter_{column}_{target}'), type_='foreignkey')
        for columns in UNIQUE:
            batch_op.drop_constraint(batch_op.f(f'uq_waiting_matter_{"_".join(columns)}'), type_='unique')
        for column in (*ORIGINS, 'part', 'checksum'):
            batch_op.drop_column(column)

    op.drop_index(op.f('ix_application_begun_by_user_id'), table_name='application')
    for table, column, *_ in (*DERIVED, ('application', 'begun_by_user_id')):
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.drop_column(column)
