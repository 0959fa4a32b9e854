"""The worker reads without SQLite's write lock, and lets other writers in between its batches."""

import gc
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from itertools import pairwise

import pytest
from sqlalchemy import delete, event, func, select

from app.association.register.services import cases as register_cases
from app.association.reminders import services as reminders
from app.decisions.notice_board.models import Posting
from app.decisions.notice_board.services import take_down
from app.documents.files import services as files
from app.documents.sealing.models import PdfExport
from app.kernel.database import audit_chain, db, engines, time_limits, write_lock
from app.kernel.jobs import worker
from app.site.public import services as public
from app.site.search import services as search
from app.site.search.models import SearchEntry, SearchFileWord, SearchWord
from app.site.search.services import file_indexer
from app.site.search.services import files as search_files
from tests.factories import cycle, office_files
from tests.integration.funding.calls.test_own_forms import create_published_call
from tests.integration.site.public import test_by_mail as by_mail
from tests.integration.site.search.test_files import register_file

pytestmark = pytest.mark.sqlite_only


@pytest.fixture
def as_worker(app, db_session, monkeypatch):
    """Enter the context of a worker whose batches are as short as they can be."""
    monkeypatch.setattr(write_lock, "BATCH_SECONDS", 0)
    monkeypatch.setattr(write_lock, "PAUSE_SECONDS", 0)

    @contextmanager
    def enter():
        db_session.commit()
        with app.app_context():
            time_limits.use(time_limits.WORKER)
            yield

    return enter


def count_as_other_writer(table):
    """Count rows under the write lock; None if the lock is taken."""
    with closing(sqlite3.connect(engines.sqlite_path(db.engine()), timeout=0)) as connection:
        try:
            connection.execute("BEGIN IMMEDIATE")
        except sqlite3.OperationalError:
            return None
        return connection.execute(f"SELECT count(*) FROM {table}").fetchone()[0]


@contextmanager
def counting_between_transactions(table):
    counts = set()

    def count(*_):
        counts.add(count_as_other_writer(table))

    event.listen(db.engine(), "checkin", count)
    try:
        yield counts
    finally:
        event.remove(db.engine(), "checkin", count)


def test_one_thread_does_not_fill_the_pause_of_another(app, db_session):
    def write(_):
        with app.app_context(), db.new_transaction() as session:
            time_limits.use(time_limits.WORKER)
            session.execute(select(1))
            began_at = time.monotonic()
            time.sleep(write_lock.STRETCH_SECONDS)
            return began_at, time.monotonic()

    db_session.commit()
    with ThreadPoolExecutor(2) as threads:
        holds = sorted(threads.map(write, range(3)))

    # SQLite's waiters try every 0.1 s. A busy machine only makes the gaps longer.
    assert all(began_at - ended_at > 0.1 for (_, ended_at), (began_at, _) in pairwise(holds))


@pytest.mark.parametrize("ending", ["commit", "rollback", "close", "invalidate"])
def test_every_end_of_a_transaction_lets_the_next_begin(as_worker, ending):
    with as_worker(), db.new_session() as session:
        for _ in range(2):
            assert write_lock.is_paced(session)
            getattr(session, ending)()
            assert gc.isenabled()


def test_only_the_workers_writes_are_paced(as_worker, db_session):
    assert not write_lock.is_batch_over(db_session)
    with as_worker(), db.new_session(read_only=True) as session:
        assert not write_lock.is_batch_over(session)


def test_a_periodic_task_takes_the_lock_only_when_it_has_something_to_write(as_worker):
    seen = []

    def open_first_case(session):
        is_due = session.scalar(select(SearchEntry.id)) is None
        seen.append(count_as_other_writer("search_entry"))
        if is_due:
            register_cases.open_case(session, actor=None, heading="Lokaler")

    with as_worker():
        worker.run_in_transaction(worker.throttle(open_first_case))
        worker.run_in_transaction(open_first_case)

    assert seen == [0, None, 1]


