"""What plain SQL may not do, whatever the services would have said: one table of statements.

Each goes around the program and must be refused by the database itself. Rules ATT, NUM, UNL, K19,
K20, O4 and O7.
"""

import pytest
from sqlalchemy import inspect, select, text
from sqlalchemy.exc import DBAPIError

from app.association.accounts.models import Person
from app.kernel.database.append_only import SEALED_TABLES
from app.meetings.minutes.models import MinutesVersion
from tests.factories import cycle

COPY = "INSERT INTO {table} ({columns}) SELECT {values} FROM {table} WHERE id = :id"

# What is tried: the rule, a statement, and the table whose first row :id names.
REFUSED = {
    "ATT: the bytes under a signature": "UPDATE attestation SET sha256 = 'x'",
    "ATT: who signed": "UPDATE attestation SET person_id = person_id + 1",
    "ATT: how it was signed": "UPDATE attestation SET method = 'remote'",
    "ATT: a day of signing": "UPDATE attestation SET attested_on = '2016-01-01'",
    "ATT: a signature taken away": "DELETE FROM attestation",
    "ATT: who is to sign": "UPDATE signer SET person_id = person_id + 1",
    "ATT: a signer's part": "UPDATE signer SET role = 'chair'",
    "ATT: a signer taken away": "DELETE FROM signer",
    "ATT: the frozen bytes": "UPDATE minutes_version SET sha256 = 'x'",
    "ATT: the frozen file": "UPDATE minutes_version SET file_version_id = 1",
    "ATT: a stored file": "UPDATE file_version SET sha256 = 'x'",
    "NUM: another number": "UPDATE paragraph SET number = number + 100",
    "NUM: another series": "UPDATE paragraph SET series = 'annan'",
    "NUM: no number": "UPDATE paragraph SET number = NULL, series = NULL",
    "NUM: a § moved to another meeting": "UPDATE paragraph SET meeting_id = meeting_id + 1",
    "NUM: a § taken away": "DELETE FROM paragraph",
    "UNL: a frozen version taken away": "DELETE FROM minutes_version",
    "UNL: voided without a reason": "UPDATE minutes_version SET voided_at = '2017-01-01'",
    "UNL: a reason without voiding": "UPDATE minutes_version SET void_reason = 'fel'",
    "UNL: voided after everybody has signed": (
        "UPDATE minutes_version SET voided_at = '2017-01-01', void_reason = 'fel'"
    ),
    "UNL: another version's number": "UPDATE minutes_version SET number = 9",
    "K19: another day of posting": "UPDATE posting SET posted_on = '2016-11-22'",
    "K19: another place of keeping": "UPDATE posting SET kept_at = 'annan'",
    "K19: a notice taken away": "DELETE FROM posting",
    "K20: another last day": "UPDATE posting SET last_day = '2016-11-30'",
    "K20: another day of taking down": "UPDATE posting SET take_down_on = '2016-12-01'",
    "K20: taken down too early": "UPDATE posting SET taken_down_at = '2016-11-25 12:00:00'",
    "O4: a sentence of the log": "UPDATE audit_entry SET sentence = 'annat'",
    "O4: a row of the log": "DELETE FROM audit_entry",
    "O4: a step of a state machine": "UPDATE state_change SET target = 'final'",
    "O4: a step taken away": "DELETE FROM state_change",
    "O7: a case number": "UPDATE case_file SET number = 'annat'",
    "O7: a case": "DELETE FROM case_file",
    "O7: a record": "DELETE FROM record",
    "F17/K16: a delegated decision": "UPDATE delegated_decision SET clauses = '[]'",
    "F17/K16: its number": "UPDATE delegated_decision SET number = 9",
}


def is_refused(session, statement, **values):
    """Say whether the database refuses the statement; nothing of it stays."""
    try:
        changed = session.execute(text(statement), values).rowcount
        session.flush()
    except DBAPIError:
        return True
    else:
        assert changed, "the statement touched no row"
        return False
    finally:
        session.rollback()


@pytest.fixture
def attested_session(db_session, year):
    """Attested and posted minutes and a delegated decision, committed."""
    db_session.commit()
    return db_session


def test_database_refuses_forbidden_raw_sql(attested_session):
    """Rules ATT, NUM, UNL, K19, K20, O4, O7 and F17/K16, each past the services."""
    let_through = [name for name, statement in REFUSED.items() if not is_refused(attested_session, statement)]

    assert let_through == []


def is_copy_refused(session, table, **changed):
    """Say whether inserting a copy of a table's first row, with changes, is refused."""
    columns = [column["name"] for column in inspect(session.connection()).get_columns(table)]
    columns.remove("id")
    values = [f":{name}" if name in changed else name for name in columns]
    first = session.scalar(text(f"SELECT min(id) FROM {table}"))
    statement = COPY.format(table=table, columns=", ".join(columns), values=", ".join(values))
    return is_refused(session, statement, id=first, **changed)


def test_rule_att_database_refuses_invalid_signatures(attested_session, world):
    """Twice, by somebody who is not to sign, on other bytes, on paper without a scan."""
    outsider = attested_session.scalars(select(Person.id).where(Person.id == world.board_users[5].person_id)).one()
    version = attested_session.scalars(select(MinutesVersion)).one().id

    assert is_copy_refused(attested_session, "attestation")
    assert is_copy_refused(attested_session, "attestation", person_id=outsider)
    assert is_copy_refused(attested_session, "attestation", person_id=outsider, sha256="0" * 64)
    assert is_copy_refused(attested_session, "attestation", minutes_version_id=version + 1)
    assert is_copy_refused(attested_session, "attestation", method="on_paper")
    assert is_copy_refused(attested_session, "signer")


def test_rule_att_database_refuses_a_signature_on_other_bytes(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, version.meeting, version, world.chair)
    waiting = world.director.person_id
    db_session.commit()

    assert is_copy_refused(db_session, "attestation", person_id=waiting, sha256="0" * 64)
    assert not is_copy_refused(db_session, "attestation", person_id=waiting)


def test_rule_num_the_same_number_twice_is_refused(attested_session):
    assert is_copy_refused(attested_session, "paragraph")


def test_rule_unl_only_one_version_holds(attested_session):
    assert is_copy_refused(attested_session, "minutes_version", number=2)
    assert is_copy_refused(attested_session, "minutes_version")


def test_rule_unl_a_voided_version_stays_voided(db_session, world):
    from app.meetings.minutes import services as minutes

    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    minutes.unlock_minutes(db_session, actor=cycle.office(world), meeting=meeting, reason="Fel namn")
    db_session.commit()

    assert is_refused(db_session, "UPDATE minutes_version SET voided_at = NULL, void_reason = ''")
    assert is_refused(db_session, "UPDATE minutes_version SET void_reason = 'annat'")


def test_rule_k20_no_notice_with_too_short_an_appeal_period_is_added(attested_session):
    assert is_copy_refused(attested_session, "posting", last_day="2016-12-01", take_down_on="2016-12-02")
    assert is_copy_refused(attested_session, "posting")  # two on the same board


@pytest.mark.parametrize("table", sorted(SEALED_TABLES))
def test_every_append_only_table_has_its_triggers(db_session, table, database_kind):
    query = "SELECT name FROM sqlite_master WHERE type = 'trigger'"
    if database_kind == "postgresql":
        query = "SELECT tgname FROM pg_trigger WHERE NOT tgisinternal"
    trigger_names = set(db_session.scalars(text(query)))

    assert {f"{table}_no_delete", f"{table}_no_update"} <= trigger_names
    assert SEALED_TABLES[table][0].c.id.primary_key  # a seal covers rows by their growing id
