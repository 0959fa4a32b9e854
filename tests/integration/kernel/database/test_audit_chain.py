"""The audit chain reports changes that bypassed the triggers (rule O4)."""

import json
from dataclasses import dataclass

import pytest
from sqlalchemy import func, select, text

from app.kernel.database import audit_chain, audit_log, db
from app.kernel.database.audit_chain import AuditCheck, AuditSeal, Finding, Verification
from app.kernel.database.audit_log import AuditEntry
from tests.support import tampering


@dataclass
class Thing:
    id: int = 7
    __tablename__ = "thing"


def record_entries(session, *sentences):
    for sentence in sentences:
        audit_log.record(session, actor=None, action="x", subject=Thing(), sentence=sentence, å=[1, 2])
    session.commit()


def record_and_seal(session, *sentences):
    record_entries(session, *sentences)
    audit_chain.seal_new_rows(session)
    session.commit()


def list_findings(session):
    session.commit()
    return [(finding.place, finding.sentence) for finding in audit_chain.verify(session).findings]


@pytest.fixture
def entry_ids(db_session, clock):
    """Six log rows in two seals."""
    record_and_seal(db_session, "ett", "två", "tre")
    clock.move(hours=1)
    record_and_seal(db_session, "fyra", "fem", "sex")
    ids = db_session.scalars(select(AuditEntry.id).order_by(AuditEntry.id)).all()
    db_session.commit()
    return ids


def test_rule_o4_an_untouched_log_has_no_findings(db_session, entry_ids):
    report = audit_chain.verify(db_session)

    assert report.findings == ()
    assert report.looked[:2] == ("2 kontrollsummor", "6 rader med kontrollsumma i 1 tabell")
    assert "0 rader som ännu inte har någon kontrollsumma" in report.looked
    assert report.head == audit_chain.get_head(db_session)


CHANGES = {
    "a word": ("UPDATE audit_entry SET sentence = 'annat' WHERE id = :id", "är ändrad sedan"),
    "a detail": ("""UPDATE audit_entry SET details = '{"å": [1]}' WHERE id = :id""", "är ändrad"),
    "a moment": ("UPDATE audit_entry SET at = '2001-01-01 00:00:00' WHERE id = :id", "är ändrad"),
    "who": ("UPDATE audit_entry SET actor_name = 'Någon' WHERE id = :id", "är ändrad sedan"),
    "removed": ("DELETE FROM audit_entry WHERE id = :id", "är borttagen sedan kontrollsumman beräknades"),
}


@pytest.mark.parametrize("change", CHANGES)
def test_rule_o4_a_changed_row_of_the_log_is_named(db_session, entry_ids, change):
    statement, words = CHANGES[change]
    tampering.execute(db_session, statement, id=entry_ids[1])

    [(place, sentence)] = list_findings(db_session)

    assert place == f"audit_entry {entry_ids[1]}"
    assert words in sentence


def test_rule_o4_a_row_put_in_among_the_sealed_is_named(db_session, entry_ids):
    tampering.execute(db_session, "DELETE FROM audit_entry WHERE id = :id", id=entry_ids[2])
    columns = "at, user_id, actor_name, action, subject_type, subject_id, sentence, details"
    copy = f"INSERT INTO audit_entry (id, {columns}) SELECT 0, {columns} FROM audit_entry"
    tampering.execute(db_session, f"{copy} WHERE id = :id", id=entry_ids[0])
    tampering.execute(db_session, "UPDATE audit_entry SET id = :id WHERE id = 0", id=entry_ids[2])

    assert [place for place, _ in list_findings(db_session)] == [f"audit_entry {entry_ids[2]}"]


def test_rule_o4_a_row_where_there_never_was_one_is_named(db_session, clock):
    record_and_seal(db_session, "ett", "två")
    first, last = db_session.scalars(select(AuditEntry.id).order_by(AuditEntry.id)).all()
    tampering.execute(db_session, "DELETE FROM audit_seal")
    tampering.execute(db_session, "DELETE FROM audit_entry WHERE id = :id", id=first)
    audit_chain.seal_new_rows(db_session)
    columns = "at, user_id, actor_name, action, subject_type, subject_id, sentence, details"
    copy = f"INSERT INTO audit_entry (id, {columns}) SELECT :new, {columns} FROM audit_entry"
    tampering.execute(db_session, f"{copy} WHERE id = :id", new=first, id=last)

    [(place, sentence)] = list_findings(db_session)

    assert place == f"audit_entry {first}"
    assert "inlagd bland rader" in sentence


SEALS = {
    "another sum": "UPDATE audit_seal SET sha256 = previous_sha256 WHERE id = :last",
    "other hashes": "UPDATE audit_seal SET row_hashes = substr(row_hashes, 1, 80) WHERE id = :last",
    "the first gone": "DELETE FROM audit_seal WHERE id = :first",
    "another moment": "UPDATE audit_seal SET sealed_at = '2001-01-01' WHERE id = :first",
}


