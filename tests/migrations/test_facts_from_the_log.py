"""The migration that stores what the log held, on what the recorded releases happen to lack."""

import json

import pytest
from alembic import command
from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory
from sqlalchemy import Connection, create_engine

from app.kernel.database.engines import make_engine
from app.kernel.ops import schema

pytestmark = pytest.mark.thorough(reason="a released migration does not change")
REVISION = "087"
EVENING = "2017-03-01 23:30:00.000000"  # in Sweden it is the next day
IDS = {
    "person": (1, 2), "application": (1,), "paragraph": (12,), "commission": (3,), "delegated_decision": (4,),
    "correction": (6,), "agenda_item": (30, 31), "payment_request": (1,), "initiative": (1, 2), "year_document": (1,),
}  # fmt: skip
SOURCES = {
    "paragraph:12": {"paragraph_id": 12, "part": 1},
    "paragraph:12:2": {"paragraph_id": 12, "part": 2},
    "commission:3": {"commission_id": 3, "part": 1},
    "commission:3:report": {"commission_id": 3, "part": 2},
    "commission:99": {"part": 1},  # it has been deleted
    "delegated_decision:4": {"delegated_decision_id": 4, "part": 1},
    "per_capsulam:5": {"per_capsulam_id": 5, "part": 1},
    "correction:6": {"correction_id": 6, "part": 1},
    "committee:7": {"minutes_version_id": 7, "part": 1},
    "wish:1:2:4294967295": {"wished_for_id": 1, "wished_by_id": 2, "checksum": 4294967295, "part": 1},
}
LOG = [  # action, table, id, user, details
    ("meeting.edited", "meeting", 1, 1, {"before": {"held_on": "2017-02-24"}}),  # as release 1 wrote it
    ("meeting.edited", "meeting", 1, 1, {"before": {"place": "Umeå"}}),
    ("meeting.edited", "meeting", 1, 1, {}),  # erased
    (
        "meeting.edited",
        "meeting",
        2,
        1,
        {"before": {"held_on": "2017-03-01"}, "address": "2017-03-01-2", "told": False},
    ),
    ("meeting.cancel", "meeting", 1, 1, {"matters": [[3, 31]]}),  # and reinstated since
    ("meeting.cancel", "meeting", 2, 1, {"matters": [[2, 30]]}),
    ("meeting.cancel", "meeting", 2, 1, {"matters": [[1, 30]]}),
    ("minutes.import", "meeting", 2, None, {}),
    ("application.remove_collaborator", "application", 1, 1, {"person_id": 2}),
    ("application.remove_collaborator", "application", 1, 1, {"person_id": 2}),
    ("application.remove_collaborator", "application", 1, 1, {"person_id": 99}),
    ("application.remove_collaborator", "application", 99, 1, {"person_id": 1}),
    ("payment_request.saved", "payment_request", 1, 11, {}),
    ("payment_request.send", "payment_request", 1, 11, {}),
    ("payment_request.check", "payment_request", 1, 12, {}),
    ("economy.moved", "initiative", 2, 1, {}),
    ("economy.claimed", "initiative", 2, 1, {}),
    ("initiative.edited", "initiative", 2, 1, {}),
    ("year_document.published", "year_document", 1, 1, {}),
    ("year_document.unpublished", "year_document", 1, 1, {}),
]


def insert(connection: Connection, table: str, **values: object) -> None:
    """Insert a row whose other required columns hold any value, another for each row."""
    count = connection.exec_driver_sql(f"SELECT count(*) FROM {table}").scalar_one()
    columns = connection.exec_driver_sql(f"PRAGMA table_info({table})")
    row = {column.name: count + 1 for column in columns if column.notnull} | values
    names, marks = ", ".join(f'"{name}"' for name in row), ", ".join("?" * len(row))
    connection.exec_driver_sql(f"INSERT INTO {table} ({names}) VALUES ({marks})", tuple(row.values()))


