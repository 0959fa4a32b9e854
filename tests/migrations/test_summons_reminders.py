"""Migration 092 ties sent reminders to their summons, and moves a stop to the meeting's own switch."""

import sqlalchemy as sa
from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory

from app.kernel.ops import schema

# Only the columns that the migration uses; the released databases take it through the whole schema.
EARLIER = """
    CREATE TABLE meeting (id, remind_unopened);
    CREATE TABLE stopped_reminder (subject_type, subject_id, part);
    CREATE TABLE summons (id, meeting_id, file_version_id, sent_at);
    CREATE TABLE outbox_message (subject_type, subject_id, created_at);
    INSERT INTO meeting VALUES (1, 1), (2, 1), (3, 0);
    INSERT INTO stopped_reminder VALUES ('meeting', 1, 0), ('meeting', 2, 7), ('agreement', 2, 0);
    INSERT INTO summons VALUES (11, 2, 5, 100), (12, 2, 6, 200), (13, 2, 7, 300), (14, 1, 8, 100);
    INSERT INTO outbox_message VALUES ('meeting_reminder', 2, 250), ('meeting', 2, 250)
"""


def test_stops_keep_their_effect_and_reminders_get_their_summons():
    script = ScriptDirectory.from_config(schema.alembic_config("sqlite://")).get_revision("092")
    engine = sa.create_engine("sqlite://")
    with engine.begin() as connection:
        for statement in EARLIER.split(";"):
            connection.exec_driver_sql(statement)
        with Operations.context(MigrationContext.configure(connection)):
            script.module.upgrade()
        meetings, stops, messages = (
            connection.exec_driver_sql(f"SELECT * FROM {table}").all()
            for table in ("meeting", "stopped_reminder", "outbox_message")
        )
    engine.dispose()

    assert meetings == [(1, 0), (2, 1), (3, 0)]
    assert stops == [("meeting", 2, 7), ("agreement", 2, 0)]
    assert messages == [("summons_reminder", 12, 250), ("meeting", 2, 250)]
