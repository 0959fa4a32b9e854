"""Correcting and erasing a record (rule O7), and what the database and the audit allow."""

import time
from datetime import date

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from app.association.register import queries as register_queries
from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.files.domain import ERASED_CONTENT
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import audit_chain, audit_log, db
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.kernel.ops import cleanup, file_lock
from app.records.erasure import queries, services
from app.records.erasure.domain.grounds import Protection
from tests.factories import cycle
from tests.factories.people import PASSWORD
from tests.integration.records.erasure.conftest import CERTIFICATE, DIAGNOSIS, GROUND, NAME
from tests.support import tampering, traces
from tests.support.oidc_provider import bind
from tests.support.second_factor import build_signing_credentials


def erase(session, actor, record):
    services.erase_record(session, actor=actor, record_id=record.id, ground=GROUND)
    session.commit()


@pytest.mark.both_databases
def test_a_record_is_erased_on_a_ground_with_two_factors_and_leaves_no_trace(db_session, office, world, letter, outbox):
    places = {"record.content", "file_version.filename", "search_word.word", "search_term.word", "files"}
    assert places <= traces.find_traces(NAME, DIAGNOSIS)
    assert {"search_passage.text", "search_file_word.word", "search_term.word"} <= traces.find_traces(DIAGNOSIS)
    head = audit_chain.get_head(db_session)
    url = f"/diarium/{letter.case_id}/handling/1/gallra"
    answers = {"kind": "decision", "reference": "styrelsen 2017-01-20, § 4"}
    answers |= build_signing_credentials(db_session, world.director, PASSWORD)
    assert office.get(url).status_code == 200

    for fault in ({"code": "000000"}, {"reference": ""}, {"reference": "Gäller 19121212-1212"}):
        assert office.post(url, data=answers | fault).status_code == 422
    assert db_session.scalars(select(Erasure)).all() == []
    assert office.post(url, data=answers).status_code == 303

    (record,) = register_queries.list_records(db_session, letter.case_id)
    assert (record.serial, record.dated, record.files) == (1, date(2017, 2, 14), ())
    assert record.content == "Gallrad 2017-02-15 enligt gallringsbeslut: styrelsen 2017-01-20, § 4"
    assert [mail.recipient for mail in outbox()] == [world.chair.person.email]
    assert audit_chain.get_head(db_session) == head  # a head kept on paper stays valid
    assert office.get(f"/diarium/{letter.case_id}").status_code == 200
    assert letter.number in office.get("/diarium/gallrat").words
    assert office.get(f"/diarium/{letter.case_id}/handling/1/ratta").status_code == 404
    db_session.commit()
    traces.assert_erased(NAME, DIAGNOSIS)


def test_a_correction_changes_the_facts_and_the_log_quotes_no_wording(db_session, office, letter):
    url = f"/diarium/{letter.case_id}/handling/1/ratta"
    facts = office.get(url).form() | {"counterpart": "En deltagare", "content": "Intyg"}

    assert office.post(url, data=facts | {"dated": "2017-02-16"}).status_code == 422
    assert office.post(url, data=facts | {"dated": "2017-02-13"}).status_code == 303
    assert office.post(url, data=facts | {"content": "Från en äldre sida"}).status_code == 422

    (record,) = register_queries.list_records(db_session, letter.case_id)
    assert (record.counterpart, record.content) == ("En deltagare", "Intyg")
    entry = audit_log.list_entries(db_session, letter.case)[0]
    assert entry.details == {"serial": 1, "changes": {"dated": ["2017-02-14", "2017-02-13"]}}
    db_session.commit()
    columns = {place for place in traces.find_traces(NAME) if "." in place}
    assert columns == {"file_version.filename", "search_file_word.word", "search_term.word"}  # the file's own name


@pytest.mark.both_databases
def test_sealed_rows_change_only_under_an_erasure_and_only_to_their_blank(db_session, director, letter):
    def is_refused(statement):
        try:
            with db_session.begin_nested():
                db_session.execute(text(statement))
        except DBAPIError:
            return True
        return False

    entry = "WHERE action = 'documents.stored'"
    assert is_refused(f"UPDATE audit_entry SET sentence = '{ERASED_TEXT}' {entry}")
    assert is_refused("UPDATE file_version SET filename = 'Gallrad fil.txt'")
    erase(db_session, director, letter)
    assert is_refused(f"UPDATE audit_entry SET sentence = 'andra ord' {entry}")
    assert is_refused(f"UPDATE audit_entry SET actor_name = 'Någon annan' {entry}")
    assert is_refused("UPDATE file_version SET media_type = 'text/html'")
    assert is_refused("DELETE FROM erased_row")

    file_id = letter.files[0].file_version_id
    tampering.execute(db_session, "UPDATE file_version SET created_by = 'Någon annan'")
    db_session.commit()
    assert [place for place, _ in traces.verify_audit()] == [f"file_version {file_id}"]