def store_as_before(connection: Connection) -> None:
    connection.exec_driver_sql("PRAGMA ignore_check_constraints = ON")
    for name in connection.exec_driver_sql("SELECT name FROM sqlite_master WHERE type = 'trigger'").scalars().all():
        connection.exec_driver_sql(f"DROP TRIGGER {name}")
    for table, ids in IDS.items():
        for row_id in ids:
            insert(connection, table, id=row_id)
    for row_id, state in enumerate(["summoned", "cancelled"], 1):
        insert(connection, "meeting", state=state)
        insert(connection, "user_account", id=10 + row_id, person_id=row_id)
    for source in SOURCES:
        insert(connection, "waiting_matter", source=source)
    for action, table, row_id, user_id, details in LOG:
        subject = {"subject_type": table, "subject_id": row_id, "user_id": user_id}
        insert(connection, "audit_entry", at=EVENING, action=action, details=json.dumps(details), **subject)
    insert(connection, "minutes_version", id=7, meeting_id=1)
    insert(connection, "signer", id=8, minutes_version_id=7, person_id=2)
    for day in ("2017-03-03", "2017-03-04"):
        insert(connection, "review_reminder", minutes_version_id=7, person_id=2, sent_on=day)
    reminded = {"subject_type": "meeting", "subject_id": 1, "part": 8, "sent_on": "2017-03-04"}
    insert(connection, "reminder", heading="Justera", sent_at="2017-03-04 08:00:01.000000", **reminded)
    for heading, day in [("Justera", 3), ("Justera", 4), ("Kallelse", 4)]:
        insert(connection, "outbox_message", heading=heading, created_at=f"2017-03-0{day} 08:00:00.000000")
    insert(connection, "completion_request", id=9, reminded_at=EVENING)
    insert(connection, "per_capsulam_decision", id=5, reminded_at="2017-03-01 08:00:00.000000")


def test_what_the_log_and_the_text_keys_said_is_stored(tmp_path):
    url = f"sqlite:///{tmp_path / 'earlier.sqlite3'}"
    engine, config = make_engine(url), schema.alembic_config(url)
    schema.migrate(engine)
    engine.dispose()
    migration = ScriptDirectory.from_config(config).get_revision(REVISION)
    command.downgrade(config, migration.down_revision)

    engine = create_engine(url)  # without foreign keys, so that only the rows that matter are needed
    with engine.begin() as connection:
        store_as_before(connection)
        with Operations.context(MigrationContext.configure(connection)):
            migration.module.upgrade()

        def rows(statement):
            return [tuple(row) for row in connection.exec_driver_sql(statement)]

        assert rows("SELECT meeting_id, day, was_shared FROM former_meeting_day ORDER BY id") == [
            (1, "2017-02-24", True),
            (2, "2017-03-01-2", False),
        ]
        assert rows("SELECT id FROM meeting WHERE is_imported") == [(2,)]
        assert rows("SELECT waiting_matter_id, agenda_item_id FROM requeued_matter") == [(1, 30)]
        assert rows("SELECT application_id, person_id, removed_at FROM former_collaborator") == [(1, 2, EVENING)]
        assert rows("SELECT request_id, person_id FROM request_writer") == [(1, 1)]
        assert rows("SELECT account_version FROM initiative ORDER BY id") == [(0,), (2,)]
        assert rows("SELECT times_unpublished FROM year_document") == [(1,)]
        assert rows("SELECT subject_type, subject_id, part, sent_on FROM reminder ORDER BY sent_on") == [
            ("per_capsulam_decision", 5, 0, "2017-03-01"),
            ("completion_request", 9, 0, "2017-03-02"),
            ("meeting", 1, 8, "2017-03-03"),
            ("meeting", 1, 8, "2017-03-04"),
        ]
        assert rows("SELECT message_id, reminder_id FROM reminder_message") == [(2, 1)]
        columns = {name for origin in SOURCES.values() for name in origin}
        matters = connection.exec_driver_sql("SELECT * FROM waiting_matter").mappings()
        assert {row["source"]: {name: row[name] for name in columns if row[name]} for row in matters} == SOURCES
    engine.dispose()