@pytest.mark.parametrize("change", SEALS)
def test_rule_o4_a_changed_seal_is_named(db_session, entry_ids, change):
    ids = db_session.scalars(select(AuditSeal.id).order_by(AuditSeal.id)).all()
    values = {"first": ids[0], "last": ids[-1]}
    used = {name: value for name, value in values.items() if f":{name}" in SEALS[change]}
    tampering.execute(db_session, SEALS[change], **used)

    assert any(place.startswith("audit_seal") for place, _ in list_findings(db_session))


def test_seals_and_checks_cannot_be_changed_by_plain_sql(db_session, entry_ids):
    audit_chain.save_report(db_session, audit_chain.verify(db_session))
    db_session.commit()
    for table in (AuditSeal, AuditCheck):
        for statement in (f"UPDATE {table.__tablename__} SET id = id + 1", f"DELETE FROM {table.__tablename__}"):
            with pytest.raises(Exception, match="append-only"):
                db_session.execute(text(statement))
            db_session.rollback()


def test_findings_per_table_are_capped(db_session, clock):
    record_and_seal(db_session, *map(str, range(30)))
    tampering.execute(db_session, "UPDATE audit_entry SET action = 'y'")

    reported = list_findings(db_session)

    assert len(reported) == audit_chain.MAX_FINDINGS_PER_TABLE + 1
    assert reported[-1] == ("audit_entry", "Ytterligare 10 rader i tabellen är ändrade.")


def test_dropped_table_is_reported_but_added_column_is_not(db_session, entry_ids):
    first_seal = db_session.scalars(select(AuditSeal).order_by(AuditSeal.id).limit(1)).one()
    older_columns = list(first_seal.columns)[:-1]
    record_entries(db_session, "sju")
    table, _ = audit_chain.SEALED_TABLES["audit_entry"]
    rows = list(audit_chain.hash_rows(db_session, table, older_columns, after=entry_ids[-1]))
    for name, columns in (("audit_entry", older_columns), ("no_such_table", ["id"])):
        head = audit_chain.get_head(db_session)
        seal = AuditSeal(
            covers=name,
            columns=columns,
            first_id=rows[0][0],
            last_id=rows[0][0],
            count=1,
            row_hashes=audit_chain._ROW.pack(*rows[0]),
            sealed_at=audit_chain.clock.now(),
            previous_sha256=head.sha256,
        )
        seal.sha256 = audit_chain.hash_seal(seal)
        db_session.add(seal)
        db_session.flush()

    assert list_findings(db_session) == [("no_such_table", "Tabellen har en kontrollsumma men finns inte längre.")]


def test_the_worker_seals_every_few_minutes(db_session, clock):
    record_entries(db_session, "ett")
    audit_chain.seal_if_due(db_session)
    record_entries(db_session, "två")
    audit_chain.seal_if_due(db_session)
    assert (audit_chain.count_unsealed(db_session), audit_chain.get_head(db_session).number) == (1, 1)

    clock.move(minutes=5)
    audit_chain.seal_if_due(db_session)

    assert audit_chain.count_unsealed(db_session) == 0
    assert db_session.scalar(select(func.count()).select_from(AuditSeal)) == 2


def test_the_worker_locks_out_no_writer_when_there_is_nothing_to_seal(db_session, clock, database_kind):
    record_and_seal(db_session, "ett")
    clock.move(minutes=5)

    audit_chain.seal_if_due(db_session)

    assert audit_chain.get_head(db_session).number == 1
    if database_kind == "postgresql":
        modes = "SELECT DISTINCT mode FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation'"
        assert db_session.scalars(text(modes)).all() == ["AccessShareLock"]


def test_nothing_is_sealed_while_somebody_writes(app, db_session, clock, database_kind):
    record_entries(db_session, "ett")
    if database_kind == "sqlite":  # has one writer at a time, so nobody else writes
        assert audit_chain.seal_new_rows(db_session) == 1
        return
    with db.new_session() as other:
        audit_log.record(other, actor=None, action="x", subject=Thing(), sentence="två")
        other.flush()

        assert audit_chain.seal_new_rows(db_session) == 0
        db_session.commit()
        other.commit()

    assert audit_chain.seal_new_rows(db_session) == 2


def test_long_tables_are_sealed_in_parts(db_session, clock, monkeypatch):
    monkeypatch.setattr(audit_chain, "MAX_ROWS_PER_SEAL", 2)
    record_and_seal(db_session, "ett", "två", "tre")

    counts = db_session.scalars(select(AuditSeal.count).order_by(AuditSeal.id)).all()

    assert counts == [2, 1]
    assert list_findings(db_session) == []


def test_nightly_check_is_stored_once_per_night(db_session, entry_ids, clock):
    clock.stop("2017-03-01T23:00")
    audit_chain.run_nightly_check()
    for moment in ("2017-03-02T01:00", "2017-03-02T02:30", "2017-03-02T03:30"):
        clock.stop(moment)
        audit_chain.run_nightly_check()

    stored_checks = db_session.scalars(select(AuditCheck).order_by(AuditCheck.id)).all()
    hours = [check.checked_at.astimezone(audit_chain.clock.STOCKHOLM).hour for check in stored_checks]
    assert hours == [23, 2]
    assert stored_checks[1].seal_sha256 == audit_chain.get_head(db_session).sha256
    assert stored_checks[1].findings == []


