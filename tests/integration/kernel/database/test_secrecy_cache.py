"""The secrecy query runs seldom, and its kept result is never stale."""

from datetime import date
from types import SimpleNamespace

import pytest
from sqlalchemy import delete, func, select, text, update

from app.association.register.models import Case, Record
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.documents.files.models import FileVersion
from app.documents.files.services import versions
from app.documents.secrecy.models import KeptMark
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database import db, secrecy, secrecy_cache
from app.kernel.mail.outbox import queue_mail, to_attachment
from app.site.messages.models import OfficeMessage
from app.site.search.models import SearchEntry
from app.site.search.queries.readable import build_readable_condition
from tests.support import people

PROVISION = "39 kap. 2 § OSL"
MARK = {
    "confidentiality_provision": PROVISION,
    "confidentiality_authority": "Förbundet",
    "confidentiality_marked_on": date(2016, 11, 21),
}
OPEN, SECRET = [False] * 5, [True] * 5


def register_file(session, content):
    names = {"kind": "bilaga", "title": "Intyg", "filename": "intyg.txt", "media_type": "text/plain"}
    file = versions.store(session, actor=None, content=content, **names)
    case = register_cases.open_case(session, actor=None, heading="Personalärende")
    record = register_records.register_record(
        session, actor=None, case_id=case.id, content="Intyg", file_version_ids=[file.id]
    )
    return SimpleNamespace(case=case, record=record, file=file)


@pytest.fixture
def filed(db_session):
    people.make_association(db_session)
    rows = register_file(db_session, b"Intyg")
    db_session.commit()
    return rows


def ask(session, filed):
    """Ask in every way whether the case's record and file are secret."""
    provisions = secrecy.select_provisions(Record)
    return [
        bool(secrecy.list_grounds(session, filed.case)),
        filed.record.id in secrecy.map_grounds(session, Record),
        bool(secrecy.map_file_grounds(session, [filed.file.sha256])),
        filed.file.id in session.scalars(select(FileVersion.id).where(secrecy.is_secret(FileVersion.id))).all(),
        session.scalar(select(provisions.c.provision)) == PROVISION,
    ]


@pytest.mark.parametrize("way", ["attribute", "bulk", "by_key", "connection", "text", "driver"])
def test_a_mark_counts_at_once_in_its_transaction_and_not_after_a_rollback(db_session, filed, way):
    sql = "UPDATE case_file SET " + ", ".join(f"{name} = '{value}'" for name, value in MARK.items())
    register_cases.open_case(db_session, actor=None, heading="Annat")  # a first write changes PostgreSQL's snapshot
    assert ask(db_session, filed) == OPEN

    if way == "attribute":
        for name, value in MARK.items():
            setattr(filed.case, name, value)
    elif way == "bulk":
        db_session.execute(update(Case).values(MARK))
    elif way == "by_key":
        db_session.execute(update(Case), [{"id": filed.case.id, "version_id": filed.case.version_id, **MARK}])
    elif way == "connection":
        db_session.connection().execute(db.get_table(Case).update().values(MARK))
    elif way == "text":
        db_session.execute(text(sql))
    else:
        db_session.connection().exec_driver_sql(sql)

    assert ask(db_session, filed) == SECRET
    db_session.rollback()
    assert ask(db_session, filed) == OPEN


def test_a_mark_returns_when_its_removal_is_rolled_back_to_a_savepoint(db_session, filed):
    assert secrecy.find_provision(db_session, filed.file) == ""
    db_session.add(KeptMark(file_version_id=filed.file.id, provision=PROVISION))
    assert secrecy.find_provision(db_session, filed.file) == PROVISION

    with db.trial(db_session):
        db_session.execute(delete(KeptMark))
        assert secrecy.find_provision(db_session, filed.file) == ""

    assert secrecy.find_provision(db_session, filed.file) == PROVISION


@pytest.mark.parametrize("read_only", [True, False])
def test_a_mark_by_another_connection_counts(filed, database_kind, read_only):
    with db.engine().connect() as other, db.new_session(read_only=read_only) as session:
        for _ in range(db.engine().pool.size()):  # every connection of the pool has an answer
            session.commit()
            assert ask(session, filed) == OPEN
        if read_only or database_kind == "sqlite":  # a writer on PostgreSQL sees it within its transaction
            session.commit()

        other.execute(update(Case).values(MARK))
        other.commit()

        assert ask(session, filed) == SECRET


def test_a_statement_never_takes_a_newly_committed_secret_row_for_open(db_session, filed):
    db_session.execute(update(Case).values(MARK))
    db_session.commit()
    open_records = select(Record.id).where(~secrecy.is_secret(Record.id))
    with db.new_session(read_only=True) as reader:
        assert reader.scalars(open_records).all() == []

        register_records.register_record(db_session, actor=None, case_id=filed.case.id, content="Nytt intyg")
        db_session.commit()

        assert reader.scalars(open_records).all() == []


@pytest.mark.sqlite_only
def test_one_run_serves_all_recipients_and_all_kinds(db_session, filed):
    statements = []
    driver = db_session.connection().connection.driver_connection
    driver.set_trace_callback(statements.append)
    about = {"subject_type": "file_version", "subject_id": filed.file.id, "attachments": [to_attachment(filed.file)]}

    for number in range(5):
        queue_mail(db_session, recipient=f"{number}@kommun.example", heading="Hej", body="Hej", **about)
    for kind in secrecy.list_kinds():
        secrecy.map_grounds(db_session, kind)

    driver.set_trace_callback(None)
    assert sum("RECURSIVE secret" in sql for sql in statements) == 1


@pytest.mark.parametrize("way", ["itself", "same bytes", "enclosed", "enclosed in the same bytes"])
def test_an_answer_follows_its_email_though_other_files_are_skipped(db_session, filed, way):
    email = register_file(db_session, b"Intyg").file if "same bytes" in way else filed.file
    if "enclosed" in way:
        outer, email = email, register_file(db_session, b"Inre brev").file
        versions.link_attachments(db_session, outer, [email])
    answer = register_file(db_session, b"Svar")
    words = {"sent_on": clock.today(), "subject": "Svar", "text": "Tack"}
    db_session.add(
        OfficeMessage(case_id=answer.case.id, record_id=answer.record.id, answered_file_id=email.id, **words)
    )

    db_session.execute(update(Case).where(Case.id == filed.case.id).values(MARK))

    assert set(secrecy.map_grounds(db_session, Record)) == {filed.record.id, answer.record.id}
    assert secrecy.FILES not in secrecy_cache.get_cache(db_session.connection()).rows


def test_a_members_search_holds_no_copy_of_the_query(db_session, client, filed):
    member = people.sign_in(db_session, client, Role.MEMBER)
    hits = select(SearchEntry.id).where(build_readable_condition(member, (1,), clock.today()))
    nested = select(func.count()).select_from(select(hits.subquery()).subquery())

    assert db_session.scalar(nested) == 0
    assert "RECURSIVE" not in str(nested.compile(db.engine()))
