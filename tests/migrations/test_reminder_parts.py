"""Migration 076 ties an initiative's stored reminders to the report that it owes."""

import pytest
from alembic import command
from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory
from sqlalchemy import create_engine

from app.kernel.database.engines import make_engine
from app.kernel.ops import schema

# Per initiative: the states of its stored reports, and the number of the report that it owes.
CASES = {
    1: ([], 1),
    2: (["accepted", "waived"], 3),
    3: (["accepted", "draft"], 2),
    4: (["returned", "sent", "draft"], 1),
}
ADD_STOP = "INSERT INTO stopped_reminder (subject_type, subject_id, stopped_at) VALUES (?, ?, 0)"
ADD_REPORT = (
    "INSERT INTO progress_report (initiative_id, number, state, starts_on, ends_on, due_on, final,"
    " answers, remark, version_id) VALUES (?, ?, ?, 0, 0, 0, 0, '{}', '', 1)"
)


@pytest.mark.thorough(reason="a released migration does not change")
def test_a_stop_goes_on_applying_to_the_report_that_is_owed(tmp_path):
    url = f"sqlite:///{tmp_path / 'earlier.sqlite3'}"
    engine, config = make_engine(url), schema.alembic_config(url)
    schema.migrate(engine)
    engine.dispose()
    command.downgrade(config, "075")

    engine = create_engine(url)  # without foreign keys, so that no initiatives are needed
    with engine.begin() as connection:
        connection.exec_driver_sql(ADD_STOP, ("agreement", 2))
        for initiative_id, (states, _) in CASES.items():
            connection.exec_driver_sql(ADD_STOP, ("initiative", initiative_id))
            for number, state in enumerate(states, 1):
                connection.exec_driver_sql(ADD_REPORT, (initiative_id, number, state))
        with Operations.context(MigrationContext.configure(connection)):
            ScriptDirectory.from_config(config).get_revision("076").module.upgrade()
        stops = connection.exec_driver_sql("SELECT subject_type, subject_id, part FROM stopped_reminder").all()
    engine.dispose()

    assert set(stops) == {
        ("agreement", 2, 0),
        *(("initiative", initiative_id, owed) for initiative_id, (_, owed) in CASES.items()),
    }
