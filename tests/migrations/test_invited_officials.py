"""Migration 118 tells who was invited by office, and keeps what the office had chosen by hand."""

import sqlalchemy as sa
from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory

from app.kernel.ops import schema

# Person 1 was director before the meetings were planned, 2 is director, and 3 is an administrator.
# The list of meeting 1 is untouched. That of 2 was edited before 3 was hired, and that of 3 afterwards.
EARLIER = """
    CREATE TABLE case_file (id INTEGER, opened_on TEXT);
    CREATE TABLE meeting (id INTEGER, case_id INTEGER, held_on TEXT, state TEXT, is_imported INTEGER);
    CREATE TABLE seat (id INTEGER, person_id INTEGER, role TEXT, valid_from TEXT, valid_to TEXT);
    CREATE TABLE invitee (id INTEGER, meeting_id INTEGER, person_id INTEGER, part TEXT);
    CREATE TABLE audit_entry (id INTEGER, action TEXT, subject_type TEXT, subject_id INTEGER);
    INSERT INTO case_file VALUES (1, '2017-01-10');
    INSERT INTO meeting VALUES (1, 1, '2017-03-01', 'planned', 0), (2, 1, '2017-04-01', 'planned', 0),
        (3, 1, '2017-05-01', 'planned', 0);
    INSERT INTO seat VALUES (1, 1, 'director', '2015-01-01', '2016-12-31'), (2, 2, 'director', '2017-01-01', NULL),
        (3, 3, 'administrator', '2017-02-01', NULL);
    INSERT INTO invitee VALUES (1, 1, 1, 'other'), (2, 2, 1, 'other'), (3, 2, 2, 'other'), (4, 3, 2, 'other');
    INSERT INTO audit_entry VALUES (1, 'meeting.invitees', 'meeting', 2), (2, 'association.add_seat', 'seat', 3),
        (3, 'meeting.invitees', 'meeting', 3)
"""


def test_a_list_edited_by_hand_keeps_its_guests_and_omissions():
    script = ScriptDirectory.from_config(schema.alembic_config("sqlite://")).get_revision("118")
    engine = sa.create_engine("sqlite://")
    with engine.begin() as connection:
        for statement in EARLIER.split(";"):
            connection.exec_driver_sql(statement)
        with Operations.context(MigrationContext.configure(connection)):
            script.module.upgrade()
        invited = connection.exec_driver_sql("SELECT meeting_id, person_id, office FROM invitee ORDER BY id").all()
        left_out = connection.exec_driver_sql("SELECT meeting_id, person_id FROM uninvited_official").all()
    engine.dispose()

    assert invited == [(1, 1, "director"), (2, 1, None), (2, 2, "director"), (3, 2, "director")]
    assert left_out == [(3, 3)]