@pytest.mark.both_databases
def test_bytes_stay_while_another_record_or_a_running_backup_needs_them(db_session, director, letter):
    file = letter.files[0].file_version
    path = tampering.get_stored_path(file.sha256)
    record_args = {"actor": director, "case_id": letter.case_id, "content": "Kopia"}
    sharing = register_records.register_record(db_session, file_version_ids=[file.id], **record_args)
    names = {"kind": "handling", "title": "Kopia", "filename": "a.txt", "media_type": "text/plain"}
    twin = files.store(db_session, actor=director, content=CERTIFICATE, **names)
    separate = register_records.register_record(db_session, file_version_ids=[twin.id], **record_args)

    erase(db_session, director, letter)
    assert files.read_content(file) == CERTIFICATE
    erase(db_session, director, sharing)
    cleanup.run_pending_cleanups()
    assert (files.read_content(file), files.read_content(twin)) == (ERASED_CONTENT, CERTIFICATE)
    erase(db_session, director, separate)
    with file_lock.hold_files(db.engine(), settings().storage_dir):
        cleanup.run_pending_cleanups()
    assert path.exists()
    traces.assert_erased(NAME, DIAGNOSIS)


def test_minutes_and_their_decisions_are_never_erased(db_session, office, world, director):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    records = queries.list_holding_records(db_session, version.file_version_id)
    assert len(records) > 1

    for record in records:
        for service, file in (
            (services.erase_record, {}),
            (services.erase_file, {"file_version_id": version.file_version_id}),
        ):
            with pytest.raises(DomainError) as refusal:
                service(db_session, actor=director, record_id=record.id, ground=GROUND, **file)
            assert refusal.value.details == {"reason": Protection.MINUTES.value}
    page = office.get(f"/diarium/{meeting.case_id}/handling/{records[0].serial}/gallra")
    assert page.value("reference") is None
    assert db_session.scalars(select(Record).where(Record.erased_at.is_not(None))).all() == []


def test_a_name_in_a_case_heading_is_edited_away_and_then_erased_from_the_log(db_session, office, world, director):
    case = register_cases.open_case(db_session, actor=director, heading=f"Om {NAME}", counterpart=NAME)
    url = f"/diarium/{case.id}/tidigare-lydelser/gallra"
    answers = {"kind": "decision", "reference": "§ 4"}
    credentials = build_signing_credentials(db_session, world.director, PASSWORD)
    assert office.post(url, data=answers | credentials).status_code == 422  # nothing earlier
    case_args = {"actor": director, "case_id": case.id, "version": case.version_id}
    register_cases.edit_case(db_session, heading="Fråga om en deltagare", **case_args)

    links = office.get(f"/diarium/{case.id}").tree.iter("a")
    assert url in {link.get("href") for link in links}
    credentials = build_signing_credentials(db_session, world.director, PASSWORD)
    assert office.post(url, data=answers | credentials).status_code == 303
    db_session.commit()
    traces.assert_erased(NAME)


@pytest.mark.sqlite_only
def test_the_cleanup_does_not_wait_for_a_long_reader_and_finishes_after_it(db_session, director, letter):
    with db.new_session(read_only=True) as reader:
        reader.scalars(select(Record)).all()
        erase(db_session, director, letter)
        started = time.monotonic()
        cleanup.run_pending_cleanups()
        assert time.monotonic() - started < 8  # a writer gives up after ten seconds
        assert traces.find_traces(NAME) & {"sqlite", "sqlite-wal"}
    traces.assert_erased(NAME, DIAGNOSIS)


@pytest.mark.oidc
def test_a_record_is_erased_with_eid(db_session, office, world, letter, provider):
    bind(db_session, world.director)
    path = f"/diarium/{letter.case_id}/handling/1/gallra"
    ground = {"kind": "decision", "reference": "styrelsen 2017-01-20, § 4"}

    provider.visit(office, path, office.get(path).form() | ground)

    db_session.commit()
    traces.assert_erased(NAME, DIAGNOSIS)


def test_a_record_or_its_file_is_not_erased_twice(db_session, world, director, letter):
    target = {"actor": director, "record_id": letter.id, "ground": GROUND}
    file = letter.files[0].file_version
    plan = queries.plan_file_erasure(db_session, letter.case, file.id)  # by a second person, at the same time
    services.erase_record(db_session, **target)
    credentials = build_signing_credentials(db_session, world.director, PASSWORD)

    with pytest.raises(DomainError, match="already_erased"):
        services.erase_record(db_session, **target)
    with pytest.raises(DomainError, match="already_erased"):
        services.confirm_and_erase(db_session, actor=director, plan=plan, ground=GROUND, credentials=credentials)

    assert len(db_session.scalars(select(Erasure)).all()) == 1


def test_an_earlier_releases_log_entry_is_erased_with_its_own_record_only(db_session, director):
    case = register_cases.open_case(db_session, actor=director, heading="Fråga om en insats")
    record = register_records.register_record(db_session, actor=director, case_id=case.id, content="Intyg")
    logged = {"actor": director, "action": "registry.register_record", "subject": case}
    audit_log.record(db_session, **logged, sentence=f"registrerade {NAME}", serial=record.serial, counterpart=NAME)
    audit_log.record(db_session, **logged, sentence="registrerade Svar", serial=record.serial + 1, counterpart="Bo")
    other, own = db_session.scalars(select(audit_log.AuditEntry).order_by(audit_log.AuditEntry.id.desc()).limit(2))

    erase(db_session, director, record)

    db_session.expire_all()
    assert (own.sentence, own.details) == (ERASED_TEXT, {})
    assert (other.sentence, other.details["counterpart"]) == ("registrerade Svar", "Bo")
