"""Concurrent requests: two users or a double click."""

import threading
from datetime import date

import pytest
from sqlalchemy import func, select

from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda import queries
from app.meetings.agenda.models import Summons
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make

pytestmark = pytest.mark.both_databases


def run_concurrently(app, act, times=3):
    """Run ``act(session)`` in threads with a transaction each and return the exceptions."""
    barrier, errors = threading.Barrier(times), []

    def run():
        with app.app_context(), db.new_session() as session:
            barrier.wait()
            try:
                with db.committing(session):
                    act(session)
            except Exception as error:  # noqa: BLE001 -- the test looks at all of them
                errors.append(error)

    threads = [threading.Thread(target=run) for _ in range(times)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return errors


def test_three_clicks_at_once_send_one_summons(app, db_session, world, director, meeting):
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Budget")
    meeting_id = meeting.id
    db_session.commit()

    def send(session):
        send_summons.send_summons(
            session,
            actor=director,
            meeting=queries.get_meeting(session, meeting_id),
            after_version=0,
            late_accepted=True,
        )

    errors = run_concurrently(app, send)

    assert errors == []
    assert db_session.scalar(select(func.count(Summons.id))) == 1
    assert db_session.scalar(select(func.count(OutboxMessage.id))) == 12


def test_annexes_that_arrive_at_once_get_a_number_each(app, db_session, world, director, meeting):
    item_id = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Budget").id
    make.send_summons(db_session, world, meeting)
    meeting_id = meeting.id
    db_session.commit()

    def attach(session):
        annex_files.add_annex(
            session,
            actor=director,
            meeting=queries.get_meeting(session, meeting_id),
            item_id=item_id,
            filename="underlag.pdf",
            content=make.PDF,
        )

    errors = run_concurrently(app, attach)

    assert errors == []
    assert [a.number for a in item_queries.list_annexes(db_session, meeting_id)] == [1, 2, 3]


def test_two_meetings_planned_at_once_on_the_same_day_become_one(app, db_session, world):
    body_id = world.board.id
    db_session.commit()

    def plan(session):
        make.create_meeting(session, world, body_id=body_id, actor=None)

    errors = run_concurrently(app, plan, times=2)

    assert [error.code for error in errors] == ["meeting.same_day"]
    assert queries.find_meeting_id_on_day(db_session, body_id=body_id, day=date(2017, 2, 24))
