"""Monitoring of the notice board: what the public could read is recorded (rule K20)."""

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
from app.decisions.notice_board.services import proofs
from app.kernel.database import db
from tests.factories import cycle
from tests.factories.people import create_world

pytestmark = pytest.mark.both_databases


@contextmanager
def serve_wsgi(application):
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
def reserve_dead_port():
    """Hold a port that nobody answers on."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{reserved.getsockname()[1]}"


@pytest.fixture
def served(app, db_session, world, monkeypatch):
    """``served(base_url)``: the application with a notice up, answering; also gives its socket."""
    cycle.create_attested_minutes(db_session, world)
    db_session.commit()
    with serve_wsgi(app) as server:

        def configure(base_url=f"http://127.0.0.1:{server.server_port}"):
            settings = replace(app.extensions["settings"], base_url=base_url)
            monkeypatch.setitem(app.extensions, "settings", settings)
            return app, server.socket

        yield configure


def list_spans(session=None):
    with session or db.new_session(read_only=True) as reader:
        rows = reader.scalars(select(BoardWatch).order_by(BoardWatch.id))
        return [(row.first_seen_at, row.last_seen_at) for row in rows]


def test_rule_k20_probes_are_recorded_at_most_every_few_minutes(served, clock):
    app, _ = served()
    begun = clock.move(minutes=0)
    with app.app_context():
        for minutes in (0, 1, 2, 2):
            clock.move(minutes=minutes)
            proofs.check_board(get_window())

        assert list_spans() == [(begun, begun + timedelta(minutes=5))]
        assert get_window().out_of_reach_since is None


def test_rule_k20_a_server_that_cannot_reach_its_own_address_notes_what_it_shows(served, caplog):
    with reserve_dead_port() as address:
        app, listening = served(address)
        with app.app_context():
            proofs.check_board(get_window())
            assert list_spans() == []

            proofs.check_board(get_window(), listening)
            assert len(list_spans()) == 1
            assert get_window().out_of_reach_since is not None
    assert "visade inte sina anslag" in caplog.text


@pytest.mark.parametrize("answer", [Response("Kommunens startsida"), Response("Finns inte", 404)], ids=str)
def test_rule_k20_somebody_elses_page_at_the_address_says_nothing_of_the_board(served, answer):
    with serve_wsgi(answer) as other:
        app, listening = served(f"http://127.0.0.1:{other.server_port}")
        with app.app_context():
            proofs.check_board(get_window(), listening)
            assert len(list_spans()) == 1


@pytest.mark.parametrize(
    "answer",
    [Response("Bad gateway", 502), Response('<a href="/anslagstavla/flode.xml">En anslagstavla utan anslagen</a>')],
)
def test_rule_k20_an_address_that_keeps_the_board_from_the_public_is_not_noted(served, answer):
    with serve_wsgi(answer) as proxy:
        app, listening = served(f"http://127.0.0.1:{proxy.server_port}")
        with app.app_context():
            proofs.check_board(get_window(), listening)
            assert list_spans() == []


def test_rule_k20_visitors_page_view_is_recorded_when_probes_fail(served, clock):
    with reserve_dead_port() as address:
        app, _ = served(address)
        read_at = clock.move(minutes=3)
        assert "är justerat" in app.test_client().get("/anslagstavla").text
        clock.move(minutes=2)
        with app.app_context():
            proofs.check_board(get_window())
            assert list_spans() == [(read_at, read_at)]

            clock.move(minutes=5)
            proofs.check_board(get_window())
            assert list_spans() == [(read_at, read_at)]


def test_empty_board_is_not_probed(app, db_session, clock):
    create_world(db_session)
    db_session.commit()

    proofs.check_board(get_window())

    assert list_spans() == []
    assert get_window().out_of_reach_since is None


def test_close_sightings_form_one_span_and_a_gap_starts_another(db_session, clock):
    start = clock.stop(cycle.AFTERNOON)
    for minutes in (0, 10, 25, 60, 65):
        proofs.record_seen(db_session, at=start + timedelta(minutes=minutes))

    at = [start + timedelta(minutes=m) for m in (0, 25, 60, 65)]
    assert list_spans(db_session) == [(at[0], at[1]), (at[2], at[3])]


def test_rule_k20_a_note_from_a_clock_that_was_ahead_does_not_stop_the_next_ones(db_session, clock):
    start = clock.stop(cycle.AFTERNOON)
    for minutes in (0, 14 * 60, 5, 10):
        proofs.record_seen(db_session, at=start + timedelta(minutes=minutes))

    ahead = start + timedelta(hours=14)
    assert list_spans(db_session) == [(start, start + timedelta(minutes=10)), (ahead, ahead)]


def test_rule_k20_a_server_that_does_not_answer_itself_proves_nothing():
    with socket.socket() as silent:  # has its port, and does not listen
        silent.bind(("127.0.0.1", 0))
        assert proofs.probe_local_socket(silent, "https://klubba.example", [1]) is proofs.ProbeResult.UNKNOWN