def test_nightly_finding_is_stored_with_its_location(db_session, entry_ids, clock):
    tampering.execute(db_session, "UPDATE audit_entry SET action = 'y' WHERE id = :id", id=entry_ids[0])
    audit_chain.run_nightly_check()

    [[place, sentence]] = audit_chain.get_last_check(db_session).findings

    assert place == f"audit_entry {entry_ids[0]}"
    assert sentence.startswith("Raden är ändrad sedan kontrollsumman beräknades 2017-02-15 kl. 12.00")


@pytest.fixture
def subscribe_verifier():
    """Subscribe verifiers for the duration of one test."""
    before = list(audit_chain.verifications)
    yield audit_chain.verifications.subscribe
    audit_chain.verifications._subscribers[:] = before


def test_what_packages_verify_is_part_of_the_report(db_session, subscribe_verifier):
    subscribe_verifier(lambda _session: [Verification("3 underskrifter", (Finding("x 1", "Fel."),))])

    report = audit_chain.verify(db_session)

    assert "3 underskrifter" in report.looked
    assert report.findings == (Finding("x 1", "Fel."),)


def test_what_cannot_even_be_read_is_a_finding(db_session, entry_ids, subscribe_verifier):
    def broken(session):
        session.execute(text("SELECT no_such_column FROM audit_entry"))
        return []

    subscribe_verifier(broken)

    [finding] = audit_chain.verify(db_session).findings

    assert finding.sentence.startswith("Uppgifterna går inte att läsa")
    assert audit_chain.get_head(db_session) is not None


def run_audit_command(app, *arguments):
    return app.test_cli_runner().invoke(args=["audit", *arguments])


def test_the_command_says_what_it_looked_at_and_shows_the_head(app, db_session, entry_ids):
    head = audit_chain.get_head(db_session)
    db_session.commit()

    verify_run = run_audit_command(app, "verify")

    assert verify_run.exit_code == 0, verify_run.output
    assert "  6 rader med kontrollsumma i 1 tabell" in verify_run.output
    assert "Allt är som det lämnades." in verify_run.output
    assert verify_run.output.strip().endswith(f"Kontrollsumma 2, 2017-02-15 kl. 13.00: {head.sha256}")
    assert run_audit_command(app, "head").output.strip() == verify_run.output.strip().splitlines()[-1]
    assert run_audit_command(app, "verify", "--head", head.sha256.upper()).exit_code == 0
    on_paper = f"{head.sha256[:32]}\n{head.sha256[32:40]} {head.sha256[40:]}"
    assert run_audit_command(app, "verify", "--head", on_paper).exit_code == 0


def test_the_command_fails_with_one_line_a_finding(app, db_session, entry_ids):
    tampering.execute(db_session, "DELETE FROM audit_entry WHERE id = :id", id=entry_ids[3])

    verify_run = run_audit_command(app, "verify")

    assert verify_run.exit_code == 1
    assert f"FEL audit_entry {entry_ids[3]}: Raden är borttagen" in verify_run.output
    assert "1 fel." in verify_run.output
    report = json.loads(run_audit_command(app, "verify", "--json").output)
    assert report["findings"][0]["place"] == f"audit_entry {entry_ids[3]}"


def test_externally_saved_head_detects_a_rebuilt_chain(app, db_session, entry_ids):
    saved_head = audit_chain.get_head(db_session).sha256
    tampering.execute(db_session, "DELETE FROM audit_seal")
    tampering.execute(db_session, "UPDATE audit_entry SET action = 'y'")
    audit_chain.seal_new_rows(db_session)
    db_session.commit()

    assert run_audit_command(app, "verify").exit_code == 0
    verify_run = run_audit_command(app, "verify", "--head", saved_head)
    assert verify_run.exit_code == 1
    assert "har sparats utanför systemet finns inte i kedjan" in verify_run.output


def test_the_commands_before_the_first_seal(app, db_session):
    db_session.commit()
    assert run_audit_command(app, "head").output.strip() == "Ingen kontrollsumma finns ännu."
    assert json.loads(run_audit_command(app, "verify", "--json").output)["head"] is None
    record_entries(db_session, "ett")
    assert run_audit_command(app, "seal").output.strip() == "1 rader har fått kontrollsumma."


def test_the_hash_of_a_row_is_the_same_on_both_databases(db_session, clock):
    table, _ = audit_chain.SEALED_TABLES["audit_entry"]
    row = {"at": clock.move(), "user_id": None, "actor_name": "Klubba", "action": "x", "subject_type": "thing"}
    row |= {"subject_id": 7, "sentence": "Åsa sa ”ja”", "details": {"å": [1, 2]}}
    db_session.execute(table.insert().values(row))

    [(_, digest)] = audit_chain.hash_rows(db_session, table, list(row))

    assert digest.hex() == ("419149d7e9f3aec7513a55d7c227676cbd39b09aa5dbae8123e3cc78d35cb22d")