def test_the_first_round_renders_the_blank_form_without_the_lock(as_worker, office, db_session, monkeypatch):
    create_published_call(office, db_session, "short")
    render = files.render_document
    seen = set()

    def render_beside_other_writer(*arguments, **options):
        seen.add(count_as_other_writer(PdfExport.__tablename__))
        return render(*arguments, **options)

    monkeypatch.setattr(files, "render_document", render_beside_other_writer)
    with as_worker():
        for task in worker.periodic_tasks:
            worker.run_in_transaction(task)

    assert seen == {0}
    assert db_session.scalar(select(func.count(PdfExport.id))) == 1


def test_the_search_index_is_rebuilt_in_batches(as_worker, db_session):
    for number in range(12):
        register_cases.open_case(db_session, actor=None, heading=f"Ärende {number}")
    db_session.commit()
    for table in (SearchWord, SearchEntry):
        db_session.execute(delete(table))

    with as_worker(), counting_between_transactions("search_entry") as counts:
        search.run_backfill_round()

    assert counts == {0, 5, 10, 12}


@pytest.mark.parametrize("words_in_a_batch", [1, 1000])
def test_a_long_file_is_indexed_in_batches(as_worker, db_session, monkeypatch, words_in_a_batch):
    monkeypatch.setattr(search_files, "_PASSAGES_IN_A_BATCH", 1)
    monkeypatch.setattr(search_files, "_WORDS_IN_A_BATCH", words_in_a_batch)
    register_file(db_session, office_files.pdf("Inledning om budget", "Ett nytt växthus", "Avtal om lokaler"))

    with as_worker(), counting_between_transactions("search_passage") as counts:
        assert file_indexer.read_next_file()
        assert not file_indexer.read_next_file()

    assert counts == {0, 1, 2, 3}
    assert {"avtal", "budget", "växthus"} <= set(db_session.scalars(select(SearchFileWord.word)))


def test_the_log_is_sealed_in_batches_within_one_round(as_worker, db_session, monkeypatch):
    monkeypatch.setattr(audit_chain, "MAX_ROWS_PER_SEAL", 1)
    for number in range(3):
        register_cases.open_case(db_session, actor=None, heading=f"Ärende {number}")

    with as_worker(), counting_between_transactions("audit_seal") as counts:
        worker.run_in_transaction(audit_chain.seal_if_due)

    assert {1, 2, 3} <= counts
    assert audit_chain.count_unsealed(db_session) == 0
    assert audit_chain.verify(db_session).findings == ()


def test_reminders_that_a_batch_leaves_are_sent_in_the_next_rounds(as_worker, db_session, world, clock):
    clock.stop(cycle.AFTERNOON)
    cycle.create_frozen_minutes(db_session, world)
    clock.move(days=13)

    with as_worker(), counting_between_transactions("reminder") as counts:
        for _ in range(5):
            worker.run_in_transaction(reminders.send_urgent_reminders)

    assert counts == set(range(len(cycle.signers(world)) + 1))


def test_each_subscriber_gets_one_email_however_many_rounds_it_takes(
    as_worker, db_session, world, client, outbox, clock
):
    addresses = ["eva@post.example", "per@post.example"]
    for address in addresses:
        by_mail.subscribe(client, address)
        by_mail.press_link_button(client, *by_mail.links_in(outbox()[-1]))
    clock.move(hours=1)
    cycle.create_attested_minutes(db_session, world)
    before = len(outbox())

    for expected in (addresses[:1], addresses, addresses):
        with as_worker():
            worker.run_in_transaction(public.queue_notice_emails)
        assert [email.recipient for email in outbox()[before:]] == expected


def test_a_notice_is_taken_down_after_the_try_without_the_lock(as_worker, db_session, world, clock):
    clock.stop(cycle.AFTERNOON)
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    cycle.post_at_members(db_session, world, meeting)
    cycle.record_board_watch(db_session, until=clock.stop("2017-01-15T12:00"))

    with as_worker():
        worker.run_in_transaction(take_down.take_down_due_notices)

    assert db_session.scalar(select(func.count(Posting.down_on))) == 1
