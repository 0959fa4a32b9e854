"""Monitoring of the notice board: what the public could read is recorded (rule K20)."""

from __future__ import annotations

import socket
import threading
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import select
from werkzeug.serving import make_server
from werkzeug.wrappers import Response

from app.decisions.notice_board.models import BoardWatch
from app.decisions.notice_board.routes.public import get_window
from app.decisions.notice_board.services import proving
from app.kernel.database import db
from tests.factories import cycle
from tests.factories.people import create_world

pytestmark = pytest.mark.both_databases


@contextmanager
def answering(application):
    """Serve a WSGI application on a port of its own, and give the server."""
    server = make_server("127.0.0.1", 0, application, threaded=True)
    thread = threading.Thread(target=server.serve_forever, args=(0.01,))
    thread.start()
    try:
        yield server
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


@contextmanager
def nobody():
    """Hold a port that nobody answers on."""
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{taken.getsockname()[1]}"


@pytest.fixture
def served(app, db_session, world, monkeypatch):
    """``served(base_url)``: the application with a notice up, answering; also gives its socket."""
    cycle.attested(db_session, world)
    db_session.commit()
    monkeypatch.setitem(app.extensions, "notice_board", proving.Window())
    with answering(app) as server:

        def at(base_url=f"http://127.0.0.1:{server.server_port}"):
            own = replace(app.extensions["settings"], base_url=base_url)
            monkeypatch.setitem(app.extensions, "settings", own)
            return app, server.socket

        yield at


def spans(session=None):
    with session or db.new_session(read_only=True) as asked:
        rows = asked.scalars(select(BoardWatch).order_by(BoardWatch.id))
        return [(row.first_seen_at, row.last_seen_at) for row in rows]


def test_rule_k20_a_look_at_the_public_page_is_noted_at_most_every_few_minutes(served, clock):
    app, _ = served()
    begun = clock.move(minutes=0)
    with app.app_context():
        for minutes in (0, 1, 2, 2):
            clock.move(minutes=minutes)
            proving.check_board(get_window())

        assert spans() == [(begun, begun + timedelta(minutes=5))]
        assert get_window().out_of_reach_since is None


def test_rule_k20_a_server_that_cannot_reach_its_own_address_notes_what_it_shows(served, caplog):
    with nobody() as address:
        app, listening = served(address)
        with app.app_context():
            proving.check_board(get_window())
            assert spans() == []

            proving.check_board(get_window(), listening)
            assert len(spans()) == 1
            assert get_window().out_of_reach_since is not None
    assert "visade inte sina anslag" in caplog.text


@pytest.mark.parametrize(
    "answer", [Response("Kommunens startsida"), Response("Finns inte", 404)], ids=str
)
def test_rule_k20_somebody_elses_page_at_the_address_says_nothing_of_the_board(served, answer):
    with answering(answer) as other:
        app, listening = served(f"http://127.0.0.1:{other.server_port}")
        with app.app_context():
            proving.check_board(get_window(), listening)
            assert len(spans()) == 1


@pytest.mark.parametrize(
    "answer",
    [
        Response("Bad gateway", 502),
        Response('<a href="/anslagstavla/flode.xml">En anslagstavla utan anslagen</a>'),
    ],
)
def test_rule_k20_an_address_that_keeps_the_board_from_the_public_is_not_noted(served, answer):
    with answering(answer) as proxy:
        app, listening = served(f"http://127.0.0.1:{proxy.server_port}")
        with app.app_context():
            proving.check_board(get_window(), listening)
            assert spans() == []


def test_rule_k20_what_somebody_got_to_read_is_noted_though_nobody_can_look(served, clock):
    with nobody() as address:
        app, _ = served(address)
        read_at = clock.move(minutes=3)
        assert "är justerat" in app.test_client().get("/anslagstavla").text
        clock.move(minutes=2)
        with app.app_context():
            proving.check_board(get_window())
            assert spans() == [(read_at, read_at)]

            clock.move(minutes=5)
            proving.check_board(get_window())
            assert spans() == [(read_at, read_at)]


def test_an_empty_board_is_not_looked_at(app, db_session, clock):
    create_world(db_session)
    db_session.commit()

    proving.check_board(get_window())

    assert spans() == []
    assert get_window().out_of_reach_since is None


def test_looks_close_to_each_other_are_one_span_and_a_break_begins_another(db_session, clock):
    start = clock.stop(cycle.AFTERNOON)
    for minutes in (0, 10, 25, 60, 65):
        proving.record_seen(db_session, at=start + timedelta(minutes=minutes))

    at = [start + timedelta(minutes=m) for m in (0, 25, 60, 65)]
    assert spans(db_session) == [(at[0], at[1]), (at[2], at[3])]


def test_rule_k20_a_note_from_a_clock_that_was_ahead_does_not_stop_the_next_ones(db_session, clock):
    start = clock.stop(cycle.AFTERNOON)
    for minutes in (0, 14 * 60, 5, 10):
        proving.record_seen(db_session, at=start + timedelta(minutes=minutes))

    ahead = start + timedelta(hours=14)
    assert spans(db_session) == [(start, start + timedelta(minutes=10)), (ahead, ahead)]


def test_rule_k20_a_server_that_does_not_answer_itself_proves_nothing():
    with socket.socket() as silent:  # has its port, and does not listen
        silent.bind(("127.0.0.1", 0))
        assert (
            proving.probe_local_socket(silent, "https://klubba.example", [1])
            is proving.ProbeResult.UNKNOWN
        )
