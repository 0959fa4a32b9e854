"""A process that is killed in the middle of freezing leaves nothing half done (rule NUM)."""

import os
import signal

import pytest
from sqlalchemy import event, func, select

from app import create_app
from app.association.register.models import Record
from app.decisions.notice_board.models import Posting
from app.documents.files.models import FileVersion
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.database.counters import Counter
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries
from app.meetings.minutes.models import Attestation, MinutesVersion, Paragraph, Signer
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.signing import services as signing
from tests.factories import cycle
from tests.support import processes
from tests.support.second_factor import code_for


def freeze(session, meeting):
    minutes_lock.freeze_minutes(session, actor=None, meeting=meeting)


def attest(session, meeting, actor):
    version = queries.find_current_version(session, meeting.id)
    signing.sign_in_tool(
        session,
        actor=actor,
        version_id=version.id,
        password=cycle.PASSWORD,
        code=code_for(session, actor.user_id),
        sha256=version.sha256,
    )


def run_until_killed(settings, meeting_id, sql_prefix, act, *arguments):
    """Run ``act`` like a request and SIGKILL the process at the matching SQL statement."""
    clock.start_from(cycle.AFTERNOON)
    app = create_app(settings)

    def die_at(statement):
        if statement.startswith(sql_prefix):
            os.kill(os.getpid(), signal.SIGKILL)

    engine = app.extensions["engine"]
    event.listen(engine, "after_cursor_execute", lambda _, __, statement, *___: die_at(statement))
    event.listen(engine, "commit", lambda _: die_at("COMMIT"))
    with app.app_context(), db.new_session() as session, db.committing(session):
        act(session, session.get_one(Meeting, meeting_id), *arguments)


def run_and_assert_killed(app, meeting, sql_prefix, *act):
    process = processes.run(run_until_killed, app.extensions["settings"], meeting.id, sql_prefix, *act)
    assert process.returncode == -signal.SIGKILL, process.stdout + process.stderr


def snapshot_counts(session):
    tables = (FileVersion, MinutesVersion, Signer, Attestation, Record, Posting)
    rows = [session.scalar(select(func.count()).select_from(table)) for table in tables]
    numbers = session.scalar(select(func.count(Paragraph.id)).where(Paragraph.number.is_not(None)))
    counters = dict(session.execute(select(Counter.name, Counter.value)).all())
    return [*rows, numbers, counters]


@pytest.mark.slow
@pytest.mark.parametrize("words", ["UPDATE paragraph", "INSERT INTO minutes_version", "UPDATE meeting", "COMMIT"])
def test_rule_num_kill_during_freezing_leaves_nothing_and_a_retry_succeeds(app, db_session, world, words):
    meeting = cycle.create_closed_meeting(db_session, world)
    db_session.commit()
    before = snapshot_counts(db_session)
    db_session.commit()

    run_and_assert_killed(app, meeting, words, freeze)

    db_session.expire_all()
    assert snapshot_counts(db_session) == before
    assert db_session.get_one(Meeting, meeting.id).state is MeetingState.MINUTES_DRAFTING

    version = minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)
    db_session.commit()
    assert [row.number for row in cycle.load_minutes_facts(db_session, meeting).paragraphs] == [*range(1, 9)]
    assert (version.number, len(version.signers)) == (1, 3)


@pytest.mark.slow
@pytest.mark.parametrize("words", ["INSERT INTO attestation", "INSERT INTO posting", "COMMIT"])
def test_a_kill_during_the_last_signature_leaves_no_signature_no_notice_and_no_decision(app, db_session, world, words):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    *first, last = cycle.signers(world)
    for user in first:
        cycle.sign(db_session, meeting, version, user)
    db_session.commit()
    before = snapshot_counts(db_session)
    db_session.commit()

    run_and_assert_killed(app, meeting, words, attest, Actor(last.id, last.person_id, "Sist"))

    db_session.expire_all()
    assert snapshot_counts(db_session) == before
    assert db_session.get_one(Meeting, meeting.id).state is MeetingState.FROZEN

    cycle.sign(db_session, meeting, version, last)
    db_session.commit()
    assert db_session.scalar(select(func.count(Posting.id))) == 1
    assert db_session.scalar(select(func.count(Attestation.id))) == 3
