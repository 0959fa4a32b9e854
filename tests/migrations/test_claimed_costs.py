"""A stored claim's disallowed costs are in doubt only if another amount was accepted for their year afterwards."""

from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory
from sqlalchemy import create_engine

from app.kernel.ops import schema

ROWS = """
CREATE TABLE repayment_claim (id INTEGER PRIMARY KEY, initiative_id, made_on);
CREATE TABLE claim_year (id INTEGER PRIMARY KEY, claim_id, year, disallowed_ore);
CREATE TABLE progress_report (id INTEGER PRIMARY KEY, initiative_id, number);
CREATE TABLE report_version (id INTEGER PRIMARY KEY, report_id, number, batch_id, accepted_at);
CREATE TABLE figure (batch_id, measure, ends_on, value);
INSERT INTO progress_report VALUES (1, 1, 1), (2, 1, 2);
INSERT INTO report_version VALUES (1, 1, 1, 1, '2018-08-10 09:00:00'), (2, 2, 1, 2, '2019-01-10 09:00:00');
INSERT INTO figure VALUES
    (1, 'used', '2017-12-31', 90), (1, 'used', '2018-12-31', 40),
    (2, 'used', '2017-12-31', 90), (2, 'used', '2018-12-31', 80);
INSERT INTO repayment_claim VALUES (1, 1, '2018-09-01'), (2, 1, '2019-01-10'), (3, 1, '2018-09-01');
INSERT INTO claim_year VALUES (1, 1, 2017, 5), (2, 1, 2018, 6), (3, 2, 2018, 7), (4, 3, 2018, 0)
"""


def test_only_a_claim_that_a_new_amount_has_followed_is_in_doubt():
    engine = create_engine("sqlite://")
    scripts = ScriptDirectory.from_config(schema.alembic_config("sqlite://"))
    migration = next(script for script in scripts.walk_revisions() if "costs_that_are_not_accepted" in script.path)
    with engine.begin() as connection:
        for statement in ROWS.split(";"):
            connection.exec_driver_sql(statement)
        with Operations.context(MigrationContext.configure(connection)):
            migration.module.upgrade()
        years = connection.exec_driver_sql("SELECT disallowed_ore, is_in_doubt FROM claim_year ORDER BY id").all()
    engine.dispose()

    assert years == [(5, None), (6, 1), (7, None), (0, None)]
