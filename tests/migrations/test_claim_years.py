"""A stored claim gets a year only where the payments tell it."""

from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory
from sqlalchemy import create_engine

from app.kernel.ops import schema

ROWS = """
CREATE TABLE line_change (id INTEGER PRIMARY KEY);
CREATE TABLE repayment_claim (id INTEGER PRIMARY KEY, initiative_id, ore, made_on);
CREATE TABLE payment (id INTEGER PRIMARY KEY, initiative_id, claim_id, paid_on, struck_on);
CREATE TABLE payment_part (payment_id, year, ore);
INSERT INTO repayment_claim VALUES (1, 1, 30, '2018-01-10'), (2, 2, 30, '2018-01-10'), (3, 3, 30, '2018-01-10');
INSERT INTO payment VALUES
    (1, 1, NULL, '2017-05-01', NULL), (2, 1, NULL, '2018-02-01', NULL), (3, 1, NULL, '2018-01-02', '2018-01-03'),
    (4, 2, NULL, '2018-01-02', NULL), (5, 2, 2, '2018-02-01', NULL),
    (6, 3, NULL, '2018-01-02', NULL), (7, 3, 3, '2018-02-01', NULL);
INSERT INTO payment_part VALUES
    (1, 2017, 100), (2, 2018, 100), (3, 2018, 100),
    (4, 2017, 100), (4, 2018, 100), (5, 2017, -20), (5, 2018, -10),
    (6, 2017, 100), (6, 2018, 100), (7, 2017, -20)
"""


def test_a_claim_gets_its_only_paid_year_or_the_years_that_repaid_it():
    engine, scripts = create_engine("sqlite://"), ScriptDirectory.from_config(schema.alembic_config("sqlite://"))
    migration = next(script for script in scripts.walk_revisions() if "give_a_claim_its_years" in script.path)
    with engine.begin() as connection:
        for statement in ROWS.split(";"):
            connection.exec_driver_sql(statement)
        with Operations.context(MigrationContext.configure(connection)):
            migration.module.upgrade()
        years = connection.exec_driver_sql("SELECT claim_id, year, ore FROM claim_year").all()
    engine.dispose()

    assert set(years) == {(1, 2017, 30), (2, 2017, 20), (2, 2018, 10)}
